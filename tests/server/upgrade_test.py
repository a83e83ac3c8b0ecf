"""Upgrades clusters of a real earlier release, and rolls them back."""
import json
import socket
import ssl
import subprocess

from server.support.load import FLAGS, Load, data_of
from server.support.operating import Upgrader
from server.support.release import old_server
from server.support.rescue import RescueTest, files_of, inspected, logged, run
from server.support.servers import PATIENT, PROGRAM, Client, Cluster, needs
from support.marks import SLOW, mark
from support.process import PATIENCE, until

# The first run builds the release, on all processors.
MARK = mark(tier=SLOW, sanitizers=False, computes=True, timeout=1800)
SNAPSHOTS = ("--snapshot-after", "16KiB")


def version_at(member):
    return int(member.info()["raft_version"])


def members_at(member):
    return json.loads(member.call("RAFT", "STATUS", "JSON"))["members"]


class UpgradeTest(RescueTest):
    """`old` is the release's program. `old_version` and `new_version` are the programs' highest."""

    flags = FLAGS  # of each member of a cluster
    password = None

    @classmethod
    def setUpClass(cls):
        cls.old = old_server()

    def setUp(self):
        super().setUp()
        self.old_version, self.new_version = map(self.known_version, (self.old, PROGRAM))

    def known_version(self, program):
        member = self.start(self.member(), program)
        version = int(member.info()["raft_known_version"])
        member.stop()
        return version

    @staticmethod
    def start(member, program, *flags):
        member.command[0] = str(program)
        return member.start(*flags, *(() if "--timeout" in member.command else PATIENT))

    def await_version(self, members, version):
        until(lambda: all(version_at(each) == version for each in members), f"version {version}")

    def equipped(self, *flags, peer=None):
        member = self.member(*flags, *self.flags, peer=peer)
        member.password = self.password
        return member

    def old_cluster(self, version):
        peers = sorted(self.address() for _ in range(3))
        cluster = Cluster(self.equipped("--cluster", ",".join(peers), peer=peer) for peer in peers)
        for member in cluster:
            self.start(member, self.old, "--max-version", version)
        cluster.leader()
        self.await_version(cluster, version)
        return cluster

    def load(self, cluster):
        load = Load(cluster)
        load.thread.start()
        self.addCleanup(load.ends.set)
        load.goes_on()
        return load

    def check_data(self, members, load):
        data, *others = map(data_of, members)
        for other in others:
            self.assertEqual(other, data)
        self.assertEqual({key: data.get(key) for key in load.allowed.keys() | data.keys()
                          if data.get(key) not in load.allowed.get(key, ())}, {})
        for each in self.processes:
            self.assertNotRegex(each.log.read_text("utf-8"), "differs|[Ss]kips")


class ThereAndBack(UpgradeTest):
    """A rolling upgrade with the version pinned, and then a rollback, both under load."""

    def join(self, cluster, program):
        """A new member runs this program, and gets a snapshot from members of the other one."""
        for member in cluster:
            self.assertIsInstance(member.call("RAFT", "SNAPSHOT"), int)
        joiner = self.equipped("--join", cluster[0].peer)
        self.start(joiner, program, "--max-version", self.old_version)
        self.assertEqual(cluster[0].call("RAFT", "ADD", joiner.peer), len(cluster) + 1)
        logged(joiner, "Loaded")
        cluster.append(joiner)

    def roll(self, members, program, load):
        """Every other member is killed, so that the program also replays the other's log."""
        for place, member in enumerate(members):
            (member.stop if place % 2 else member.kill)()
            found = inspected(member.data)[1]
            self.assertEqual((found["version"], bool(found["snapshot"])), (self.old_version, True))
            self.start(member, program, "--max-version", self.old_version, *SNAPSHOTS)
            self.assertEqual(member.call("GET", "text"), "abc")
            load.goes_on()

    def go_there_and_back(self):
        cluster = self.old_cluster(self.old_version)
        load = self.load(cluster)
        self.join(cluster, PROGRAM)
        self.roll(cluster[:3], PROGRAM, load)
        self.join(cluster, self.old)
        self.roll(cluster[:4], self.old, load)
        load.stop()
        self.check_data(cluster, load)
        return cluster

    def use_password(self):
        self.password = "a secret"
        (self.folder / "password").write_text(self.password + "\n", "utf-8")
        (self.folder / "password").chmod(0o600)
        self.flags += ("--password-file", "password")

    def use_tls(self):
        subprocess.run([needs("openssl", "openssl"), "req", "-x509", "-newkey", "ed25519", "-noenc",
                        "-subj", "/CN=member", "-addext", "subjectAltName=IP:127.0.0.1", "-keyout",
                        "key", "-out", "crt"], check=True, capture_output=True, cwd=self.folder)
        self.flags += ("--peer-certificate", "crt", "--peer-key", "key", "--peer-ca", "crt")

    def test_plain(self):
        self.go_there_and_back()

    def test_with_a_password(self):
        self.use_password()
        for member in self.go_there_and_back():
            with Client(member.port) as stranger:
                self.assertRegex(stranger.call("GET", "text"), "^-NOAUTH")

    def test_with_tls_between_the_members(self):
        self.use_tls()
        tls = ssl.create_default_context(cafile=self.folder / "crt")
        tls.load_cert_chain(self.folder / "crt", self.folder / "key")
        for member in self.go_there_and_back():
            host, port = member.peer.split(":")
            with (socket.create_connection((host, port), PATIENCE) as plain,
                  tls.wrap_socket(plain, server_hostname=host) as link):
                self.assertRegex(link.version(), "^TLS")

    def test_with_both(self):
        self.use_password()
        self.use_tls()
        self.go_there_and_back()


