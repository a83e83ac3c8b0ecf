"""Ten times the commands take no more memory, and about ten times the writes, whoever lags."""

import contextlib
import pathlib
import re
import resource
import subprocess
import tempfile
import unittest

from support.marks import SLOW, mark
from support.ports import hold
from support.process import until
from support.programs import program

MARK = mark(tier=SLOW, needs=("gated_member",), sanitizers=False, each_alone=True)
# All sizes are in MiB.
FEW, MANY = 40, 400
SLACK = 32  # for buffers and the allocator
SNAPSHOT = 64
COMMANDS_PER_MIB = 16


class Member:
    def __init__(self, stack, founder=None, snapshot_after=4, snapshot=0):
        self.stack, self.name = stack, "follower" if founder else "leader"
        self.folder = pathlib.Path(stack.enter_context(tempfile.TemporaryDirectory()))
        self.address = f"127.0.0.1:{hold(stack, 0)}"
        self.command = [program("gated_member"), self.address, (founder or self).address,
                        str(snapshot_after), str(snapshot)]
        self.proposed = 0

    def start(self, **options):
        self.child = self.stack.enter_context(subprocess.Popen(
            self.command, cwd=self.folder, stdin=subprocess.PIPE, stdout=subprocess.PIPE,
            text=True, **options))
        self.stack.callback(self.child.kill)
        return self

    def ask(self, line):
        print(line, file=self.child.stdin, flush=True)
        reply = self.child.stdout.readline()
        assert reply, f"the {self.name} has ended at '{line}'"
        return int(reply)

    def propose(self, size):
        self.proposed += size * COMMANDS_PER_MIB
        assert self.ask(self.proposed) == self.proposed

    @contextlib.contextmanager
    def gate(self, name):
        """Yields a function that tells whether the member has reached the gate."""
        (self.folder / name).touch()
        yield (self.folder / f"{name}.reached").exists
        (self.folder / name).unlink()

    def figure(self, file, name):
        text = pathlib.Path(f"/proc/{self.child.pid}/{file}").read_text()
        return int(re.search(name + r":\s*(\d+)", text)[1])

    def peak(self):
        return self.figure("status", "VmHWM") >> 10

    def written(self):
        return self.figure("io", "wchar") >> 20


class Growth(unittest.TestCase):
    def setUp(self):
        self.stack = self.enterContext(contextlib.ExitStack())

    def pair(self, snapshot=0):
        """A leader, and a member that needs its snapshot and has not started yet."""
        leader = Member(self.stack, snapshot=snapshot).start()
        leader.propose(FEW)
        self.assertTrue(leader.ask("snapshot"))
        return leader, Member(self.stack, leader, snapshot=snapshot)

    def judge(self, what, few, many, limit):
        print(f"{self._testMethodName}: {what}: {few} MiB for {FEW} MiB of commands,"
              f" {many} for {MANY}; at most {limit}", flush=True)
        with self.subTest(what):
            self.assertLessEqual(many, limit)

    def grow(self, leader, follower, writer, snapshots=0, received=FEW):
        """`snapshots` is what `writer` may spend on snapshots too rare to occur within FEW.

        The leader does not wait for a learner. So the first peaks are taken once the follower has
        written `received` MiB, most of which is commands.
        """
        before, stored = writer.written(), follower.written()
        leader.propose(FEW)
        until(lambda: follower.written() - stored >= received, "the commands at the follower")
        peaks, few = {each: each.peak() for each in (leader, follower)}, writer.written() - before
        leader.propose(MANY - FEW)
        for each, peak in peaks.items():
            self.judge(f"the {each.name}'s peak", peak, each.peak(), peak + SLACK)
        self.judge(f"the {writer.name}'s writes", few, writer.written() - before,
                   few * MANY // FEW * 3 // 2 + snapshots)

    def catch_up(self, leader, follower):
        until(lambda: leader.ask("voters") == 2, "a second voter")
        self.assertEqual(follower.ask("count"), leader.proposed)

    def test_a_join_during_a_long_save(self):
        leader, follower = self.pair()
        with leader.gate("save") as is_reached:
            until(lambda: leader.propose(1) or is_reached(), "a save")
            self.grow(leader, follower.start(), leader)
        self.catch_up(leader, follower)

    def test_a_join_with_a_long_load(self):
        leader, follower = self.pair(SNAPSHOT)
        with follower.gate("load") as is_reached:
            follower.start()
            until(is_reached, "a load")
            self.grow(leader, follower, leader, snapshots=MANY)
        self.catch_up(leader, follower)

    def test_a_follower_without_room_for_the_snapshot(self):
        leader, follower = self.pair(SNAPSHOT)
        room, usual = SNAPSHOT // 2, resource.getrlimit(resource.RLIMIT_FSIZE)
        follower.start(
            preexec_fn=lambda: resource.setrlimit(resource.RLIMIT_FSIZE, (room << 20, usual[1])))
        until(lambda: follower.written() >= room, "a fetch")
        self.grow(leader, follower, leader, snapshots=MANY, received=0)
        self.assertEqual(leader.ask("voters"), 1)
        resource.prlimit(follower.child.pid, resource.RLIMIT_FSIZE, usual)
        self.catch_up(leader, follower)

    def test_a_follower_that_applies_slowly(self):
        leader, follower = self.pair()
        self.catch_up(leader, follower.start())  # from now on, each commit needs the follower
        with follower.gate("apply"):
            self.grow(leader, follower, follower)
        self.catch_up(leader, follower)

    def test_a_restart_with_a_long_log(self):
        member, peaks = Member(self.stack, snapshot_after=10 * MANY).start(), []
        for size in (FEW, MANY - FEW):
            member.propose(size)
            member.child.kill()
            member.child.wait()
            self.assertEqual(member.start().ask("count"), member.proposed)
            peaks.append(member.peak())
        self.judge("the peak", *peaks, peaks[0] + SLACK)
