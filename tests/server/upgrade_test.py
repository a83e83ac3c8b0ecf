"""Upgrades clusters of recent real releases, which it builds from git's history."""

from server.support.operating import Upgrader
from server.support.release import server_of
from server.support.rescue import RescueTest, files_of, logged, run
from server.support.servers import PATIENT, PROGRAM
from server.support.upgrade import Upgrade
from server.support.volumes import VolumeTest
from support.marks import SLOW, THOROUGH, mark
from support.process import until

# The first run builds a release, on all processors.
MARK = mark(tier=SLOW, sanitizers=False, computes=True, timeout=1800)


class RecentUpgrade(Upgrade):
    def test_a_mixed_cluster_fails_over_from_either_release(self):
        self.old_version = self.release_version
        cluster = self.old_cluster()
        count = 0
        for upgraded in cluster[:2]:
            upgraded.stop()
            self.start(upgraded, PROGRAM)
            for victim in (upgraded, cluster[2]):
                number = int(victim.info()["raft_id"])
                until(lambda: victim.call("RAFT", "TRANSFER", number) == number, "a transfer")
                victim.kill()
                for survivor in cluster.running():
                    count += 1
                    self.assertEqual(survivor.call("INCR", "n"), count)
                self.assertEqual(self.start(victim, victim.command[0]).call("GET", "n"), str(count))

    def test_only_a_version_that_the_release_lacks_closes_the_way_back(self):
        cluster = self.old_cluster()
        last = cluster[2]
        for member in cluster:
            member.stop()
            self.start(member, PROGRAM)
        self.await_version(cluster, self.new_version)
        self.assertEqual(last.call("SET", "x", 1), "OK")
        last.stop()
        if self.new_version == self.release_version:
            self.assertEqual(cluster[0].call("INCR", "x"), 2)
            self.assertEqual(self.start(last, self.old).call("INCR", "x"), 3)
        else:
            before = files_of(last.data)
            self.expect(run(*last.command[1:], executable=self.old), 2, self.refusal())
            self.assertEqual(files_of(last.data), before)


class FromTheLatestRelease(RecentUpgrade, RescueTest):
    RELEASE = "0.16.0"

    def test_the_way_back_is_open_under_the_highest_version_of_the_release(self):
        self.old_version = self.release_version
        self.check_way_back()

    def test_a_standby_waits_with_the_reason_until_the_upgrade_is_final(self):
        first, *others = self.old_cluster()
        standby = self.member("--standby", "--join", first.peer, *PATIENT).start()
        logged(standby, f"{first.peer} runs a release without standbys")
        first.stop()
        self.start(first, PROGRAM, *self.hold)
        logged(first, "a standby would prevent its rollback")
        first.stop()
        self.start(first, PROGRAM)
        logged(first, f"{others[0].peer} runs a release without standbys")
        for member in others:
            member.stop()
            self.start(member, PROGRAM)
        self.assertEqual(standby.call("SET", "x", 1), "OK")
        self.assertIn("Standby 4", standby.call("RAFT", "STATUS"))


class OldSite(VolumeTest):
    """Members of 0.16.0 do not tell whether they have a quorum."""

    def test_a_majority_outlives_a_drill_and_a_minority_retires_for_a_restore(self):
        first, second, third = cluster = self.machines(3, *PATIENT)
        self.intend(cluster)
        for member in cluster:
            member.command[0] = server_of("0.16.0")
        self.start_all(cluster)
        self.assertEqual(first.call("INCR", "n"), 1)
        self.run_program("admin", "--server", f"127.0.0.1:{first.port}", "backup", "backup")
        first.stop()
        self.run_program("recover", "--yes", "--retire-old-cluster", "--data", first.data)
        first.command[0] = PROGRAM
        self.assertRegex(first.start().call("INCR", "n"), "For a drill")
        self.assertEqual(second.call("INCR", "n"), 2)

        third.kill()
        self.wipe(first)
        self.run_program("restore", "--retire-old-cluster", "--data", first.data, "backup")
        self.assertEqual(first.start().call("GET", "n"), "1")
        self.expect_end(second, "has retired")


class Manual(Upgrader):
    def test_an_operator_upgrades_goes_back_and_upgrades_for_good(self):
        self.deploy(server_of("0.16.0"))
        self.install_pinned()
        self.roll_back_and_finalize()


@mark(tier=THOROUGH)
class FromVersion4(FromTheLatestRelease):
    RELEASE = "0.15.0"


@mark(tier=THOROUGH)
class FromVersion3(FromTheLatestRelease):
    RELEASE = "0.14.0"


@mark(tier=THOROUGH)
class FromVersion2(RecentUpgrade, RescueTest):
    RELEASE = "0.13.0"
