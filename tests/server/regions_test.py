"""Priorities and standbys, as docs/server/regions.md tells them."""

import json
import shutil

from server.support.http import get, metrics
from server.support.servers import PATIENT, Cluster
from server.support.volumes import VolumeTest
from server.support.wired import WiredTest
from support.marks import THOROUGH, mark
from support.process import PATIENCE, until

MARK = mark(sanitizers=False)


class Standby(VolumeTest):
    def setUp(self):
        super().setUp()
        self.standby, *voters = members = self.machines(4, *PATIENT)
        self.voters = Cluster(voters)
        self.intend(members)
        self.standby.command += ["--standby", "--priority", f"{self.standby.peer}=1,other:1=2"]
        for member in members:
            self.start_watched(member)
        self.assertEqual(self.standby.call("SET", "x", 1), "OK")

    def admin(self, member, *words):
        return self.run_program("admin", "--server", f"127.0.0.1:{member.port}", *words).stdout

    def test_it_serves_unseen_until_it_is_promoted(self):
        voter, standby = self.voters[0], self.standby
        self.assertIn("member 4, a standby.", self.admin(voter, "add", standby.peer))
        until(lambda: get(standby, "/readyz")[0] == 200, "a ready standby")
        until(lambda: "Standby 4 lags by at most" in self.admin(voter, "status"), "its lag")
        self.assertIn('raftlab_member_lag_seconds{member="4"}', metrics(voter))
        self.assertNotIn(str(standby.port), str(voter.call("SENTINEL", "SENTINELS", "raftlab")))
        self.assertIn("Saved", self.admin(standby, "backup", "backup"))
        self.assertEqual(self.admin(voter, "promote", standby.peer), "Member 4 votes.\n")
        until(lambda: standby.info()["raft_role"] == "leader", "the lead of the preferred member")

    def test_a_drill_leaves_it_alone_and_a_recovery_makes_it_the_voter(self):
        drill = self.member(*PATIENT)
        self.standby.stop()
        shutil.copytree(self.standby.data, drill.data)
        self.standby.start()
        self.run_program("recover", "--yes", "--data", drill.data)
        self.assertEqual(drill.start().call("INCRBY", "x", 10), 11)
        self.assertEqual(self.standby.call("INCR", "x"), 2)
        for member in self.voters:
            member.kill()
        self.standby.stop()
        self.run_program("recover", "--yes", "--retire-old-cluster", "--data", self.standby.data)
        self.assertEqual(self.standby.start().call("INCR", "x"), 3)
        only, = json.loads(self.standby.call("RAFT", "STATUS", "JSON"))["members"]
        self.assertEqual((only["voter"], only["standby"]), (True, False))

    def test_the_round_trip_to_the_standby_and_back(self):
        main, standby = self.voters, self.standby
        as_standby = standby.command
        for member in main:
            member.kill()
        standby.stop()
        done = self.run_program("recover", "--yes", "--retire-old-cluster", "--data", standby.data)
        self.assertRegex(done.stdout, r"Last write:  \d{4}-\S+Z, \d+ m?s ago\n(?s:.*)Recovered")
        standby.command = [each for each in as_standby if each != "--standby"]
        self.intend([standby])
        self.assertEqual(standby.start().call("INCR", "x"), 2)

        self.intend(main)
        for member in main:
            self.expect_refusal(member, "has retired")
            member.data.rename(f"{member.data}.old")
        for member in main:
            member.start()
        until(lambda: f"add {standby.peer}" in main[0].info()["raft_problem"], "their wait")
        self.intend([*main, standby])
        for member in main:
            member.stop()
            member.start()
        self.await_voters([*main, standby])
        self.assertEqual(main[0].call("INCR", "x"), 3)

        standby.run.asked_to_end = True
        self.assertIn("removed", self.admin(main[0], "remove", standby.peer))
        standby.run.child.wait(PATIENCE)
        standby.data.rename(f"{standby.data}.old")
        standby.command = as_standby
        self.assertEqual(standby.start().call("INCR", "x"), 4)
        until(lambda: "Standby" in self.admin(main[0], "status"), "the standby")

    def test_a_recovery_keeps_a_way_back(self):
        self.standby.stop()
        self.run_program("recover", "--yes", "--data", self.standby.data)
        way_back = self.standby.data / "before-recovery-1"
        files = {each.name: each.read_bytes() for each in way_back.iterdir()}
        for member in self.voters:
            member.stop()
        self.assertEqual(self.standby.start().call("INCRBY", "x", 10), 11)
        self.standby.stop()
        self.assertEqual({each.name: each.read_bytes() for each in way_back.iterdir()}, files)
        self.standby.data.rename(self.folder / "recovered")
        (self.folder / "recovered" / way_back.name).rename(self.standby.data)
        for member in (*self.voters, self.standby):
            member.start()
        self.assertEqual(self.standby.call("INCR", "x"), 2)

    def test_old_hosts_that_boot_grant_no_lock_even_without_the_flag(self):
        for member in self.voters:
            member.kill()
        self.standby.stop()
        self.run_program("recover", "--yes", "--data", self.standby.data)
        self.assertEqual(self.standby.start().call("SET", "lock", "new", "NX"), "OK")
        for member in self.voters:
            member.start()
        for member in self.voters:
            self.assertRegex(member.call("SET", "lock", "old", "NX"), "^-CLUSTERDOWN .*no client")
            until(lambda: member.info("replication")["role"] == "slave", "its role")
        self.assertIn("serves no client", self.admin(self.voters[0], "status"))
        self.assertEqual(self.standby.call("GET", "lock"), "new")


class Flags(VolumeTest):
    def test_bad_ones_are_refused(self):
        for flag, why in (("--standby", "cannot create a cluster"), ("--priority=1,2", "two"),
                          ("--priority=high", "--priority"), ("--priority=a:1=", "--priority")):
            self.expect_refusal(self.member(flag), why)


@mark(tier=THOROUGH)
class OneFarMember(WiredTest):
    def stop_the_leader_20_times(self, *flags):
        cluster = self.wired_cluster(*flags, round_trip=0.06)
        self.wire.colocate(self.wire.hosts[:2])
        until(lambda: cluster[0].call("RAFT", "TRANSFER", 1) == 1, "a near leader")
        for member, peer in (cluster[0], 2), (cluster[1], 1):
            name = f'raftlab_member_round_trip_seconds{{member="{peer}"}}'
            with member.host.inside():
                until(lambda: metrics(member).get(name, 1) < 0.01, "a short round trip")
        for _ in range(20):
            old = cluster.leader()
            old.stop()
            self.assertIsNot(cluster.leader(), cluster[2])
            old.start()
            self.settle(cluster)
            yield cluster

    def test_clean_stops_keep_the_lead_near(self):
        self.assertEqual(len(list(self.stop_the_leader_20_times())), 20)

    def test_the_preferred_member_leads_again_and_no_command_fails(self):
        def has_returned():
            self.assertEqual([each.call("SET", "x", 1) for each in cluster], 3 * ["OK"])
            return cluster[0].info()["raft_role"] == "leader"

        for cluster in self.stop_the_leader_20_times("--priority", "db1:8001=1"):
            until(has_returned, "the lead of the preferred member")
