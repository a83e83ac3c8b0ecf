"""Clients in blocking commands, on real clusters."""
import re
import socket

from server.support.servers import PATIENT, ServerTest, encode, paused
from support.marks import mark
from support.process import until

MARK = mark(threads=True)


def blocked(member):
    return int(member.info("clients")["blocked_clients"])


def block(member, *words, client=None):
    """A client that waits in this command."""
    before, client = blocked(member), client or member.client()
    client.send(encode(*words))
    until(lambda: blocked(member) > before, "a blocked client")
    return client


class OneMember(ServerTest):
    def setUp(self):
        super().setUp()
        self.server = self.single(*PATIENT)
        self.call = self.server.client().call
        until(lambda: self.call("RPUSH", "first", "a") == 1, "version 2")

    def test_waiting_costs_no_entry_and_a_push_one_pop(self):
        before = int(self.server.info()["raft_commit_index"])
        first = block(self.server, "BRPOP", "q", 0)
        for number in range(200):
            self.server.client().send(encode("BRPOP", "q", f"own{number}", 0))
        until(lambda: blocked(self.server) == 201, "blocked clients")
        self.assertEqual(self.server.info("clients")["total_blocking_keys"], "201")
        self.assertIsNone(self.call("BRPOP", "q", 0.01))
        # A new leader adds a few entries of its own, as to compare digests.
        self.assertLessEqual(int(self.server.info()["raft_commit_index"]), before + 6)
        self.call("LPUSH", "q", "a")
        self.assertEqual(first.read().plain(), ["q", "a"])
        self.assertLessEqual(int(self.server.info()["raft_commit_index"]), before + 10)
        self.server.stop()

    def test_a_pipeline_is_answered_up_to_the_blocking_command(self):
        client = self.server.client()
        client.send(encode("SET", "x", 1) + encode("BLMOVE", "q", "r", "LEFT", "LEFT", 0)
                    + encode("INCR", "x"))
        self.assertEqual(client.read().plain(), "OK")
        until(lambda: blocked(self.server), "a blocked client")
        self.assertEqual(self.call("GET", "x"), "1")
        chained = block(self.server, "BLPOP", "r", 0)
        self.call("LPUSH", "q", "a")
        self.assertEqual([client.read().plain(), client.read().plain()], ["a", 2])
        self.assertEqual(chained.read().plain(), ["r", "a"])

    def test_nothing_blocks_in_a_transaction_or_a_script(self):
        self.call("MULTI")
        self.call("BLPOP", "q", 0)
        self.assertEqual(self.call("EXEC"), [None])
        self.assertIsNone(self.call("EVAL", "return redis.call('blpop', 'q', 0)", 0))

    def test_a_blocked_subscriber_gets_its_messages(self):
        client = self.server.client()
        client.call("HELLO", 3)
        client.call("SUBSCRIBE", "news")
        block(self.server, "BLPOP", "q", 0, client=client)
        self.call("PUBLISH", "news", "m")
        self.assertEqual(client.read().plain(), ["message", "news", "m"])
        self.call("LPUSH", "q", "a")
        self.assertEqual(client.read().plain(), ["q", "a"])

    def test_unblock_and_kill(self):
        client = self.server.client()
        number = client.call("CLIENT", "ID")
        self.assertEqual(self.call("CLIENT", "UNBLOCK", number), 0)
        for reason, reply in (((), None), (("TIMEOUT",), None),
                              (("ERROR",), "-UNBLOCKED client unblocked via CLIENT UNBLOCK")):
            block(self.server, "BLPOP", "q", 0, client=client)
            self.assertIn(" flags=b ", self.call("CLIENT", "LIST", "ID", number))
            self.assertEqual(self.call("CLIENT", "UNBLOCK", number, *reason), 1)
            self.assertEqual(client.read().plain(), reply)
        block(self.server, "BLPOP", "q", 0, client=client)
        self.assertEqual(self.call("CLIENT", "KILL", "ID", number), 1)
        self.assertRaises(ConnectionError, client.read)
        self.assertEqual(blocked(self.server), 0)

    def test_a_client_that_has_closed_its_side_is_not_served(self):
        def unanswered():
            return int(re.search(r" flags=b .* qbuf=(\d+)", self.call("CLIENT", "LIST"))[1])

        # With the last byte of the second, the member stops reading. Any further byte could wait
        # for TCP's window, and the end of the stream behind it.
        for size in (100, (1 << 20) + 1):
            client = block(self.server, "BLPOP", "q", 0)
            commands = encode("SET", "later", "x") + encode("ECHO", "x" * size)
            client.send(commands[:size - unanswered()])
            until(lambda: unanswered() == size, "that the member has read everything")
            client.socket.shutdown(socket.SHUT_WR)
            self.assertRaises(ConnectionError, client.read)
        self.call("LPUSH", "q", "a")
        self.assertEqual([self.call("LPOP", "q"), self.call("EXISTS", "later")], ["a", 0])


