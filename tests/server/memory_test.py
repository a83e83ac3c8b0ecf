"""A member's resident memory: deleted data, and the formula of docs/server/configuration.md."""
import concurrent.futures
import os
import pathlib
import random
import re
import time

from server.support.rescue import run
from server.support.servers import PATIENT, ServerTest
from support.marks import THOROUGH, mark
from support.process import until

MARK = mark(computes=True, sanitizers=False)
MIB = 1 << 20
FILL = ("local value = string.rep('x', ARGV[3]) "
        "for i = 1, ARGV[2] do redis.call('SET', ARGV[1] .. ':' .. i, value) end")
# Beyond 1 KiB, each element has a leaf to itself.
PUSH = ("local value = string.rep('x', ARGV[2]) "
        "for i = 1, ARGV[1] do redis.call('RPUSH', 'list', value) end")


def resident(member, field="VmRSS"):
    """In MiB."""
    status = pathlib.Path(f"/proc/{member.run.child.pid}/status").read_text("utf-8")
    return int(re.search(field + r":\s*(\d+)", status)[1]) // 1024


def peak(member):
    return resident(member, "VmHWM")


class Garbage(ServerTest):
    def setUp(self):
        super().setUp()
        self.server = self.single(*PATIENT, "--max-memory", "64MiB", "--snapshot-after", "8MiB")
        self.call = self.server.client().call
        self.empty = resident(self.server)

    def test_large_values_do_not_pile_up_behind_a_list_nor_in_a_replay(self):
        self.assertIsNone(self.call("EVAL", PUSH, 0, 8000, 1030))
        self.assertEqual(self.call("DEL", "list"), 1)
        for _ in range(30):
            self.assertEqual(self.call("SETRANGE", "page", 4 * MIB, "x"), 4 * MIB + 1)
            self.call("FLUSHDB")
        first = peak(self.server)
        self.server.kill()
        self.assertEqual(self.server.start().call("DBSIZE"), 0)
        self.assertLess(max(first, peak(self.server)), self.empty + 48)

    def test_a_write_frees_the_garbage_of_other_databases(self):
        for database in range(12):
            self.call("SELECT", database)
            self.assertIsNone(self.call("EVAL", PUSH, 0, 2000, 4000))
            self.call("FLUSHDB")
        self.assertLess(peak(self.server), self.empty + 32)

    def test_garbage_does_not_pile_up_within_a_script(self):
        script = ("local value = string.rep('x', 2^20) for i = 1, 50 do "
                  "redis.call('RPUSH', 'list', value, value) redis.call('DEL', 'list') end")
        self.assertIsNone(self.call("EVAL", script, 0))
        self.assertLess(peak(self.server), self.empty + 48)

    def test_an_idle_member_returns_the_memory_and_keeps_what_can_undo_a_flush(self):
        for part in range(12):
            self.assertIsNone(self.call("EVAL", FILL, 0, part, 1000, 4000))
        self.call("SELECT", 1)
        self.call("SET", "keeps the heap from simply shrinking", "x" * 50_000)
        self.call("SELECT", 0)
        self.assertGreater(resident(self.server), self.empty + 40)
        filled = int(self.server.info()["raft_commit_index"])
        self.call("FLUSHDB")
        until(lambda: resident(self.server) < self.empty + 16, "the memory")
        done = run("rewind", "--data", self.server.data, "--index", filled, self.folder / "backup")
        self.assertRegex(done.stdout + done.stderr, "12,?001 keys")
        self.assertLessEqual(int(self.server.info()["raft_snapshot_index"]), filled)


class LargeRequests(ServerTest):
    def test_idle_connections_keep_no_buffers(self):
        member = self.single(*PATIENT)
        empty = resident(member)
        for _ in range(20):
            self.assertEqual(member.client().call("STRLEN", bytes(7 * MIB)), 0)
        self.assertLess(resident(member), empty + 64)

    def test_a_burst_of_writes_waits_for_its_turn(self):
        leader, value = self.cluster(*PATIENT).leader(), bytes(7 * MIB)
        with concurrent.futures.ThreadPoolExecutor(30) as pool:
            replies = pool.map(lambda _: leader.call("SET", "k", value), range(30))
            self.assertEqual(list(replies), ["OK"] * 30)


