"""Commands that take long: they hold up no other client if they read, and depose no leader.

The class Elections judges real time, so it needs a machine that is otherwise idle.
"""
import select
import signal

from server.support.servers import PATIENT, ServerTest, encode
from support.marks import THOROUGH, mark
from support.process import until

MARK = mark(computes=True)
# Matching this against a key of 64 KiB takes all the steps that one pattern may take.
SLOW_SEARCH = ("KEYS", "*" + "a" * 400 + "b")  # just within the steps of a pattern


def fill(member, keys, step=20000):
    with member.connect() as client:
        for first in range(0, keys, step):
            pairs = (word for i in range(first, first + step) for word in (f"k{i}", "v"))
            member.test.assertEqual(client.call("MSET", *pairs), "OK")


def replies(client, count):
    return [client.read().plain() for _ in range(count)]


def transaction(*commands):
    return b"".join(encode(*each) for each in (("MULTI",), *commands, ("EXEC",)))


def execute(client, *commands):
    """The reply to EXEC."""
    client.send(transaction(*commands))
    return replies(client, len(commands) + 2)[-1]


@mark(threads=True)
class LongReads(ServerTest):
    def setUp(self):
        super().setUp()
        self.server = self.single(*PATIENT)
        fill(self.server, 20000)

    def begin_slow_read(self, searches):
        """Returns a client that waits for the reply to EXEC."""
        self.assertEqual(self.server.call("SET", "a" * 65536, "v"), "OK")
        client = self.server.client()
        for words in (("MULTI",), ("GET", "n"), *[SLOW_SEARCH] * searches, ("GET", "n")):
            client.call(*words)
        client.send(encode("EXEC"))
        return client

    def test_others_write_meanwhile_and_it_sees_one_moment(self):
        writer = self.server.client()

        def is_overtaken():
            written = writer.call("INCR", "n")
            reader = self.begin_slow_read(2)
            while not select.select([reader.socket], [], [], 0)[0]:
                written = writer.call("INCR", "n")
            before, *_, after = reader.read().plain()
            self.assertEqual(before, after)
            return written > int(after) + 2
        until(is_overtaken, "writes that end during a read")

    def test_each_kind_sees_the_writes_before_it(self):
        client = self.server.client()
        self.assertEqual(client.call("SET", "new", "1"), "OK")
        self.assertEqual(client.call("KEYS", "n*"), ["new"])
        self.assertEqual(client.call("SCAN", 0, "MATCH", "n*", "COUNT", 10**9), ["0", ["new"]])
        self.assertEqual(client.call("MGET", *["x" * 1000] * 300, "new"), [None] * 300 + ["1"])
        client.send(encode("KEYS", "n*") * 3 + encode("GET", "new"))
        self.assertEqual(replies(client, 4), [["new"]] * 3 + ["1"])
        client.send(transaction(("KEYS", "n*"), ("CLIENT", "GETNAME"), ("GET", "new")))
        self.assertEqual(replies(client, 5)[-1], [["new"], None, "1"])

    def test_a_reply_that_depends_on_the_time_comes_from_the_log(self):
        client = self.server.client()
        self.assertEqual(client.call("SET", "new", "1", "EX", 1000), "OK")
        client.send(transaction(("KEYS", "n*"), ("TTL", "new")))
        keys, left = replies(client, 4)[-1]
        self.assertEqual(keys, ["new"])
        self.assertIn(left, range(1, 1001))

    def test_clients_may_leave_and_the_member_may_stop(self):
        self.begin_slow_read(1).close()
        self.assertEqual(self.server.call("KEYS", "k7"), ["k7"])
        for _ in range(3):
            self.begin_slow_read(1)
        self.server.stop()


@mark(tier=THOROUGH, sanitizers=False, serial=True)
class Elections(ServerTest):
    KEYS = 300000

    def test_no_long_command_deposes_the_leader_and_a_stopped_one_is_replaced(self):
        cluster = self.cluster(*PATIENT)
        fill(cluster.leader(), self.KEYS)
        leader = cluster.leader()
        term = leader.info()["raft_term"]
        client = leader.client()
        searches = [("KEYS", "x*")] * 10  # twice as many exceed the work limit
        for writes in ([], [("SET", "a", "b")]):
            self.assertEqual(execute(client, *writes, *searches),
                             ["OK"] * len(writes) + [[]] * len(searches))
            self.assertRegex(execute(client, *writes, *searches * 2), "^-EXECABORT .* work")
        fill(leader, 400000, step=400000)
        self.assertEqual(client.call("KEYS", "k7"), ["k7"])
        self.assertEqual([each.call("INCR", "n") for each in cluster], [1, 2, 3])
        self.assertEqual([each.info()["raft_term"] for each in cluster], [term] * 3)

        other = cluster.followers()[0]
        leader.run.child.send_signal(signal.SIGSTOP)
        try:
            until(lambda: other.info()["raft_term"] != term, "an election")
            self.assertEqual(other.call("INCR", "n"), 4)
        finally:
            leader.run.child.send_signal(signal.SIGCONT)
