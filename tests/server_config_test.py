#!/usr/bin/env python3
"""The settings of the cluster, and keyspace notifications across a failover.

Usage: server_config_test.py <path of raftlab-server> [unittest arguments]
"""
from process_test_support import until
from server_test_support import PATIENT, ServerTest, main

EVENTS = "notify-keyspace-events"


def settings(member):
    return member.call("CONFIG", "GET", EVENTS, "redelivery")[1::2]


class Settings(ServerTest):
    def test_all_members_have_them_and_tell_them_without_a_leader(self):
        cluster = self.cluster(*PATIENT)
        leader, (one, other) = cluster.leader(), cluster.followers()
        self.assertEqual(settings(one), ["", "no"])
        self.assertEqual(one.call("CONFIG", "SET", "Redelivery", "YES", EVENTS, "EKx$"), "OK")
        self.assertEqual(settings(one), ["$xKE", "yes"])
        until(lambda: settings(other) == ["$xKE", "yes"], "the settings at another member")
        leader.kill()
        one.kill()
        self.assertEqual(settings(other), ["$xKE", "yes"])

    def test_a_mistake_changes_nothing(self):
        member = self.single(*PATIENT)
        for words, error in {
                "maxmemory 1": "'maxmemory' is unknown, or a flag of each member",
                f"{EVENTS} KEq": "Invalid event class character",
                f"{EVENTS} KEm": "no events of key misses",
                "redelivery no": "duplicate parameter",
                EVENTS: "syntax error"}.items():
            self.assertIn(error, member.call("CONFIG", "SET", "redelivery", "yes", *words.split()))
        self.assertIn("'yes' or 'no'", member.call("CONFIG", "SET", "redelivery", "1"))
        self.assertIn("not allowed from script",
                      member.call("EVAL", "redis.call('config', 'set', 'redelivery', 'yes')", 0))
        self.assertEqual(settings(member), ["", "no"])

    def test_they_need_version_2(self):
        member = self.single("--max-version", 1, *PATIENT)
        self.assertRegex(member.call("CONFIG", "SET", "redelivery", "yes"), "^-ERR .*version 2")
        self.assertEqual(settings(member), ["", "no"])


if __name__ == "__main__":
    main()