@mark(tier=THOROUGH, timeout=900)
class ManyKeys(ServerTest):
    def test_an_idle_member_returns_the_memory(self):
        member = self.single(*PATIENT, "--max-memory", "4GiB")
        call, empty = member.client().call, resident(member)
        for part in range(int(os.environ.get("RAFTLAB_NUMBER_OF_KEYS", 10_000_000)) // 10_000):
            self.assertIsNone(call("EVAL", FILL, 0, part, 10_000, 50))
        full, began, pause = resident(member), time.monotonic(), 0
        self.assertEqual(call("FLUSHALL"), "OK")
        while resident(member) > empty + (full - empty) // 5:
            time.sleep(0.02)
            asked = time.monotonic()
            self.assertLess(asked, began + 300, "the memory does not return")
            call("PING")
            pause = max(pause, time.monotonic() - asked)
        print(f"{full} MiB, and {resident(member)} MiB after {time.monotonic() - began:.0f} s; "
              f"the slowest PING took {pause:.3f} s")


@mark(tier=THOROUGH, timeout=900)
class MixedLoad(ServerTest):
    """The manual's example."""

    FLAGS = ("--max-memory", "64MiB", "--snapshot-after", "32MiB", "--max-reply", "16MiB",
             "--script-memory", "32MiB")
    BOUND = 736

    def work(self, member, seed, end):
        """Returns the number of commands that have succeeded."""
        chance, done = random.Random(seed), 0
        with member.connect() as client:
            while time.monotonic() < end:
                key, size = chance.randrange(12), chance.randrange(7 * MIB)
                weights, commands = zip(
                    (8, ("SET", key, bytes(size))), (8, ("SETRANGE", key, size, "x")),
                    (8, ("GET", key)), (4, ("DEL", key, f"list{key}")),
                    (6, ("RPUSH", f"list{key}", *[bytes(size % 200)] * 10_000)),
                    (6, ("EVAL", FILL, 0, size, 5000, size % 1000)), (1, ("KEYS", "1:*")),
                    (3, ("SELECT", key % 4)), (2, ("FLUSHDB",)), (0.5, ("FLUSHALL",)))
                reply = client.typed(*chance.choices(commands, weights)[0])
                if reply.kind == "-":
                    self.assertIn("OOM", reply.plain())
                done += reply.kind != "-"
        return done

    def test_it_stays_within_the_formula(self):
        seconds = int(os.environ.get("RAFTLAB_TEST_SECONDS", 300))
        cluster = self.cluster(*PATIENT, *self.FLAGS)
        end = time.monotonic() + seconds
        with concurrent.futures.ThreadPoolExecutor(6) as pool:
            workers = [pool.submit(self.work, cluster[seed % 3], seed, end) for seed in range(6)]
            while time.monotonic() < end:
                for member in cluster:  # these clients stay, and are idle
                    self.assertRegex(member.client().call("SET", "idle", bytes(7 * MIB)), "OK|OOM")
                time.sleep(2)
            done = sum(each.result() for each in workers)
        with concurrent.futures.ThreadPoolExecutor(30) as pool:  # a burst that fills all buffers
            value = bytes(7 * MIB)
            for reply in pool.map(lambda i: cluster[i % 3].call("SET", 0, value), range(seconds)):
                self.assertRegex(reply, "OK|OOM")
        peaks = [peak(each) for each in cluster]
        cluster[0].kill()
        self.assertIsInstance(cluster[0].start().call("DBSIZE"), int)
        peaks.append(peak(cluster[0]))
        print(f"{done} commands; peaks in MiB, the last after a restart: {peaks} of {self.BOUND}")
        self.assertGreater(done, seconds)
        self.assertLessEqual(max(peaks), self.BOUND)