class ThreeMembers(ServerTest):
    def start(self, *flags):
        cluster = self.cluster(*PATIENT, *flags)
        until(lambda: all(each.info()["raft_version"] == "7" for each in cluster), "version 7")
        return cluster

    def test_a_failover_disturbs_no_client_of_another_member(self):
        cluster = self.start()
        leader, followers = cluster.leader(), cluster.followers()
        clients = [block(each, "BRPOP", "q", 0) for each in followers for _ in range(3)]
        leader.kill()
        followers[0].call("LPUSH", "q", *range(6))
        self.assertCountEqual([each.read().plain() for each in clients],
                              [["q", str(each)] for each in range(6)])

    def test_streams_and_sorted_sets_wake_at_any_member(self):
        one, two, three = self.start()
        one.call("XGROUP", "CREATE", "s", "g", "$", "MKSTREAM")
        readers = [block(two, "XREAD", "BLOCK", 0, "STREAMS", "s", "$"),
                   block(three, "XREADGROUP", "GROUP", "g", "c", "BLOCK", 0, "STREAMS", "s", ">")]
        self.assertEqual([each.info("clients")["total_blocking_keys_on_nokey"]
                          for each in (two, three)], ["0", "1"])
        popper = block(two, "BZPOPMIN", "z", 0)
        one.call("XADD", "s", "1-1", "f", "v")
        one.call("ZADD", "z", 1.5, "a")
        for each in readers:
            self.assertEqual(each.read().plain(), [["s", [["1-1", ["f", "v"]]]]])
        self.assertEqual(popper.read().plain(), ["z", "a", "1.5"])

    def test_the_element_of_a_client_that_has_left_goes_back(self):
        cluster = self.start()
        member, others = cluster[0], cluster[1:]
        member.call("RPUSH", "q", "a", "b")
        client = member.client()
        number = client.call("CLIENT", "ID")
        before = int(member.info()["raft_commit_index"])
        with paused(*others):
            client.send(encode("BLPOP", "q", 0))
            until(lambda: "cmd=blpop" in member.call("CLIENT", "LIST", "ID", number), "the pop")
            client.close()
        until(lambda: not member.call("CLIENT", "LIST", "ID", number), "the end of the pop")
        until(lambda: member.call("LRANGE", "q", 0, -1) == ["a", "b"], "the element")
        self.assertGreaterEqual(int(member.info()["raft_commit_index"]), before + 2)

    def test_a_snapshot_wakes(self):
        member, *others = self.start()
        client = block(member, "BLPOP", "q", 0)
        with paused(member):
            for each in others:  # no entry may wait in its sockets
                each.kill()
                each.start()
            self.assertEqual(others[0].call("LPUSH", "q", "a"), 1)
            self.assertEqual(others[1].call("LLEN", "q"), 1)
            for each in others:  # a stop replaces the log with a snapshot
                each.stop()
        for each in others:
            each.start()
        self.assertEqual(client.read().plain(), ["q", "a"])
        self.assertIn("Loaded the leader's snapshot", member.run.log.read_text())
