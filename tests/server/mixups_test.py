"""Ordinary steps of an operator that must not give two histories, or merge two clusters."""

import shutil
import subprocess

from server.support.rescue import run
from server.support.servers import PATIENT, Cluster
from server.support.volumes import VolumeTest, log_of
from support.marks import mark
from support.process import until

MARK = mark(sanitizers=False)
IMPATIENT = ("--timeout", "3s")


class Restores(VolumeTest):
    def test_a_copy_that_is_ahead_of_the_restored_majority_stops_and_keeps_its_data(self):
        *earlier, ahead = members = self.machines(3, *PATIENT)
        self.intend(members)
        self.start_all(members)
        for member in members:
            for _ in range(60):
                member.call("INCR", "n")
            member.stop()
            shutil.copytree(member.data, f"{member.data}.old")
            member.start()
        for member in members:
            member.stop()
            self.roll_back(member)
        for member in earlier:
            member.start()
        self.assertEqual(earlier[0].call("SET", "lock", 1, "NX"), "OK")

        self.expect_refusal(ahead, "is ahead of the cluster")
        self.assertIn("raftlab recover", log_of(ahead))
        until(lambda: any("ahead of the cluster" in each.info()["raft_problem"]
                          for each in earlier), "an alarm")
        self.assertEqual(earlier[1].call("SET", "lock", 2, "NX"), None)
        self.assertEqual(earlier[1].call("GET", "n"), "120")

        for member in earlier:
            self.wipe(member)
        self.run_program("recover", "--yes", "--data", ahead.data).check_returncode()
        self.start_all(members)
        self.assertEqual([each.call("GET", "n") for each in members], ["180"] * 3)


class TwoClusters(VolumeTest):
    def test_a_new_cluster_at_the_address_of_a_member_that_is_down_stays_apart(self):
        production = self.machines(3, *PATIENT)
        self.intend(production)
        self.start_all(production)
        down = production.followers()[0]
        self.assertEqual(down.call("SET", "kept", 1), "OK")
        down.stop()

        peers = [down.peer, self.address(), self.address()]
        new = Cluster(self.member("--bootstrap", ",".join(peers), *PATIENT, peer=peer, alone=False)
                      for peer in peers)
        new[0].start()
        until(lambda: "has not found that cluster" in log_of(new[0]), "a dial of production")
        for member in new[1:]:
            member.start()
        self.await_voters(new)
        self.assertEqual([new[0].call("GET", "kept"), new[0].call("FLUSHALL")], [None, "OK"])
        new[0].stop()
        self.assertEqual(down.start().call("GET", "kept"), "1")

    def test_under_tls_a_clone_needs_the_password_and_a_present_member_does_not(self):
        subprocess.run(["openssl", "req", "-x509", "-newkey", "ed25519", "-noenc", "-subj", "/CN=t",
                        "-days", "99", "-addext", "subjectAltName=IP:127.0.0.1", "-keyout", "key",
                        "-out", "crt"], check=True, capture_output=True, cwd=self.folder)
        tls = ("--peer-certificate", "crt", "--peer-key", "key", "--peer-ca", "crt")
        members = self.cluster(*tls, *PATIENT, password="production")
        self.assertEqual([each.call("INCR", "n") for each in members], [1, 2, 3])
        original = members.followers()[0]
        original.stop()
        (self.folder / "staging").write_text("staging\n", "utf-8")
        clone = self.member(*tls, "--password-file", "staging", *IMPATIENT)
        clone.password = "staging"
        shutil.copytree(original.data, clone.data)
        clone.start()
        until(lambda: "password. Give all members the same one" in log_of(clone), "a refusal")
        self.assertRegex(clone.call("FLUSHALL"), "^-CLUSTERDOWN")

        shutil.copy(self.folder / "staging", self.folder / "own")
        original.command[original.command.index("--password-file") + 1] = "own"
        original.password = "staging"
        self.assertEqual(original.start().call("INCR", "n"), 4)

    def test_two_lone_members_that_list_each_other_admit_nobody(self):
        first, second, third = members = self.machines(3, *IMPATIENT)
        for member in (first, second):
            self.intend([member])
            member.start()
            until(lambda: member.call("SET", "port", member.port) == "OK", "a write")
            member.stop()
        self.intend(members)
        for group in ((first, second), (third,)):
            for member in group:
                member.start()
            for member in group:
                until(lambda: "another cluster" in member.info()["raft_problem"], "an alarm")
        for member in (third, first, second):  # the first call takes as long as an admission would
            self.assertRegex(member.call("SET", "lock", 1, "NX"), "^-CLUSTERDOWN")

        self.wipe(second)
        second.start()
        self.await_voters(members)
        until(lambda: third.call("GET", "port") == str(first.port), "the data that was kept")

    def test_a_lost_site_that_returns_is_retired(self):
        survivor, *lost = cluster = self.cluster(*PATIENT)
        self.assertEqual([each.call("INCR", "n") for each in cluster], [1, 2, 3])
        for member in cluster:
            member.kill()
        done = run("recover", "--yes", "--retire-old-cluster", "--data", survivor.data)
        self.assertEqual(done.returncode, 0, done.stderr)
        survivor.start()
        for member in lost:
            self.expect_refusal(member, "has retired")
        self.assertEqual(survivor.call("SET", "lock", "1", "NX"), "OK")

    def test_a_drill_on_a_stopped_member_leaves_its_cluster_running(self):
        copy, *others = cluster = self.cluster(*PATIENT)
        self.assertEqual([each.call("INCR", "n") for each in cluster], [1, 2, 3])
        copy.stop()
        done = run("recover", "--yes", "--retire-old-cluster", "--data", copy.data)
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertRegex(copy.start().call("SET", "lock", 1, "NX"), "^-CLUSTERDOWN .*For a drill")
        self.assertEqual([each.call("INCR", "n") for each in others], [4, 5])

    def test_a_lost_site_is_retired_by_the_second_password_of_a_rotation(self):
        survivor, *lost = cluster = self.cluster(*PATIENT)
        self.assertEqual([each.call("INCR", "n") for each in cluster], [1, 2, 3])
        for member, lines in zip(cluster, ("b\nc\n", "a\nb\n", "c\n")):
            member.kill()
            file = self.folder / f"password-{member.port}"
            file.write_text(lines, "utf-8")
            member.command += ["--password-file", file]
        run("recover", "--yes", "--retire-old-cluster", "--data", survivor.data)
        survivor.start()
        for member in lost:
            self.expect_refusal(member, "has retired")
