"""With default timers, members cope with long round trips, thin links and names that lag or fail.

It needs the privilege for namespaces and TUN devices (tools/wire.py), or it is skipped.
"""

import random
import statistics
import subprocess
import time

from server.support.servers import PROGRAM, encode
from server.support.slow import Writers, events, term, within
from server.support.wired import WiredTest
from support.marks import THOROUGH, mark
from support.process import until

MARK = mark(tier=THOROUGH, serial=True, each_alone=True, sanitizers=False)


class Snapshots(WiredTest):
    LINK_SECONDS = 22

    def lagging_member(self, bits):
        """A member that has just started, and needs a snapshot that takes its link LINK_SECONDS."""
        # Members keep a part of this size in entries, which must not reach back to that member.
        cluster = self.wired_cluster("--snapshot-after", "256KiB")
        leader, (heir, member) = cluster.leader(), cluster.followers()
        member.stop()
        for key in range(100):
            value = random.randbytes(bits * self.LINK_SECONDS // 8 // 100)
            self.assertEqual(leader.call("SET", key, value), "OK")
        self.assertEqual(heir.call("SET", 0, value), "OK")  # now it has applied all the others
        heir.call("RAFT", "SNAPSHOT")
        # The old leader would keep to the early, smaller snapshot that it has offered the member.
        number = heir.info()["raft_id"]
        self.assertEqual(str(leader.call("RAFT", "TRANSFER", number)), number)
        self.wire.limit(self.wire.hosts, [member.host], bits)
        return member.start()

    def await_snapshot(self, member, meanwhile=lambda: None):
        try:
            took = within(2 * self.LINK_SECONDS,
                          lambda: meanwhile() or events(member, "snapshotLoaded"), "the snapshot")
        finally:
            print(f"Fetches begun: {len(events(member, 'snapshotFetchStarted'))}.")
        print(f"The snapshot took {took:.1f} s, and the link needs {self.LINK_SECONDS} s.")
        self.assertGreater(took, 0.9 * self.LINK_SECONDS, "this was not the whole snapshot")
        until(member.is_ready, "a member that is ready")
        self.assertEqual(member.call("DBSIZE"), 100)

    def test_a_snapshot_passes_a_thin_link(self):
        self.await_snapshot(self.lagging_member(600_000))

    def test_a_snapshot_resumes_after_each_reset_and_raises_an_alarm(self):
        member = self.lagging_member(4_000_000)
        due = time.monotonic() + 6

        def reset_if_due():
            nonlocal due
            if time.monotonic() > due:
                self.wire.reset(member.host)
                due += 6
        self.await_snapshot(member, reset_if_due)
        self.assertTrue(events(member, "alarmRaised", alarm="fetchFails"), "there was no alarm")
        within(2, lambda: events(member, "alarmCleared", alarm="fetchFails"), "the alarm's end")


class Leaders(WiredTest):
    def fail_over(self, cluster):
        """Returns the number of terms that it took, and the seconds until the next write."""
        time.sleep(0.5 + 0.1 * random.random())  # at any moment between two heartbeats
        leader, before = cluster.leader(), term(cluster)
        begin = time.monotonic()
        leader.kill()
        with Writers(cluster.running()) as writers:
            until(lambda: writers.times, "a write")
        terms = term(cluster.running()) - before
        leader.start()
        self.settle(cluster)
        return terms, writers.times[0] - begin

    def test_votes_seldom_split_at_a_long_round_trip(self):
        cluster = self.wired_cluster(round_trip=0.06)
        round_trip = self.wire.measured_round_trip()
        terms, seconds = zip(*(self.fail_over(cluster) for _ in range(10)))
        splits, median = sum(each > 1 for each in terms), statistics.median(seconds)
        print(f"{splits} of 10 votes split. The next write came after a median of {median:.2f} s,"
              f" or {median / round_trip:.1f} round trips of {round_trip * 1e3:.1f} ms.")
        self.assertLessEqual(splits, 1, f"the elections took so many terms: {terms}")

    def test_a_leader_whose_uplink_is_too_thin_raises_an_alarm(self):
        leader = self.wired_cluster().leader()
        self.wire.limit([leader.host], self.wire.hosts, 2_000_000)
        leader.client().send(encode("SET", "key", random.randbytes(4_000_000)))
        within(10, lambda: events(leader, "alarmRaised", alarm="commitStalled"),
               "the alarm commitStalled")

    def test_a_member_that_lags_on_a_thin_link_closes_its_caches(self):
        cluster = self.wired_cluster()
        leader, member = cluster.leader(), cluster.followers()[0]
        cache = member.client()
        cache.call("HELLO", 3)
        self.assertEqual(cache.call("CLIENT", "TRACKING", "ON"), "OK")
        self.assertIsNone(cache.call("GET", "key"))
        self.wire.limit(self.wire.hosts, [member.host], 1_000_000)
        for number in range(50):
            self.assertEqual(leader.call("SET", number, random.randbytes(100_000)), "OK")
        self.assertEqual(leader.call("SET", "key", "new"), "OK")
        begin = time.monotonic()
        self.assertEqual(cache.input.read(), b"")  # until the connection ends
        self.assertLess(time.monotonic() - begin, 6)
        within(2, lambda: '"health":"lagging"' in leader.call("RAFT", "STATUS", "JSON"), "its lag")

    def test_a_member_that_is_cut_from_the_leader_alone_closes_its_connections(self):
        cluster = self.wired_cluster()
        leader, member = cluster.leader(), cluster.followers()[0]
        idle, subscriber = member.client(), member.client()
        self.assertEqual(idle.call("SET", "key", "value"), "OK")
        self.assertEqual(subscriber.call("SUBSCRIBE", "news"), ["subscribe", "news", 1])
        with self.wire.outage([member.host], [leader.host]):
            begin = time.monotonic()
            for client in (idle, subscriber):
                client.input.read()  # until the connection ends
            self.assertLess(time.monotonic() - begin, 2.5)


class Names(WiredTest):
    def test_members_move_in_turn_while_their_names_lag(self):
        cluster = self.wired_cluster()
        with Writers(cluster) as writers:
            for member in cluster:
                member.stop()
                self.wire.move(member.host)
                self.publish(cluster, delay=30)
                member.start()
                self.settle(cluster)
            writers.await_write()
            self.assertLessEqual(writers.longest_pause(), 3)

    def test_members_meet_at_their_last_addresses_when_no_name_resolves(self):
        cluster = self.wired_cluster()
        self.publish([])
        with self.wire.outage(self.wire.hosts, self.wire.hosts):
            time.sleep(4)
        within(5, lambda: all(each.is_ready() for each in cluster), "members that are ready")
        self.assertEqual(cluster.leader().call("SET", "key", "value"), "OK")

    def test_admin_passes_over_the_silent_addresses_of_a_name(self):
        member = self.wired_cluster()[0]
        self.replace("/etc/host.conf", "multi on\n")
        with self.names.open("a") as names:
            names.write("10.0.0.97 all\n127.0.0.1 all\n10.0.0.98 all\n")
        with member.host.inside():
            done = subprocess.run([PROGRAM, "admin", "--server", f"all:{member.port}", "status"],
                                  capture_output=True, text=True, timeout=2, check=False)
        self.assertEqual(done.returncode, 0, done.stderr)
