"""A member that loads its data: what it answers meanwhile, and the memory that it keeps."""
import contextlib
import fcntl
import pathlib
import re
import signal

from server.support.http import WatchedTest, get
from server.support.servers import PATIENT, PROGRAM, ServerTest, encode
from support.marks import mark
from support.process import until

MARK = mark(computes=True)
MIB = 1 << 20


@mark(threads=True, computes=False)
class LongStart(WatchedTest):
    @contextlib.contextmanager
    def held_up(self, path):
        """Meanwhile, a process that opens this file waits."""
        signal.signal(signal.SIGIO, signal.SIG_IGN)
        with path.open("r+b") as file:
            try:
                fcntl.fcntl(file, fcntl.F_SETLEASE, fcntl.F_WRLCK)
            except OSError:
                self.skipTest("this file system has no leases")
            yield

    @contextlib.contextmanager
    def loading(self, member, *flags):
        self.assertEqual(member.call("SET", "x", "kept"), "OK")
        member.stop()
        with self.held_up(next(member.data.glob("snapshot-*"))):
            member.launch(*flags)
            until(member.answers, "an answer")
            yield
        until(member.serves, "the end of the start")

    def test_it_says_that_it_loads_and_commands_wait(self):
        member = self.single(*PATIENT)
        with self.loading(member):
            waiting = member.client()
            waiting.send(encode("GET", "x"))
            self.assertRegex(member.call("PING"), "^-LOADING ")
            self.assertEqual(member.info("persistence")["loading"], "1")
            self.assertIn("loading", member.info()["raft_problem"])
            self.assertIn("loading", member.call("RAFT", "STATUS"))
            self.assertEqual(get(member, "/livez"), (200, "ok\n"))
            self.assertEqual(get(member, "/readyz"), (503, "This member is loading its data.\n"))
        self.assertEqual(waiting.read().plain(), "kept")
        self.assertEqual(waiting.call("PING"), "PONG")
        until(lambda: get(member, "/readyz")[0] == 200, "readiness")
        member.stop()

    def test_a_command_waits_no_longer_than_its_timeout(self):
        member = self.single()
        with self.loading(member, "--timeout", "100ms"):
            self.assertRegex(member.call("SET", "x", "never"), "^-CLUSTERDOWN .*loading")
        until(lambda: member.call("GET", "x") == "kept", "the old value")


class Memory(ServerTest):
    DATA = 64 * MIB
    FLAGS = (*PATIENT, "--election-timeout", "100ms", "--snapshot-after", "1MiB")

    def setUp(self):
        if re.search(rb"__[at]san_init", PROGRAM.read_bytes()):
            self.skipTest("a sanitizer has an allocator of its own")
        super().setUp()

    def fill(self, member):
        """By copies, so that the log stays small."""
        size = 32 * 1024
        script = ("local value = string.rep('x', ARGV[1]) "
                  "for i = 1, 64 do redis.call('SET', ARGV[2] .. ':' .. i, value) end")
        with member.connect() as client:
            for part in range(self.DATA // size // 64):
                self.assertIsNone(client.call("EVAL", script, 0, size, part))

    def resident(self, member, field="VmRSS"):
        status = pathlib.Path(f"/proc/{member.run.child.pid}/status").read_text("utf-8")
        return 1024 * int(re.search(field + r":\s*(\d+)", status)[1])

    def make_load_a_snapshot(self, cluster, late):
        late.run.child.send_signal(signal.SIGSTOP)
        self.addCleanup(late.run.child.send_signal, signal.SIGCONT)
        rest = [each for each in cluster if each is not late]
        link = "raft_member" + str(cluster.index(late) + 1)
        until(lambda: all("connected=0" in each.info()[link] for each in rest), "the silence")
        # More than the others keep of their logs, which is a quarter of --snapshot-after.
        self.assertEqual(rest[0].call("SET", "x", "x" * 500_000), "OK")
        self.assertEqual(rest[0].call("SET", "x", 1), "OK")
        for each in rest:
            each.call("GET", "x")
            self.assertIsInstance(each.call("RAFT", "SNAPSHOT"), int)
        late.run.child.send_signal(signal.SIGCONT)
        until(lambda: late.call("GET", "x") == "1", "the follower")
        self.assertRegex(late.run.log.read_text("utf-8"), "Loaded the leader")

    def test_the_leaders_snapshot_takes_the_place_of_the_old_state(self):
        cluster = self.cluster(*self.FLAGS)
        self.fill(cluster.leader())
        late = cluster.followers()[0]
        self.assertEqual(late.call("DBSIZE"), 2048)
        before = self.resident(late)
        self.make_load_a_snapshot(cluster, late)
        until(lambda: self.resident(late) < before + self.DATA // 2, "the old state's memory")

    def test_neither_the_load_nor_later_writes_cause_a_peak(self):
        def write(member, size):  # in an order that empties no page of memory early
            script = ("local value = string.rep('x', ARGV[1]) "
                      "for i = ARGV[2], 60000, 30 do redis.call('SET', i, value) end")
            for part in range(30):
                self.assertIsNone(member.call("EVAL", script, 0, size, part))
        cluster = self.cluster(*self.FLAGS)
        late = cluster.followers()[0]
        write(late, 700)
        usual = self.resident(late)
        self.make_load_a_snapshot(cluster, late)
        write(late, 680)
        self.assertLess(self.resident(late, "VmHWM") / usual, 1.4)
