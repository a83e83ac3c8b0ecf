"""Cloned, stale and empty volumes, and one configuration for a cluster's whole life."""

import concurrent.futures
import contextlib
import itertools
import json
import shutil
import threading
import time

from server.support.http import get, metrics
from server.support.servers import PATIENT, paused
from server.support.volumes import VolumeTest, log_of
from support.marks import mark
from support.process import PATIENCE, until

MARK = mark(sanitizers=False)


class Copies(VolumeTest):
    def test_clones_are_refused_and_a_recovered_one_is_a_cluster_of_its_own(self):
        members = self.cluster(*PATIENT, password="production")
        self.assertEqual([each.call("INCR", "n") for each in members], [1, 2, 3])
        (self.folder / "staging").write_text("staging\n", "utf-8")
        for original in members:
            clone = self.member("--password-file", "staging", *PATIENT)
            self.copy(original, clone.data)
            self.expect_refusal(clone, "another process is running as member")
            self.assertRegex("".join(map(log_of, members)), f"{clone.peer}.*another process")
        self.assertEqual(self.run_program("recover", "--yes", "--data", clone.data).returncode, 0)
        clone.password = "staging"
        self.assertEqual([clone.start().call("GET", "n"), clone.call("FLUSHALL")], ["3", "OK"])
        self.assertEqual([each.call("GET", "n") for each in members], ["3"] * 3)

    def test_clones_of_all_members_stop_and_the_originals_serve(self):
        members = self.cluster(*PATIENT, password="production")
        self.assertEqual([each.call("INCR", "n") for each in members], [1, 2, 3])
        (self.folder / "staging").write_text("staging\n", "utf-8")
        clones = [self.member("--password-file", "staging", *PATIENT) for _ in members]
        for original, clone in zip(members, clones):
            self.copy(original, clone.data)
        for clone in clones:
            clone.launch()
        for clone in clones:
            self.expect_end(clone, "another process is running as member")
        self.assertEqual([each.call("INCR", "n") for each in members], [4, 5, 6])

    def test_a_clone_with_another_password_cannot_use_the_address_of_a_stopped_member(self):
        members = self.cluster(*PATIENT, password="production")
        self.assertEqual([each.call("INCR", "n") for each in members], [1, 2, 3])
        original = members.followers()[0]
        original.stop()
        clone = self.member("--peer-listen", self.address(), "--timeout", "2s", peer=original.peer)
        shutil.copytree(original.data, clone.data)
        self.assertRegex(clone.start().call("FLUSHALL"), "^-CLUSTERDOWN")
        self.assertEqual(original.start().call("GET", "n"), "3")

    def test_a_clone_with_a_password_does_not_join_a_cluster_without_one(self):
        members = self.cluster(*PATIENT)
        self.assertEqual([each.call("INCR", "n") for each in members], [1, 2, 3])
        original = members.followers()[0]
        original.stop()
        (self.folder / "staging").write_text("staging\n", "utf-8")
        clone = self.member("--password-file", "staging", "--timeout", "3s")
        clone.password = "staging"
        shutil.copytree(original.data, clone.data)
        for _ in range(2):
            self.assertRegex(clone.start().call("FLUSHALL"), "^-CLUSTERDOWN")
            self.assertIn("has not proved this member's password", log_of(clone))
            clone.kill()
        self.assertEqual(original.start().call("GET", "n"), "3")

    def test_a_copy_from_when_its_member_was_alone_stops_after_a_restart_of_all(self):
        first, *others = members = self.machines(3, *PATIENT)
        self.intend([first])
        self.assertEqual(first.start().call("SET", "n", 1), "OK")
        self.copy(first, self.folder / "old")
        self.intend(members)
        for member in others:
            member.start()
        self.await_voters(members)
        self.assertEqual([each.call("INCR", "n") for each in others], [2, 3])
        for member in members:
            member.kill()
        shutil.rmtree(first.data)
        shutil.copytree(self.folder / "old", first.data)
        self.assertEqual(first.start().call("INCR", "n"), 2)  # nobody can tell yet
        first.run.asked_to_end = True
        for member in others:
            member.start()
        self.assertEqual(first.run.child.wait(PATIENCE), 2)
        self.assertIn("stale copy", log_of(first))
        self.assertEqual(others[0].call("GET", "n"), "3")

    def test_a_stale_copy_stops_and_all_copies_together_start(self):
        members = self.cluster(*PATIENT)
        self.assertEqual([each.call("INCR", "n") for each in members], [1, 2, 3])
        with paused(*members):  # so all copies are of one instant
            for member in members:
                shutil.copytree(member.data, f"{member.data}.old")

        stale = members.followers()[0]
        for _ in range(50):
            stale.call("INCR", "n")
        stale.stop()
        self.roll_back(stale)
        self.expect_refusal(stale, "Replace a member")
        until(lambda: any(self.run_program("admin", "--server", f"127.0.0.1:{each.port}", "status")
                          .returncode == 1 and "stale copy" in each.info()["raft_problem"]
                          for each in members.running()), "an alarm")
        self.assertEqual(json.loads(self.run_program("inspect", "--json", stale.data).stdout)
                         ["verdict"], "stale")
        for member in members.running():
            member.kill()
        self.expect_refusal(stale, "stale copy")
        for member in members:
            self.roll_back(member)
        self.start_all(members)
        self.assertEqual([each.call("GET", "n") for each in members], ["3"] * 3)

    def test_a_stale_copy_does_not_vote_while_the_leader_is_down(self):
        members = self.cluster(*PATIENT)
        leader, (stale, witness) = members.leader(), members.followers()
        self.assertEqual(stale.call("INCR", "n"), 1)
        self.copy(stale, f"{stale.data}.old")
        self.assertEqual(stale.call("INCR", "n"), 2)
        time.sleep(2)  # nothing shows when the witness learns what the others have stored
        with paused(witness):
            self.assertEqual(leader.call("INCR", "n"), 3)
            stale.kill()
            leader.kill()
        term = witness.info()["raft_term"]
        self.roll_back(stale)
        self.expect_refusal(stale, "stale copy")
        self.assertEqual(witness.info()["raft_term"], term)  # not even a pre-vote
        self.assertEqual(leader.start().call("GET", "n"), "3")


