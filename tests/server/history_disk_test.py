"""The history on small disks, and the disk sizes of the guides deploying and undoing."""

import contextlib
import math
import os
import re
import shutil
import subprocess
import time

from server.support.disks import SmallDisks, alarms
from server.support.http import metrics
from server.support.rescue import logged, run
from server.support.servers import PATIENT, encode
from server.support.volumes import log_of
from support import manual
from support.marks import SLOW, THOROUGH, mark
from support.process import until

MARK = mark(tier=SLOW, sanitizers=False, computes=True)
MIB = 1 << 20


def write(member, mebibytes):
    """Sets the same keys each time. Returns the last entry."""
    with member.connect() as client:
        for part in range(mebibytes):
            client.send(b"".join(encode("SET", f"{part}:{n}", bytes(MIB // 64)) for n in range(64)))
            replies = {client.read().plain() for _ in range(64)}
            assert replies == {"OK"}, replies
    return int(member.info()["raft_commit_index"])


def retired_bytes(member):
    """The member may remove a segment meanwhile, which then does not count."""
    total = 0
    for each in member.data.glob("retired-*"):
        with contextlib.suppress(FileNotFoundError):
            total += each.stat().st_size
    return total


class History(SmallDisks):
    def on_disk(self, mebibytes, *flags):
        self.SIZE = f"size={mebibytes}m"
        return self.single(*flags, *PATIENT)

    def expect_to_reach(self, member, index):
        done = run("rewind", "--data", member.data, "--index", index, self.folder / "backup")
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertNotIn("its history", log_of(member))
        self.shows(member, {"raftlab_history_missing_seconds": 0})

    def test_it_has_room_on_a_disk_of_five_times_the_data(self):
        member = self.on_disk(512, "--history", "24h")
        first = write(member, 1)
        write(member, 100)
        member.call("RAFT", "SNAPSHOT")
        time.sleep(2)  # for some measurements of the disk
        self.expect_to_reach(member, first)

    def test_it_outlives_another_program_that_nearly_fills_the_disk(self):
        member = self.on_disk(256, "--history", "24h")
        first = write(member, 1)
        write(member, 20)
        member.call("RAFT", "SNAPSHOT")
        member.call("SET", "later", 1)
        time.sleep(2)
        with (member.data / "filler").open("wb") as filler:
            os.posix_fallocate(filler.fileno(), 0, shutil.disk_usage(member.data).free - 2 * MIB)
        until(lambda: alarms(member), "an alarm")
        member.call("SET", "meanwhile", 1)
        time.sleep(5)
        (member.data / "filler").unlink()
        self.expect_to_reach(member, first)

    def test_it_gives_way_to_writes_and_says_so(self):
        member = self.on_disk(512, "--history", "24h", "--snapshot-after", "16MiB")
        for _ in range(80):
            write(member, 10)
        logged(member, "it needs the disk space")
        self.assertGreater(metrics(member)["raftlab_history_missing_seconds"], 0)
        self.assertGreater(retired_bytes(member), 50 * MIB)
        self.assertNotIn(" full", log_of(member))

    def test_it_grows_by_the_log_and_not_by_the_snapshots_that_slow_scripts_cause(self):
        member = self.on_disk(1024, "--history", "24h")

        def size():
            old = sorted(member.data.glob("snapshot-*[0-9]"))[:-1]
            with contextlib.suppress(FileNotFoundError):
                return sum(each.stat().st_size for each in (*old, *member.data.glob("retired-*")))
            return math.inf
        first = write(member, 20)
        client = member.client()
        for _ in range(6):
            member.call("RAFT", "SNAPSHOT")
            for _ in range(1000):
                client.call("EVAL", "return redis.call('INCR', 'n')", 0, bytes(950))
        log = 20 * MIB + 6000 * (1000 + 400)
        until(lambda: size() < 2 * log, "the removal of snapshots")
        self.expect_to_reach(member, first + 3500)

    def test_a_flush_frees_a_disk_that_is_nearly_full(self):
        # Quick writes need more room than their data does afterwards, so the disk shrinks later.
        member = self.on_disk(1024, "--snapshot-after", "2MiB")
        write(member, 70)
        member.call("RAFT", "SNAPSHOT")
        most = (70 + 64 + 26) * MIB  # the snapshot, the largest headroom, and some log
        until(lambda: shutil.disk_usage(member.data).used < most, "the removal of old files")
        subprocess.run(["mount", "-o", "remount,size=256m", member.data], check=True)
        until(lambda: alarms(member) == {"diskNearlyFull"}, "the alarm")
        member.call("FLUSHALL")
        until(lambda: not alarms(member), "its end")

    def check_sizes_of_the_guides(self, data, rounds=4):
        times, plus = map(int, re.search(r"for (\d+) times the data, plus (\d+) MiB",
                                         manual.page("server/deploying")).groups())
        copies = int(re.search(r"twice the log of that time, plus (\d+) times the data",
                               manual.page("server/undoing"))[1])
        for more, flags in ((0, ()), ((2 * rounds + copies) * data, ("--history", "24h"))):
            member = self.on_disk(times * data + plus + more, *flags)
            for _ in range(rounds):
                write(member, data)
            member.stop()
            self.assertNotRegex(log_of(member), " full|its history")
            self.mounts.close()

    def test_the_sizes_of_the_guides_suffice(self):
        self.check_sizes_of_the_guides(100)

    @mark(tier=THOROUGH, timeout=900)
    def test_the_sizes_of_the_guides_suffice_for_much_data(self):
        self.check_sizes_of_the_guides(800, rounds=3)
