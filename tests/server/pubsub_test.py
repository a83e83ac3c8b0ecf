"""Publish/subscribe on real clusters, and beside a real Redis."""
import contextlib

from server.support.http import WatchedTest, metrics
from server.support.servers import PATIENT, encode, paused
from support.process import PATIENCE, until
from support.programs import module

redis = module("redis")

DROPPED = 'raftlab_dropped_clients_total{reason="%s"}'
# Talks in which a client gets its own messages, and Redis 7.2's bytes in RESP3. A bar ends a line.
OWN_MESSAGES = {
    'PSUBSCRIBE * "";PUBLISH "" x':
        b">3|$10|psubscribe|$1|*|:1|>3|$10|psubscribe|$0||:2|:1|>4|$8|pmessage|$0||$0||$1|x|",
    "SUBSCRIBE a;PSUBSCRIBE ?;PUBLISH a 1;PING;MULTI;PUBLISH a 2;PUBLISH b 3;PING;EXEC;"
    "EVAL \"redis.call('publish','a',4) return 7\" 0;GET k":
        b">3|$9|subscribe|$1|a|:1|>3|$10|psubscribe|$1|?|:2|"
        b":2|>3|$7|message|$1|a|$1|1|>4|$8|pmessage|$1|?|$1|a|$1|1|+PONG|"
        b"+OK|+QUEUED|+QUEUED|+QUEUED|*3|:2|:1|+PONG|>3|$7|message|$1|a|$1|2|"
        b">4|$8|pmessage|$1|?|$1|a|$1|2|>4|$8|pmessage|$1|?|$1|b|$1|3|"
        b":7|>3|$7|message|$1|a|$1|4|>4|$8|pmessage|$1|?|$1|a|$1|4|_|"}


def subscriber(member, channel="news"):
    client = member.client()
    assert client.call("SUBSCRIBE", channel) == ["subscribe", channel, 1]
    return client


def texts(client, count):
    return [client.read().plain()[2] for _ in range(count)]


def texts_until_closed(client):
    got = []
    with contextlib.suppress(ConnectionError):
        while True:
            got += texts(client, 1)
    return got


def heard_by_script(member):
    return member.call("EVAL", "return redis.call('publish', 'news', 'x')", 0)