class EmptyMembers(VolumeTest):
    def test_a_majority_of_founders_does_not_grant_the_lock_of_a_listed_member(self):
        real = self.single(*PATIENT)
        self.assertEqual(real.call("SET", "lock", 1, "NX"), "OK")
        peers = [self.address(), self.address()]
        flags = ("--cluster", ",".join([real.peer, *peers]), "--timeout", "2s")
        empty = [self.start_watched(self.member(*flags, peer=peer)) for peer in peers]
        self.assertRegex(empty[0].call("SET", "lock", 2, "NX"), "^-CLUSTERDOWN .*another cluster")
        self.assertEqual([get(each, "/readyz")[0] for each in empty], [503, 503])
        self.assertEqual(real.call("GET", "lock"), "1")

    def test_two_lost_volumes_wait_until_the_survivor_is_recovered(self):
        first, second, survivor = members = self.machines(3, *PATIENT)
        self.intend(members)
        self.start_all(members)
        self.assertEqual(survivor.call("SET", "lock", 1), "OK")
        survivor.stop()
        for member in (first, second):
            self.wipe(member)
        for member in (first, second):
            self.start_watched(member)
        until(lambda: f"{survivor.peer} does not answer" in first.info()["raft_problem"], "a wait")
        survivor.start()
        until(lambda: "raftlab recover" in first.info()["raft_problem"], "the remedy")
        self.assertEqual([get(each, "/readyz")[0] for each in (first, second)], [503, 503])
        survivor.stop()
        self.run_program("recover", "--yes", "--data", survivor.data).check_returncode()
        survivor.start()
        self.await_voters(members)
        self.assertEqual(first.call("GET", "lock"), "1")

    def test_a_removed_member_returns_with_a_new_volume_and_the_list_may_shrink(self):
        *others, last = members = self.machines(3, *PATIENT)

        def remove_last():
            last.run.asked_to_end = True
            self.assertEqual(others[0].call("RAFT", "REMOVE", last.info()["raft_id"]), "OK")
            self.assertEqual(last.run.child.wait(PATIENCE), 0)
            shutil.rmtree(last.data)

        self.intend(members)
        self.start_all(members)
        self.assertEqual(last.call("INCR", "n"), 1)
        remove_last()
        self.assertEqual(self.start_watched(last).call("INCR", "n"), 2)
        self.await_voters(members)
        self.assertEqual(metrics(last)["raftlab_member_replacements_total"], 1)
        remove_last()
        self.intend(others)
        for member in others:
            member.stop()
        self.start_all(others)
        self.assertEqual(others[1].call("INCR", "n"), 3)

    def test_a_restore_happens_once(self):
        source = self.single(*PATIENT)
        for name in ("one", "two"):
            source.call("INCR", "n")
            self.run_program("admin", "--server", f"127.0.0.1:{source.port}", "backup",
                             name).check_returncode()
        alone = self.member("--restore", "one", *PATIENT, alone=False).start()
        self.assertEqual(alone.call("INCR", "n"), 2)
        alone.stop()
        self.assertEqual(alone.start().call("INCR", "n"), 3)
        alone.stop()

        members = self.machines(3, "--restore", "one", *PATIENT)
        self.intend(members)
        for member in members:
            member.start()
        self.assertEqual(members[1].call("INCR", "n"), 2)
        self.await_voters(members)
        self.wipe(members[0])
        self.assertEqual(members[0].start().call("INCR", "n"), 3)
        members[0].stop()
        self.assertEqual(members[0].start().call("INCR", "n"), 4)

        shutil.copy(self.folder / "two", self.folder / "one")
        self.expect_refusal(alone, "is not empty")
        members[0].stop()
        self.assertEqual(members[0].start().call("INCR", "n"), 5)


class WholeLife(VolumeTest):
    @contextlib.contextmanager
    def writing(self, members):
        """Gives the numbers that were acknowledged as added to the set `numbers`."""
        acknowledged, done = [], threading.Event()

        def write():
            for number, member in zip(range(100_000), itertools.cycle(members)):
                if done.wait(0.005):
                    return
                with contextlib.suppress(OSError):
                    if member.call("SADD", "numbers", number) == 1:
                        acknowledged.append(str(number))

        with concurrent.futures.ThreadPoolExecutor() as pool:
            writer = pool.submit(write)
            try:
                yield acknowledged
            finally:
                done.set()
        writer.result()

    def test_only_the_list_changes_and_no_write_is_lost(self):
        members = self.machines(5)

        def settle(count):
            self.await_voters(members[:count])
            before = len(acknowledged)
            until(lambda: len(acknowledged) >= before + 10, "further writes")

        with self.writing(members) as acknowledged:
            for before, count in ((0, 1), (1, 3), (3, 5)):
                self.intend(members[:count])
                for member in members[before:count]:
                    member.start()
                settle(count)
            for member in members:
                self.wipe(member)
                member.start()
                settle(5)
            for member in members:
                member.kill()
            self.start_all(members)
            settle(5)
        for member in members:
            self.assertEqual(set(acknowledged) - set(member.call("SMEMBERS", "numbers")), set())
