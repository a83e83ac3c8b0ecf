"""The units for systemd and their settings. systemd's tools read them, and systemd need not run.
"""
import datetime
import os
import re
import shutil
import socket
import subprocess
import unittest

from server.support.http import WatchedTest, get, metrics
from server.support.servers import PATIENT, PROGRAM
from server.support.units import BACKUP, MEMBER, TIMER, UNITS, backup_folder, run_backup, values
from support.marks import mark
from support.process import PATIENCE, until

MARK = mark(sanitizers=False)
SETTINGS = UNITS / "raftlab.conf"


def analyze(*words):
    return subprocess.run(["systemd-analyze", *words], text=True, check=False,
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT)


def calls_of(names):
    """The system calls of these groups."""
    groups = [name for name in names if name[0] == "@"]
    listed = analyze("syscall-filter", *groups).stdout if groups else ""
    inner = re.findall(r"^ +([@\w-]+)$", listed, re.M)
    return set(names) - set(groups) | (calls_of(inner) if inner else set())


@unittest.skipUnless(shutil.which("systemd-analyze"), "systemd-analyze is missing")
class Unit(WatchedTest):
    def test_systemd_accepts_them_and_finds_them_little_exposed(self):
        for name in (MEMBER, BACKUP, TIMER):
            unit, text = self.folder / name, (UNITS / name).read_text("utf-8")
            unit.write_text(text.replace("=raftlab-server", f'="{PROGRAM}"'), "utf-8")
            verified = analyze("verify", "--man=no", "--recursive-errors=no", unit)
            self.assertEqual((verified.returncode, verified.stdout), (0, ""))
        for unit in (self.folder / MEMBER, self.folder / BACKUP):
            judged = analyze("security", "--offline=true", "--threshold=15", unit)  # out of 100
            self.assertEqual(judged.returncode, 0, judged.stdout)

    def test_the_timer_skips_no_day_when_summer_time_begins(self):
        for zone, eve in (("Europe/Helsinki", "03-30"), ("Europe/Berlin", "03-30"),
                          ("Pacific/Chatham", "09-27"), ("America/Santiago", "09-07")):
            shown = analyze("calendar", "--iterations=3", f"--base-time=2030-{eve} 12:00 UTC",
                            *(f"{each} {zone}" for each in values("OnCalendar", TIMER))).stdout
            times = sorted(map(datetime.datetime.fromisoformat, (
                f"2030-{eve} 12:00:00", *re.findall(r"(2030\S+ \S+) UTC", shown))))[:4]
            self.assertEqual(len(times), 4, shown)
            for before, after in zip(times, times[1:]):
                self.assertLessEqual(after - before, datetime.timedelta(hours=24), shown)

    def test_a_member_reports_its_start_without_a_quorum(self):
        self.assertEqual(values("Type"), ["notify"])
        listener = self.enterContext(socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM))
        listener.bind(str(self.folder / "notify"))
        listener.settimeout(PATIENCE)
        member = self.member("--wait-for-add")
        member.command[:0] = ["env", f"NOTIFY_SOCKET={self.folder / 'notify'}"]
        member.launch()
        self.assertEqual(listener.recv(100), b"READY=1")
        self.assertEqual(member.call("PING"), "PONG")

    def back_up(self, member, wrapper=(), **variables):
        settings = self.folder / "etc/raftlab/raftlab.conf"
        settings.parent.mkdir(parents=True, exist_ok=True)
        settings.write_text(f"{SETTINGS.read_text('utf-8')}listen = 127.0.0.1:{member.port}\n")
        path = f"{PROGRAM.parent}:{os.environ['PATH']}"
        return run_backup(self.folder, {"PATH": path, **variables}, wrapper)

    def test_only_a_good_backup_displaces_the_oldest_even_if_the_clock_has_gone_back(self):
        member, folder = self.single(*PATIENT), backup_folder(self.folder)
        earlier = [folder / f"raftlab-2999010{day}T030000Z.backup" for day in range(1, 10)]
        foreign = folder / "raftlab-before-upgrade.backup"
        for each in (*earlier, foreign, folder / "raftlab-backup-killed.tmp"):
            each.touch()
        failed = self.back_up(member, ["prlimit", "--fsize=10"])
        self.assertEqual(failed.returncode, 1, failed.stderr)
        self.assertEqual(sorted(folder.iterdir()), [*earlier, foreign])

        self.assertEqual(self.back_up(member).returncode, 0)
        new, *kept = sorted(folder.iterdir())
        self.assertEqual(kept, [*earlier[3:], foreign])
        self.assertNotEqual(self.back_up(member, KEEP="many").returncode, 0)
        self.assertLessEqual({new, *kept}, set(folder.iterdir()))

        self.assertEqual(self.back_up(member, KEEP="0").returncode, 0)
        [new] = set(folder.iterdir()) - {foreign}
        subprocess.run([PROGRAM, "inspect", new], capture_output=True, check=True)

    def test_the_settings_file_names_only_flags_that_are_there(self):
        said = subprocess.run([PROGRAM, "help", "serve"], capture_output=True, text=True,
                              check=True).stdout
        keys = re.findall(r"^#([\w-]+) = ", SETTINGS.read_text("utf-8"), re.M)
        self.assertIn("peer", keys)
        self.assertLessEqual(set(keys), set(re.findall(r"^  --([\w-]+)", said, re.M)))

    @unittest.skipUnless(shutil.which("strace"), "strace is missing (Debian: strace)")
    def test_the_filters_allow_all_that_a_member_and_a_backup_do(self):
        if re.search(rb"__[at]san_init", PROGRAM.read_bytes()):
            self.skipTest("a sanitizer makes system calls of its own")
        if subprocess.run(["strace", "-o", os.devnull, "true"], check=False).returncode != 0:
            self.skipTest("this system lets no process trace another")
        self.expect_allowed(MEMBER, self.trace_of_a_life(), {"fdatasync", "accept4"})
        done = self.back_up(self.single(*PATIENT), ["strace", "-f", "-o", self.folder / "calls"])
        self.assertEqual(done.returncode, 0, done.stderr)
        self.expect_allowed(BACKUP, (self.folder / "calls").read_text("utf-8"), {"fsync"})

    def expect_allowed(self, unit, trace, expected):
        allowed, denied = (calls_of(each.lstrip("~").split())
                           for each in values("SystemCallFilter", unit))
        used = set(re.findall(r"^\d+ +(\w+)\(", trace, re.M))
        self.assertLessEqual({*expected, "connect", "exit_group"}, used)
        self.assertEqual(used - (allowed - denied), set())
        self.assertLessEqual(set(re.findall(r"socket\((\w+)", trace)),
                             set(values("RestrictAddressFamilies", unit)[0].split()))
        self.assertNotRegex(trace, r"PROT_WRITE\|PROT_EXEC|mprotect\(.*PROT_EXEC")

    def trace_of_a_life(self):
        """Traces a member that joins by name with TLS, fetches and saves snapshots, runs a script,
        and stops."""
        subprocess.run("openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc "
                       "-subj /CN=m -addext subjectAltName=IP:127.0.0.1,DNS:localhost -keyout key "
                       "-out pem".split(), cwd=self.folder, check=True, capture_output=True)
        flags = ("--settings", SETTINGS, "--snapshot-after", "1KiB", "--peer-certificate", "pem",
                 "--peer-key", "key", "--peer-ca", "pem", *PATIENT)
        first = self.single(*flags)

        def saves(member):
            self.assertEqual(member.call("EVAL", "return redis.call('set', 'x', ARGV[1])", 0,
                                         "x" * 2000), "OK")
            return metrics(member)['raftlab_snapshots_total{source="own"}'] >= 2
        until(lambda: saves(first), "snapshots")
        traced = self.member("--join", first.peer.replace("127.0.0.1", "localhost"), *flags)
        # With -D, the member stays the child of this test.
        traced.command[:0] = ["strace", "-D", "-f", "-o", "trace"]
        traced.start()
        until(lambda: get(traced, "/readyz")[0] == 200, "a ready member")
        until(lambda: saves(traced), "snapshots")
        traced.stop()
        path = self.folder / "trace"
        until(lambda: "exit_group" in path.read_text("utf-8"), "the end of the trace")
        return path.read_text("utf-8")
