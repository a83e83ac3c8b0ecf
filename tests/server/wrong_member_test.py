"""A member whose state is wrong, since a value has changed in its snapshot."""
import json
import shutil

from server.support.files import change_snapshot
from server.support.http import WatchedTest, get, metrics
from server.support.rescue import RescueTest, inspected, run
from server.support.servers import PATIENT
from support.process import until

QUICK = ("--election-timeout", "150ms")  # members compare their digests after ten of these


def status_of(member):
    return json.loads(member.call("RAFT", "STATUS", "JSON"))


def marked_at(member):
    return [each["id"] for each in status_of(member)["members"] if each["diverged"]]


class WrongMember(WatchedTest, RescueTest):
    def check_refuses(self, wrong):
        for command in (("GET", "owner"), ("SET", "owner", "nobody"), ("RAFT", "BACKUP"),
                        ("EVAL", "return redis.call('GET', 'owner')", 0)):
            self.assertRegex(wrong.call(*command), "^-(CLUSTERDOWN|ERR) .*differs.*remove it")
        code, reason = get(wrong, "/readyz")
        self.assertEqual(code, 503)
        self.assertRegex(reason, "differs.*docs/server/operating.md.*Replace a member")
        self.assertEqual(get(wrong, "/livez")[0], 200)

    def check_serves(self, member):
        until(lambda: get(member, "/readyz")[0] == 200, "a ready member")
        self.assertEqual(member.call("GET", "owner"), "alice")

    def test_it_stops_serving_and_the_others_name_it_until_it_is_replaced(self):
        # Under version 2, a snapshot has no digest that would show the change at the start.
        cluster = wrong, second, third = self.cluster(*PATIENT, "--max-version", 2)
        self.assertEqual(wrong.call("SET", "owner", "alice"), "OK")
        self.assertIsInstance(wrong.call("RAFT", "SNAPSHOT"), int)
        # Each member has all entries of that snapshot, so none will fetch it.
        self.assertEqual([member.call("INCR", "count") for member in cluster], [1, 2, 3])
        for member in cluster:
            member.kill()
        change_snapshot(wrong.data, lambda state: state.replace(b"alice", b"mabel"))
        self.assertEqual(inspected(wrong.data)[1]["verdict"], "whole")

        # Neither of two digests has a majority. So both members report it, and serve on.
        wrong.start(*QUICK)
        second.start(*QUICK)
        until(lambda: second.call("RAFT", "TRANSFER", 1) == 1, "the wrong member to lead")
        self.assertEqual(second.call("INCR", "count"), 4)
        for member in (wrong, second):
            self.shows(member, {"raftlab_problem": 1})
            until(lambda: "differ" in member.info()["raft_problem"], "the difference")
            self.assertEqual(marked_at(member), [])
            self.expect(run("admin", "--server", f"127.0.0.1:{member.port}", "status"), 1, "differ")
        self.assertEqual(wrong.call("GET", "owner"), "mabel")

        third.start(*QUICK)
        until(lambda: second.call("INCR", "count") and marked_at(wrong) == [1], "the verdict")
        until(lambda: cluster.leader() is not wrong, "another leader")
        self.check_refuses(wrong)
        for member in (second, third):
            until(lambda: marked_at(member) == [1], "the mark")
            self.assertRegex(member.call("RAFT", "TRANSFER", 1), "^-ERR ")
            self.assertRegex(member.info()["raft_problem"], "[Mm]ember 1 ")
            self.assertIn("diverged=1", member.info()["raft_member1"])
            self.assertRegex(member.call("RAFT", "STATUS"), rf"\n1 +{wrong.peer} +wrong ")
            self.assertEqual([metrics(member)[f'raftlab_member_diverged{{member="{number}"}}']
                              for number in (1, 2, 3)], [1, 0, 0])
            self.check_serves(member)

        wrong.kill()
        self.check_refuses(wrong.start(*QUICK))
        wrong.stop()
        self.assertIsInstance(inspected(wrong.data)[1]["divergedAt"], int)
        self.expect(run("inspect", wrong.data), 0, "This member has diverged")
        self.expect(run("recover", "--data", wrong.data), 2, "This member has diverged")

        self.assertEqual(second.call("RAFT", "REMOVE", 1), "OK")
        shutil.rmtree(wrong.data)
        new = self.joined(second, peer=wrong.peer)
        for member in (second, third, new):
            self.check_serves(member)
            self.shows(member, {"raftlab_problem": 0})
            self.assertEqual(marked_at(member), [])