class Promises(WatchedTest):
    def test_a_script_learns_how_many_listen(self):
        cluster = self.cluster(*PATIENT)
        leader, (one, other) = cluster.leader(), cluster.followers()
        self.assertEqual(heard_by_script(leader), 0)
        for _ in range(20):
            listener = subscriber(one)
            self.assertEqual(heard_by_script(other), 1)
            self.assertEqual(texts(listener, 1), ["x"])
            self.assertEqual(listener.call("UNSUBSCRIBE", "news"), ["unsubscribe", "news", 0])
            self.assertEqual(heard_by_script(other), 0)
        listeners = [subscriber(each) for each in cluster]
        self.assertEqual(heard_by_script(one), len(listeners))
        leader.kill()
        until(lambda: heard_by_script(one) == 2, "the end of the dead member's subscriber")
        self.assertEqual(heard_by_script(leader.start()), 2)

    def test_a_script_at_a_lone_member_counts_none_of_its_earlier_process(self):
        member = self.single(*PATIENT)
        for end in (member.kill, member.stop):
            with subscriber(member):
                self.assertEqual(heard_by_script(member), 1)
                self.assertIsInstance(member.call("RAFT", "SNAPSHOT"), int)
                end()
            member.start()
            until(lambda: heard_by_script(member) == 0, "the new process's report")

    def test_all_members_deliver_one_order_through_a_failover(self):
        cluster = self.cluster(*PATIENT)
        leader, followers = cluster.leader(), cluster.followers()
        self.assertEqual(leader.call("PUBLISH", "news", "too early"), 0)
        listeners = [subscriber(each) for each in (*followers, leader)]
        publishers = [each.client() for each in followers]
        until(lambda: all(each.call("PUBSUB", "NUMSUB", "news")[1] == 3 for each in cluster),
              "all subscribers at each member")

        def publish(numbers):
            for number in numbers:
                for name, client in zip("ab", publishers):
                    client.send(encode("PUBLISH", "news", f"{name}{number}"))

        publish(range(200))
        at_leader = texts(listeners.pop(), 400)
        publish(range(200, 400))
        leader.kill()
        publish(range(400, 600))
        for client in publishers:
            counts = [client.read().plain() for _ in range(600)]
            self.assertEqual(counts[:200], [3] * 200)
            self.assertLessEqual(set(counts), {2, 3})
        until(lambda: followers[0].call("PUBSUB", "NUMSUB", "news")[1] == 2, "the loss of one")
        followers[0].call("EVAL", "redis.call('PUBLISH', 'news', 'end')", 0)
        first, second = (texts(each, 1201) for each in listeners)
        self.assertEqual((first, first[:400], first[-1]), (second, at_leader, "end"))
        for name in "ab":
            self.assertEqual([each for each in first if each[0] == name],
                             [f"{name}{number}" for number in range(600)])

    def test_a_restarted_member_learns_the_subscribers_and_the_others_forget_its_own(self):
        cluster = self.cluster(*PATIENT)
        restarted, other = cluster.followers()
        listeners = [subscriber(each) for each in cluster]

        def await_count(count):
            until(lambda: all(each.call("PUBSUB", "NUMSUB", "news")[1] == count
                              for each in (restarted, other)), f"{count} subscribers")

        for end in (restarted.kill, restarted.stop):  # without a snapshot, and with one
            await_count(3)
            end()
            restarted.start()
            await_count(2)
            listeners.append(subscriber(restarted))

    def test_a_member_that_lags_delivers_nothing_from_before_a_subscription(self):
        cluster = self.cluster(*PATIENT)
        late, other = cluster.followers()
        old, new = subscriber(late), late.client()
        self.assertEqual(new.call("PING"), "PONG")
        with paused(late):
            other.call("PUBLISH", "news", "before")
            new.send(encode("SUBSCRIBE", "news"))
        self.assertEqual(new.read().plain(), ["subscribe", "news", 1])
        other.call("PUBLISH", "news", "after")
        self.assertEqual((texts(old, 2), texts(new, 1)), (["before", "after"], ["after"]))

    def test_a_slow_subscriber_is_closed_and_the_others_go_on(self):
        member = self.single(*PATIENT, "--max-reply", "1MiB", "--max-request", "512KiB")
        slow, quick, publisher = subscriber(member), subscriber(member), member.client()
        sent = []
        while len(sent) < 1000:
            sent.append(f"{len(sent):x>200000}")
            receivers = publisher.call("PUBLISH", "news", sent[-1])
            self.assertTrue(texts(quick, 1) == sent[-1:])
            if receivers == 1:
                break
        got = texts_until_closed(slow)
        self.assertTrue(got == sent[:len(got)])
        self.shows(member, {DROPPED % "slow": 1, "raftlab_unread_message_bytes": 0})

    def test_a_member_that_loads_a_snapshot_closes_its_subscribers(self):
        cluster = self.cluster(*PATIENT, "--snapshot-after", "64KiB")
        late, other = cluster.followers()
        listener, bystander = subscriber(late), late.client()
        self.assertEqual(bystander.call("PING"), "PONG")
        sent = [f"{number:x>500000}" for number in range(60)]
        with paused(late):
            for text in sent:
                other.call("PUBLISH", "news", text)
            # A leader keeps its log for a member that it has heard of lately, but not in a restart.
            for member in cluster:
                if member is not late:
                    member.stop()
                    member.start()
        got = texts_until_closed(listener)
        self.assertTrue(got == sent[:len(got)])
        self.shows(late, {DROPPED % "snapshot": 1})
        self.assertIsNone(bystander.call("GET", "x"))
        listener = subscriber(late)
        other.call("PUBLISH", "news", "again")
        self.assertEqual(texts(listener, 1), ["again"])


