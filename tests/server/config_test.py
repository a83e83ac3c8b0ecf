"""The settings of the cluster, and keyspace notifications across a failover."""
from server.support.servers import PATIENT, ServerTest, encode
from support.process import until

EVENTS = "notify-keyspace-events"


def settings(member):
    return member.call("CONFIG", "GET", EVENTS, "redelivery")[1::2]


class Settings(ServerTest):
    def test_all_members_have_them_and_tell_them_without_a_leader(self):
        cluster = self.cluster(*PATIENT)
        leader, (one, other) = cluster.leader(), cluster.followers()
        until(lambda: settings(one) == ["", "yes"], "the defaults of the latest version")
        self.assertEqual(one.call("CONFIG", "SET", "Redelivery", "NO", EVENTS, "EKx$"), "OK")
        self.assertEqual(settings(one), ["$xKE", "no"])
        until(lambda: settings(other) == ["$xKE", "no"], "the settings at another member")
        leader.kill()
        one.kill()
        self.assertEqual(settings(other), ["$xKE", "no"])

    def test_a_mistake_changes_nothing(self):
        member = self.single(*PATIENT)
        for words, error in {
                "maxclients 1": "'maxclients' is unknown, or a flag of each member",
                f"{EVENTS} KEq": "Invalid event class character",
                f"{EVENTS} KEm": "no events of key misses",
                "redelivery yes": "duplicate parameter",
                EVENTS: "syntax error"}.items():
            self.assertIn(error, member.call("CONFIG", "SET", "redelivery", "no", *words.split()))
        self.assertIn("'yes' or 'no'", member.call("CONFIG", "SET", "redelivery", "1"))
        self.assertIn("not allowed from script",
                      member.call("EVAL", "redis.call('config', 'set', 'redelivery', 'no')", 0))
        self.assertEqual(settings(member), ["", "yes"])

    def test_they_need_version_2(self):
        member = self.single("--max-version", 1, *PATIENT)
        self.assertRegex(member.call("CONFIG", "SET", "redelivery", "yes"), "^-ERR .*version 2")
        self.assertEqual(settings(member), ["", "no"])


class Notifications(ServerTest):
    def test_each_write_and_each_expiry_comes_once_through_a_failover(self):
        cluster = self.cluster(*PATIENT)
        leader, followers = cluster.leader(), cluster.followers()
        self.assertEqual(leader.call("CONFIG", "SET", EVENTS, "K$x"), "OK")
        listeners = [each.client() for each in followers]
        for client in listeners:
            client.call("PSUBSCRIBE", "__keyspace@0__:*")
        writer = followers[0].client()
        keys = [f"key{number}" for number in range(600)]

        def write(some):
            for number, key in enumerate(some):
                writer.send(encode("SET", key, 1, "PX", 1 + 3 * number))

        def hear(client, count):
            return [client.read().plain()[2:] for _ in range(count)]

        write(keys[:200])
        first = hear(listeners[0], 200)
        write(keys[200:400])
        leader.kill()
        write(keys[400:])
        self.assertEqual([writer.read().plain() for _ in keys], ["OK"] * len(keys))
        first += hear(listeners[0], 2 * len(keys) - len(first))  # nobody writes meanwhile
        self.assertEqual(first, hear(listeners[1], 2 * len(keys)))
        for key in keys:
            self.assertEqual([event for channel, event in first if channel.endswith(":" + key)],
                             ["set", "expired"])
        writer.call("SET", "end", 1)
        for client in listeners:
            self.assertEqual(hear(client, 1), [["__keyspace@0__:end", "set"]])

    def test_they_go_on_after_a_restart_from_a_snapshot(self):
        member = self.single(*PATIENT)
        self.assertEqual(member.call("CONFIG", "SET", EVENTS, "Eg"), "OK")
        self.assertNotRegex(str(member.call("RAFT", "SNAPSHOT")), "^-")
        member.stop()
        listener = member.start().client()
        listener.call("SUBSCRIBE", "__keyevent@0__:expire")
        self.assertEqual(member.call("SET", "lock", 1, "EX", 100), "OK")
        self.assertEqual(listener.read().plain(), ["message", "__keyevent@0__:expire", "lock"])
