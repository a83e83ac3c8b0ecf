"""Second clusters, wiped folders, spares that vanish, and joiners without the password."""
import json
import shutil
import subprocess

from server.support.http import WatchedTest, get
from server.support.rescue import RescueTest, logged
from server.support.servers import PATIENT
from support.process import PATIENCE, until


def members_at(member):
    return json.loads(member.call("RAFT", "STATUS", "JSON"))["members"]


class Members(WatchedTest, RescueTest):
    def test_members_that_were_started_alone_grant_no_lock(self):
        members = [self.member(*PATIENT).start() for _ in range(3)]
        for member in members:
            self.assertEqual(member.call("SET", "x", member.port), "OK")
        for member in members:
            member.stop()
            place = member.command.index("--cluster") + 1
            member.command[place] = ",".join(each.peer for each in members)
            member.start()
            self.assertRegex(member.call("SET", "lock", 1, "NX"), "^-CLUSTERDOWN .*another cluster")
        for member in members:
            self.assertRegex(member.call("GET", "x"), "^-CLUSTERDOWN .*always been alone")
            self.assertEqual(get(member, "/readyz")[0], 503)
            self.shows(member, {"raftlab_problem": 1})
            self.assertIsInstance(member.call("RAFT", "BACKUP"), int)

    def test_a_wiped_founder_stops_and_its_folder_starts_no_more(self):
        founder = self.member(*PATIENT).start()
        others = [self.joined(founder) for _ in range(2)]
        self.assertEqual(others[0].call("SET", "x", 1), "OK")
        founder.kill()
        shutil.rmtree(founder.data)
        for code in (1, 2):
            done = subprocess.run(founder.command, capture_output=True, text=True,
                                  timeout=PATIENCE, check=False)
            self.expect(done, code, "its cluster a second time", "Replace a member")
        self.assertEqual(others[1].call("GET", "x"), "1")

    def test_spares_that_vanish_leave_a_cluster_that_serves(self):
        cluster = self.cluster(*PATIENT)
        first = cluster[0]
        for number in range(3):
            spare = self.member("--join", first.peer, *PATIENT).start()
            self.assertEqual(spare.call("SET", "x", number), "OK")
            if number == 0:
                self.assertEqual(first.call("RAFT", "ADD", spare.peer), 4)
            spare.kill()

        wiped = self.member("--join", first.peer, *PATIENT, peer=spare.peer).start()
        logged(wiped, "remove member 6 at another member")
        wiped.kill()
        cluster[1].kill()
        self.assertEqual(cluster[1].start().call("INCR", "x"), 3)
        for number in (6, 4, 5):
            until(lambda: first.call("RAFT", "REMOVE", number) == "OK", "a removal")
        self.assertEqual(len(members_at(first)), 3)

    def test_a_joiner_must_prove_the_password(self):
        member = self.single(*PATIENT, password="right")
        wrong = self.folder / "wrong"
        wrong.write_text("wrong\n", "utf-8")
        wrong.chmod(0o600)
        logged(self.member("--join", member.peer).start(), "it asks for a password")
        logged(self.member("--join", member.peer, "--password-file", wrong).start(),
               "it refuses this member's password")
        self.assertEqual(len(members_at(member)), 1)
        new = self.member("--join", member.peer, "--password-file", self.folder / "password")
        self.assertEqual(member.call("RAFT", "ADD", new.start().peer), 2)
