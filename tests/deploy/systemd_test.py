"""The units under a real systemd, on an emulated machine without a network.

support/systemd_guest.sh has the steps. The system is made once, and kept in build/systemd.
"""

import os
import platform
import shutil
import subprocess
import unittest

from server.support.release import COMMIT, old_server
from server.support.servers import PROGRAM
from server.support.units import BACKUP, MEMBER, TIMER, UNITS
from support.marks import THOROUGH, mark
from support.process import ROOT, ProcessTest, outside
from support.skips import need

MARK = mark(tier=THOROUGH, needs=("raftlab-server",), timeout=1800)
SYSTEM = ROOT / "build/systemd/system"
MAKE_SYSTEM = """
. tools/bootstrap.sh
[ -n "$release" ] && [ -n "$(mirror)" ] || exit 77
rm -rf --one-file-system "$0.new" && mkdir -p "$0.new"
mmdebstrap --quiet --variant=apt --setup-hook='cp -r /etc/apt/apt.conf.d "$1/etc/apt"' \
  --include=systemd-sysv,udev,linux-image-cloud-amd64,redis-tools,libhttp-parser2.9 \
  "$release" "$0.new" "$(mirror)" && mv "$0.new" "$0"
"""
GUEST_UNIT = """
[Unit]
SuccessAction=poweroff-immediate
FailureAction=poweroff-immediate
[Service]
ExecStart=/bin/sh /opt/systemd_guest.sh
StandardOutput=tty
"""


class Systemd(ProcessTest):
    def system(self):
        for tool in ("qemu-system-x86_64", "mmdebstrap", "/sbin/mke2fs"):
            need(shutil.which(tool), tool)
        if os.getuid() != 0 or platform.machine() != "x86_64":
            raise unittest.SkipTest("it needs root on x86-64")
        if not SYSTEM.exists():
            with outside():
                made = subprocess.run(["sh", "-c", MAKE_SYSTEM, SYSTEM], cwd=ROOT, check=False)
            need(made.returncode != 77, "a mirror of Debian")
            made.check_returncode()
        subprocess.run(["cp", "-a", SYSTEM, self.folder], check=True)
        return self.folder / SYSTEM.name

    def equip(self, root):
        shutil.copytree(UNITS, root / "opt/new")
        shutil.copy(PROGRAM, root / "opt/new/raftlab-server")
        (root / "opt/old").mkdir()
        shutil.copy(old_server(), root / "opt/old/raftlab-server")
        for unit in (MEMBER, BACKUP, TIMER):
            (root / "opt/old" / unit).write_bytes(subprocess.check_output(
                ["git", "-C", ROOT, "show", f"{COMMIT}:cmake/systemd/{unit}"]))
        shutil.copy(ROOT / "tests/deploy/support/systemd_guest.sh", root / "opt")
        (root / "etc/systemd/system/guest.service").write_text(GUEST_UNIT, "utf-8")

    def test_the_units_take_over_from_the_last_release_and_accept_volumes(self):
        root, image = self.system(), self.folder / "disk"
        self.equip(root)
        subprocess.run(["/sbin/mke2fs", "-q", "-t", "ext4", "-d", root, image, "2G"], check=True)
        done = subprocess.run(
            ["qemu-system-x86_64", "-nographic", "-no-reboot", "-nic", "none", "-m", "2048",
             "-kernel", root / "vmlinuz", "-initrd", root / "initrd.img",
             "-drive", f"file={image},format=raw,if=virtio,cache=unsafe", "-append",
             "root=/dev/vda rw console=ttyS0 quiet panic=-1 systemd.unit=guest.service"],
            stdin=subprocess.DEVNULL, capture_output=True, text=True, errors="replace", timeout=900,
            check=False)
        if "All steps have passed." not in done.stdout:
            self.fail(done.stdout[-10_000:] + done.stderr)
