"""Real members whose wall clocks libfaketime shifts."""

import glob
import subprocess
import time
import unittest

from server.support.servers import PATIENT, PROGRAM, Server, ServerTest
from support.marks import mark
from support.process import until

MARK = mark(sanitizers=False)
FAKETIME = glob.glob("/usr/lib/*/faketime/libfaketimeMT.so.1")
HOUR = 3600


def lead(member):
    """By how many hours the cluster's time is ahead."""
    return round((int(member.call("TIME")[0]) - time.time()) / HOUR)


@unittest.skipUnless(FAKETIME, "libfaketime is missing (Debian: apt-get install libfaketime)")
class Clocks(ServerTest):
    def restart(self, member, hours=0):
        """libfaketime cleans up only after a clean stop."""
        member.stop()
        self.start(member, hours)

    def start(self, member, hours):
        plain = member.command
        if hours:
            member.command = ["env", f"LD_PRELOAD={FAKETIME[0]}", f"FAKETIME={hours:+}h",
                              "FAKETIME_DONT_FAKE_MONOTONIC=1", "FAKETIME_FORCE_MONOTONIC_FIX=0",
                              *plain]
        member.start()
        member.command = plain

    def admin(self, member, *words):
        return subprocess.run([PROGRAM, "admin", "--server", f"127.0.0.1:{member.port}", *words],
                              capture_output=True, text=True, check=True).stdout

    def assert_that_a_lock_ends(self, member):
        self.assertEqual(member.call("SET", "short", "x", "PX", 200), "OK")
        until(lambda: member.call("GET", "short") is None, "the end of the lock")

    def single_whose_time_is_ahead(self):
        member = self.single(*PATIENT)
        self.restart(member, hours=8)
        self.assertEqual(member.call("SET", "lock", "x", "EX", 2 * HOUR), "OK")
        self.restart(member)
        self.assertEqual(lead(member), 8)
        return member

    def assert_that_the_time_is_right(self, member):
        self.assertEqual(lead(member), 0)
        self.assertEqual(round(member.call("TTL", "lock") / HOUR), 2)
        self.assert_that_a_lock_ends(member)
        until(lambda: member.info()["raft_problem"] == "", "the end of the alarm")

    def test_a_leader_whose_clock_is_ahead_ends_no_lock_and_reports_it(self):
        cluster = self.cluster(*PATIENT)
        wrong = cluster[0]
        self.assertEqual(wrong.call("SET", "lock", "x", "EX", HOUR), "OK")
        self.restart(wrong, hours=8)
        until(lambda: wrong.call("RAFT", "TRANSFER", 1) == 1, "the lead of the wrong clock")
        self.assertEqual(lead(wrong), 0)
        self.assertEqual([member.call("GET", "lock") for member in cluster], ["x"] * 3)
        self.assert_that_a_lock_ends(wrong)
        until(lambda: "8 h ahead" in cluster[1].call("RAFT", "STATUS"), "the alarm")
        wrong.stop()

    def test_a_time_that_is_ahead_goes_on_and_an_operator_sets_it_back(self):
        member = self.single_whose_time_is_ahead()
        self.assert_that_a_lock_ends(member)
        until(lambda: "admin set-time" in member.info()["raft_problem"], "the alarm")
        self.admin(member, "set-time")
        self.assert_that_the_time_is_right(member)
        member.kill()
        self.assert_that_the_time_is_right(member.start())

    def test_a_time_that_is_ahead_takes_no_absolute_deadline(self):
        member = self.single_whose_time_is_ahead()
        command = ("SET", "token", "x", "EXAT", int(time.time()) + HOUR)
        member.kill()
        self.assertRegex(member.start().call(*command), "^-ERR .*admin set-time")
        self.admin(member, "set-time")
        until(lambda: member.call(*command) == "OK", "an absolute deadline")
        self.assertEqual(round(member.call("TTL", "token") / HOUR), 1)

    def test_one_start_with_a_slow_clock_loses_no_key(self):
        member = self.single(*PATIENT)
        self.assertEqual(member.call("SET", "key", "x", "EX", HOUR), "OK")
        self.restart(member, hours=-8)
        self.assertEqual(member.call("SET", "other", "x"), "OK")
        self.restart(member)
        self.assertEqual(member.call("GET", "key"), "x")

    def test_catching_up_with_a_right_clock_shortens_no_lock(self):
        cluster = self.cluster(*PATIENT)
        self.assertEqual(cluster.leader().call("SET", "x", 1), "OK")
        for member in cluster:
            member.stop()
        # Eight hours pass, and one clock has missed them.
        slow = cluster[0].start()
        self.start(cluster[1], hours=8)
        self.assertEqual(slow.call("SET", "lock", "first", "EX", HOUR), "OK")
        self.assertEqual(lead(slow), 0)
        self.assert_that_a_lock_ends(slow)
        self.start(cluster[2], hours=8)
        until(lambda: lead(slow) == 8, "the right time")
        self.assertIsNone(slow.call("SET", "lock", "second", "NX"))
        self.assertEqual(round(slow.call("TTL", "lock") / HOUR), 1)
        for member in cluster:
            member.stop()

    def test_a_restore_takes_the_present_time(self):
        backup = self.folder / "backup"
        self.admin(self.single_whose_time_is_ahead(), "backup", backup)
        port = self.port()
        restored = Server(self, port, [PROGRAM, "serve", "--data", self.folder / "restored",
                                       "--peer", self.address(), "--listen", f"127.0.0.1:{port}"])
        self.assert_that_the_time_is_right(restored.start("--restore", backup, *PATIENT))
