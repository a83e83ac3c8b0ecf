"""The units for systemd, read as systemd would."""

import re
import shlex
import subprocess

from support.process import PATIENCE, ROOT

UNITS = ROOT / "cmake/systemd"
MEMBER, BACKUP, TIMER = "raftlab.service", "raftlab-backup.service", "raftlab-backup.timer"


def values(key, unit=MEMBER):
    return re.findall(rf"^{key}=(.*)", (UNITS / unit).read_text("utf-8").replace("\\\n", " "), re.M)


def backup_folder(root):
    """Makes the backup unit's folder on the machine whose files are under `root`."""
    folder = root / values("WorkingDirectory", BACKUP)[0].lstrip("-/")
    folder.mkdir(parents=True, exist_ok=True)
    return folder


def run_backup(root, environment, wrapper=()):
    """Runs the backup unit's command on that machine."""
    meanings = {"$$": "$", "%%": "%", "%n": BACKUP, " /etc/": f" {root}/etc/"}
    command = re.sub(r"[$%\\].| /etc/", lambda found: meanings[found[0]],
                     values("ExecStart", BACKUP)[0])
    defaults = dict(each.split("=") for each in values("Environment", BACKUP))
    return subprocess.run([*wrapper, *shlex.split(command)], cwd=backup_folder(root), text=True,
                          env=defaults | environment, stdin=subprocess.DEVNULL,
                          capture_output=True, timeout=2 * PATIENCE, check=False)