class MixedCluster(UpgradeTest):
    def test_it_fails_over_from_either_release(self):
        cluster = self.old_cluster(self.old_version)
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


class Versions(UpgradeTest):
    """If both programs know the same version, `held` is one below it, so that it can still rise."""

    def setUp(self):
        super().setUp()
        self.held = min(self.old_version, self.new_version - 1)
        self.hold = ("--max-version", self.held)

    def check_mixed(self, cluster, load, behind):
        """The version stays, and each upgraded member knows who is behind."""
        allowed = [self.held if each in behind else self.new_version for each in cluster]
        for member in (each for each in cluster if each not in behind):
            # Until it is connected, a member names the others as silent.
            until(lambda: [each["allowedVersion"] for each in members_at(member)] == allowed,
                  "the members' versions")
            self.await_version([member], self.held)
        load.goes_on()

    def test_pipelines_of_the_load_are_cut(self):
        member = self.start(self.equipped(), self.old, *self.hold)
        load = Load([member])
        before = int(member.info()["raft_commit_index"])
        load.pipeline(member.client(), "count")
        self.assertGreaterEqual(int(member.info()["raft_commit_index"]) - before, 4)

    def test_a_rise_under_load_changes_no_history(self):
        cluster = replays, has_snapshot, last = self.old_cluster(self.held)
        load = self.load(cluster)

        replays.kill()
        self.assertIsNone(inspected(replays.data)[1]["snapshot"])
        self.start(replays, PROGRAM)
        self.check_mixed(cluster, load, behind=[has_snapshot, last])

        self.assertIsInstance(has_snapshot.call("RAFT", "SNAPSHOT"), int)
        has_snapshot.stop()
        self.start(has_snapshot, PROGRAM)
        self.check_mixed(cluster, load, behind=[last])

        last.kill()
        self.start(last, PROGRAM)
        self.await_version(cluster, self.new_version)
        load.goes_on()
        load.stop()
        self.check_data(cluster, load)

        # One member loads a snapshot of the new version, and the others replay across the rise.
        self.assertIsInstance(has_snapshot.call("RAFT", "SNAPSHOT"), int)
        for member in cluster:
            member.kill()
        for member in cluster:
            self.start(member, PROGRAM)
        self.check_data(cluster, load)

    def test_leases_a_standby_and_a_new_time_leave_the_way_back_open(self):
        """All three work under each pinned version, so this takes the lowest."""
        hold = ("--max-version", 1, "--lease-reads")
        cluster = self.old_cluster(1)
        for member in cluster:
            member.stop()
            self.start(member, PROGRAM, *hold)
        standby = self.equipped("--standby", "--join", cluster[0].peer)
        cluster.append(self.start(standby, PROGRAM, *hold))
        self.assertEqual(standby.call("INCR", "n"), 1)
        self.assertEqual(cluster[0].call("RAFT", "SETTIME"), "OK")
        for count, member in enumerate(cluster, 2):
            member.kill()
            self.assertEqual(self.start(member, self.old, *hold).call("INCR", "n"), count)
        self.assertEqual([each["standby"] for each in members_at(standby)], [False] * 3 + [True])
        self.assertEqual({version_at(each) for each in cluster}, {1})

    def test_a_standby_says_why_pinned_members_of_the_release_refuse_it(self):
        cluster = self.old_cluster(4)
        standby = self.start(self.equipped("--standby", "--join", cluster[0].peer), PROGRAM)
        logged(standby, "admits no standby while member 1 has --max-version")

    def test_only_a_version_that_the_release_lacks_closes_the_way_back(self):
        member, file = self.member(), self.folder / "backup"
        backup = ("admin", "--server", f"127.0.0.1:{member.port}", "backup", file)
        self.assertEqual(self.start(member, PROGRAM, *self.hold).call("SET", "x", 1), "OK")
        self.expect(run(*backup), 0)
        self.check_opens(self.plain_member(), "--restore", file)
        member.stop()
        self.await_version([self.start(member, PROGRAM)], self.new_version)
        self.expect(run(*backup), 0)
        member.stop()
        check = self.check_opens if self.new_version == self.old_version else self.check_refuses
        check(self.plain_member(), "--restore", file)
        check(member)

    def check_opens(self, member, *flags):
        self.assertEqual(self.start(member, self.old, *flags).call("GET", "x"), "1")

    def check_refuses(self, member, *flags):
        member.data.mkdir(exist_ok=True)
        before = files_of(member.data)
        self.expect(run(*member.command[1:], *flags, executable=self.old), 2,
                    f"version {self.new_version}")
        self.assertEqual(files_of(member.data), before)


class Manual(Upgrader):
    def test_an_operator_upgrades_goes_back_and_upgrades_for_good(self):
        self.deploy()
        self.install_pinned()
        self.roll_back_and_finalize()