class Clients(WatchedTest):
    def test_redis_py_listens_and_the_member_tells_of_it(self):
        member = self.single(*PATIENT)
        client = self.enterContext(redis.Redis(port=member.port, host="127.0.0.1"))
        listener = self.enterContext(client.pubsub())
        listener.subscribe("a", "b")
        listener.psubscribe("a*")
        self.assertEqual([listener.get_message(timeout=PATIENCE)["data"] for _ in range(3)],
                         [1, 2, 3])
        self.assertEqual(client.publish("a", "x"), 2)
        self.assertEqual([listener.get_message(timeout=PATIENCE)["type"] for _ in range(2)],
                         ["message", "pmessage"])
        (line,) = client.client_list("pubsub")
        self.assertEqual((line["flags"], line["sub"], line["psub"]), ("P", "2", "1"))
        stats = client.info("stats")
        self.assertEqual((stats["pubsub_channels"], stats["pubsub_patterns"]), (2, 1))
        self.assertEqual(client.client_kill_filter(_type="pubsub"), 1)
        until(lambda: client.pubsub_channels() == [], "the end of the subscriptions")
        self.assertEqual(metrics(member)[DROPPED % "slow"], 0)

    def test_an_own_message_follows_its_reply_right_after_the_subscription(self):
        member = self.single(*PATIENT)
        for name in range(100):
            with member.connect() as client:
                client.send(f"HELLO 3;SUBSCRIBE {name};PUBLISH other 1;MULTI;PUBLISH {name} 2;EXEC;"
                            .replace(";", "\r\n").encode())
                self.assertEqual([client.read().plain() for _ in range(7)][5:],
                                 [[1], ["message", str(name), "2"]])

    def test_the_bytes_are_those_of_redis(self):
        talks = [
            "UNSUBSCRIBE;PUNSUBSCRIBE;SUBSCRIBE;PUBLISH a;PUBSUB;PUBSUB x;PUBSUB NUMPAT 1;"
            "PUBSUB channels a b;PUBSUB NUMSUB;SUBSCRIBE a a b;PSUBSCRIBE a*;PING;PING x;PING x y;"
            "GET k;CLIENT GETNAME;EXEC;NOSUCH;PUBSUB NUMSUB a c;PUBSUB CHANNELS [b];PUBSUB NUMPAT;"
            "UNSUBSCRIBE b c;UNSUBSCRIBE;UNSUBSCRIBE;PUNSUBSCRIBE;PING;GET k",
            "SUBSCRIBE a;RESET;PUBLISH a x;PING",
            "MULTI;SUBSCRIBE a b;PING;PSUBSCRIBE c;UNSUBSCRIBE a;GET k;EXEC;GET k",
            "MULTI;SUBSCRIBE a;DISCARD;PUBLISH a x",
            *OWN_MESSAGES]
        ours, theirs = self.single(*PATIENT), self.redis()
        # Before 7.2, Redis sends a client its own message before the reply, or within it.
        is_old = theirs.info("server")["redis_version"].startswith(("6.", "7.0."))

        def answer(server, protocol, talk):
            with server.connect() as client:
                client.call("HELLO", protocol)
                client.send(f"{talk};RESET;QUIT;".replace(";", "\r\n").encode())
                return client.input.read().split(b"\r\n")

        for protocol in (2, 3):
            for talk in talks:
                with self.subTest(protocol=protocol, talk=talk):
                    got = answer(ours, protocol, talk)
                    if protocol == 3 and talk in OWN_MESSAGES:
                        self.assertEqual(got, (OWN_MESSAGES[talk] + b"+RESET|+OK|").split(b"|"))
                        if is_old:
                            continue
                    self.assertEqual(got, answer(theirs, protocol, talk))
