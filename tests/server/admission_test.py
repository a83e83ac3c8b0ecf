"""With an admin password, only that admits a member: in a new cluster, and after each change."""

import subprocess

from server.support.load import FLAGS, Load, data_of
from server.support.release import old_server
from server.support.rescue import RescueTest, logged
from server.support.servers import PATIENT, PROGRAM, Cluster, needs
from support.marks import SLOW, mark
from support.process import until

# The first run builds a release.
MARK = mark(tier=SLOW, sanitizers=False, timeout=1800)
CLIENT = ("--password-file", "password")
ADMIN = ("--admin-password-file", "admin-password")
BOTH = CLIENT + ADMIN
PINNED = ("--max-version", 6)


class Admission(RescueTest):
    def setUp(self):
        super().setUp()
        self.write("password", "client")
        self.write("admin-password", "admin")

    def write(self, name, *lines):
        (self.folder / "next").write_text("".join(f"{each}\n" for each in lines), "utf-8")
        (self.folder / "next").replace(self.folder / name)

    @staticmethod
    def start(member, *flags, program=PROGRAM):
        member.command[0] = str(program)
        member.password = "client" if "--password-file" in flags else None
        return member.start(*flags, *FLAGS, *PATIENT)

    def founders(self, *flags, program=PROGRAM, size=3):
        peers = sorted(self.address() for _ in range(size))
        cluster = Cluster(self.start(self.member("--bootstrap", ",".join(peers), peer=peer,
                                                 alone=False), *flags, program=program)
                          for peer in peers)
        until(lambda: cluster[0].call("SET", "text", "abc") == "OK", "a cluster")
        return cluster

    def joiner(self, cluster, *flags, program=PROGRAM):
        peers = ",".join(each.peer for each in cluster)
        return self.start(self.member("--join", peers), *flags, program=program)

    def expect_admitted(self, cluster, *flags):
        cluster.append(self.joiner(cluster, *flags))
        self.assertEqual(cluster[-1].call("GET", "text"), "abc")

    def expect_refused(self, cluster, *flags, program=PROGRAM):
        joiner = self.joiner(cluster, *flags, program=program)
        until(lambda: "password" in joiner.run.log.read_text("utf-8")
              or joiner.peer in cluster[0].call("RAFT", "STATUS"), "a verdict")
        self.assertNotIn(joiner.peer, cluster[0].call("RAFT", "STATUS"))
        joiner.stop()

    def load(self, cluster):
        load = Load(cluster)
        load.thread.start()
        self.addCleanup(load.ends.set)
        load.goes_on()
        return load

    def roll(self, members, load, *flags, program=PROGRAM):
        for member in members:
            member.stop()
            self.assertEqual(self.start(member, *flags, program=program).call("GET", "text"), "abc")
            load.goes_on()

    def check_data(self, cluster, load):
        load.stop()
        for data in map(data_of, cluster):
            self.assertEqual([key for key, values in load.allowed.items()
                              if data.get(key) not in values], [])

    def test_the_client_password_admits_nobody(self):
        cluster = self.founders(*BOTH)
        self.expect_refused(cluster, *CLIENT)
        self.expect_refused(cluster, *CLIENT, program=old_server())
        self.expect_refused(cluster, "--admin-password-file", "password")
        self.expect_admitted(cluster, *BOTH)

    def test_an_admin_password_alone_is_proved_too(self):
        cluster = self.founders(*ADMIN, size=1)
        self.expect_refused(cluster)
        self.expect_admitted(cluster, *ADMIN)

    def test_a_certificate_does_not_replace_it(self):
        subprocess.run([needs("openssl", "openssl"), "req", "-x509", "-newkey", "ed25519", "-noenc",
                        "-subj", "/CN=member", "-addext", "subjectAltName=IP:127.0.0.1", "-keyout",
                        "key", "-out", "crt"], check=True, capture_output=True, cwd=self.folder)
        tls = ("--peer-certificate", "crt", "--peer-key", "key", "--peer-ca", "crt")
        cluster = self.founders(*BOTH, *tls, size=1)
        self.expect_refused(cluster, *tls)
        self.expect_admitted(cluster, *BOTH, *tls)

    def change_under_load(self, *flags, program):
        """A new member joins before any other has changed, as when a rollout meets a lost disk."""
        cluster = self.founders(*flags, program=program)
        load = self.load(cluster)
        self.expect_admitted(cluster, *BOTH)
        self.roll(cluster[:3], load, *BOTH)
        self.expect_refused(cluster, *CLIENT)
        self.expect_admitted(cluster, *BOTH)
        self.check_data(cluster, load)

    def test_an_upgrade_with_both_passwords(self):
        self.change_under_load(*BOTH, program=old_server())

    def test_an_upgrade_that_adds_it_as_the_chart_does(self):
        self.change_under_load(*CLIENT, program=old_server())

    def test_a_running_cluster_gets_it(self):
        self.change_under_load(*CLIENT, program=PROGRAM)

    def test_a_pinned_upgrade_needs_it_too_and_can_be_rolled_back(self):
        cluster = self.founders(*CLIENT, program=old_server())
        load = self.load(cluster)
        self.roll(cluster, load, *BOTH, *PINNED)
        self.expect_refused(cluster, *CLIENT)
        self.roll(cluster, load, *CLIENT, program=old_server())
        self.check_data(cluster, load)

    def rotate(self, cluster, name, *lines):
        def reloads():
            return [each.run.log.read_text("utf-8").count("has reloaded") for each in cluster]
        wanted = [count + 1 for count in reloads()]
        self.write(name, *lines)
        until(lambda: reloads() == wanted, "the reloads")

    def test_both_passwords_rotate_under_load(self):
        cluster = self.founders(*BOTH)
        load = self.load(cluster)
        self.write("former", "admin")
        self.rotate(cluster, "admin-password", "admin", "new admin")
        self.rotate(cluster, "admin-password", "new admin")
        self.rotate(cluster, "password", "new client", "client")
        self.roll(cluster[:1], load, *BOTH)
        self.expect_refused(cluster, *CLIENT)
        self.expect_refused(cluster, *CLIENT, "--admin-password-file", "former")
        self.expect_admitted(cluster, *BOTH)
        self.check_data(cluster, load)

    def test_a_refused_member_learns_the_remedy(self):
        logged(self.joiner(self.founders(*BOTH, size=1), *CLIENT), "the same admin password")
