"""When a member saves a snapshot, its lag at a restart, and the versions of one release."""
import json

from server.support.files import (backup_with_version, change_snapshot, with_format,
                                  with_version_8)
from server.support.http import WatchedTest, get, metrics
from server.support.rescue import RescueTest, inspected, logged, run
from server.support.servers import PATIENT, encode
from support.marks import mark
from support.process import PATIENCE, until

# This script's entry is small, and takes long to apply.
SCRIPT = "for i = 1, 1500000 do end return redis.call('INCR', 'count')"


def status_of(member):
    return json.loads(member.call("RAFT", "STATUS", "JSON"))


def admin(member, *words):
    return run("admin", "--server", f"127.0.0.1:{member.port}", *words)


def applied_at(member):
    return int(member.info()["raft_last_applied"])


class Snapshots(RescueTest):
    def test_a_small_log_of_long_scripts_gets_one(self):
        member = self.single(*PATIENT)
        client = member.client()
        until(lambda: client.call("EVAL", SCRIPT, 0) and inspected(member.data)[1]["snapshot"],
              "a snapshot")
        count = client.call("GET", "count")
        member.kill()
        self.assertEqual(member.start().call("GET", "count"), count)

    def test_a_clean_stop_leaves_one_with_the_last_command(self):
        member = self.single(*PATIENT)
        self.assertEqual(member.call("SET", "x", 1), "OK")
        member.kill()
        self.assertIsNone(inspected(member.data)[1]["snapshot"])
        written = inspected(member.data)[1]["lastEntry"]
        self.assertEqual(member.start().call("GET", "x"), "1")
        member.stop()
        found = inspected(member.data)[1]
        self.assertGreaterEqual(found["snapshot"], written)
        (segment,) = (each for each in found["files"] if each["kind"] == "segment")
        self.assertEqual((segment["firstEntry"], segment["lastEntry"]),
                         (found["snapshot"] + 1, found["lastEntry"]))
        self.assertEqual(member.start().call("GET", "x"), "1")

    def test_admin_snapshot_needs_no_majority_and_survives_a_crash(self):
        member, other = self.cluster(*PATIENT, size=2)
        self.assertEqual(member.call("SET", "x", 1), "OK")
        written = applied_at(member)
        other.kill()
        self.expect(admin(member, "snapshot"), 0, "a snapshot up to entry")
        index = json.loads(admin(member, "--json", "snapshot").stdout)["snapshot"]
        self.assertGreaterEqual(index, written)
        self.expect(admin(member, "snapshot", "now"), 2, "takes nothing more")
        member.kill()
        self.assertEqual(inspected(member.data)[1]["snapshot"], index)
        other.start()
        self.assertEqual(member.start().call("GET", "x"), "1")


@mark(sanitizers=False, computes=True)
class Lag(WatchedTest):
    def test_it_is_not_0_before_a_restarted_member_has_applied_its_log(self):
        cluster = self.cluster(*PATIENT)
        restarted = cluster.followers()[0]
        asked = next(each for each in cluster if each is not restarted)
        for count in range(1, 21):
            self.assertEqual(restarted.call("EVAL", SCRIPT, 0), count)
        written = applied_at(restarted)

        def seen():
            return status_of(asked)["members"][cluster.index(restarted)]

        def has_no_lag():
            member = seen()
            if member["lag"] == 0:
                self.assertGreaterEqual(member["applied"] or 0, written)
            return member["lag"] == 0
        restarted.kill()
        until(lambda: not seen()["answers"], "the member to be missed")
        restarted.start()
        until(has_no_lag, "the end of the replay")

    def test_it_is_unknown_without_a_leader(self):
        asked, other = self.cluster(size=2)
        other.kill()
        until(lambda: status_of(asked)["problem"], "the loss of the leader")
        self.assertIsNone(status_of(asked)["members"][1]["lag"])
        self.assertRegex(asked.call("RAFT", "STATUS"), r"\n2 .* no answer +- +unknown ")
        self.assertNotIn('raftlab_member_lag_entries{member="2"}', metrics(asked))


class Versions(WatchedTest, RescueTest):
    def backup_of(self, member, name):
        self.expect(admin(member, "backup", self.folder / name), 0)
        return self.folder / name

    def test_one_member_holds_the_version_until_it_restarts_without_the_flag(self):
        peers = sorted(self.address() for _ in range(2))
        free, held = (self.member("--cluster", ",".join(peers), *PATIENT, peer=peer)
                      for peer in peers)
        free.start()
        held.start("--max-version", 1)
        self.assertEqual(free.call("SET", "x", 1), "OK")
        self.shows(free, {"raftlab_version_in_force": 1, "raftlab_known_version": 7,
                          'raftlab_member_known_version{member="2"}': 7,
                          'raftlab_member_allowed_version{member="2"}': 1,
                          'raftlab_member_allowed_version{member="1"}': 7})
        self.assertRegex(free.call("SETBIT", "bits", 1, 1), "^-ERR .*[Mm]ember 2 ")
        self.assertRegex(admin(free, "status").stdout,
                         r" 7, held at 1 +\S+\n\nVersion 1 is in force\. .*[Mm]ember 2 ")
        self.assertRegex(json.loads(get(free, "/page.json")[1])["whyNotRaised"], "[Mm]ember 2 ")
        status, info = status_of(free), free.info()
        self.assertEqual((status["version"], status["knownVersion"]), (1, 7))
        self.assertEqual([(each["knownVersion"], each["allowedVersion"])
                          for each in status["members"]], [(7, 7), (7, 1)])
        self.assertEqual((info["raft_version"], info["raft_known_version"]), ("1", "7"))
        self.assertIn("known_version=7,allowed_version=1", info["raft_member2"])

        held.stop()
        self.assertEqual(inspected(held.data)[1]["version"], 1)
        held.start()
        for member in (free, held):
            self.shows(member, {"raftlab_version_in_force": 7})
        self.assertEqual((free.call("SETBIT", "bits", 1, 1), held.call("GETBIT", "bits", 1)),
                         (0, 1))
        held.stop()
        self.expect(run("inspect", held.data), 0, "Version: 7")
        self.assertEqual(held.start("--max-version", 1).call("GETBIT", "bits", 1), 1)

    def test_the_first_command_of_a_new_cluster_may_be_of_version_2(self):
        self.assertEqual(self.member(*PATIENT).start().call("SETBIT", "bits", 1, 1), 0)

    def test_a_restore_and_a_recovery_keep_the_version(self):
        for version in range(1, 8):
            member = self.single("--max-version", version, *PATIENT)
            script = "return redis.pcall('SETBIT', 'bits', 1, 1)"
            member.call("EVAL", script, 0)
            bits = None if version == 1 else "@"
            file = self.backup_of(member, f"backup-{version}")
            self.assertEqual(inspected(file)[1]["version"], version)
            member.kill()
            self.expect(run("recover", "--data", member.data, "--yes"), 0)
            restored = self.plain_member().start("--restore", file, "--max-version", 1)
            for each in (member.start(), restored):
                self.assertEqual((each.call("GET", "bits"), each.info()["raft_version"]),
                                 (bits, str(version)))

    def check_newer(self, path, *refusals):
        code, found = inspected(path)
        self.assertEqual((code, found["verdict"], found["damage"]), (1, "newer", []))
        for words, code in ((("inspect", path), 1), *refusals):
            done = run(*words)
            self.expect(done, code, "version 8" if words[0] != "inspect" else "a later release")
            self.assertNotRegex(done.stdout + done.stderr, "[Dd]amage|another (survivor|copy)")

    def test_a_backup_of_a_later_version_or_format_is_not_called_damaged(self):
        member = self.single(*PATIENT)
        self.assertEqual(member.call("SETBIT", "bits", 1, 1), 0)
        file, new = self.backup_of(member, "backup"), self.plain_member()
        whole = file.read_bytes()
        for later in (backup_with_version(whole, 8), with_format(whole, 8)):
            file.write_bytes(later)
            self.check_newer(file, ((*new.command[1:], "--restore", file), 2))
            self.assertFalse(new.data.exists())

    def test_a_member_that_meets_a_later_version_ends_with_code_2(self):
        first = self.single(*PATIENT)
        self.assertEqual(first.call("SETBIT", "bits", 1, 1), 0)
        first.stop()
        first.start()  # now its log begins after the snapshot
        change_snapshot(first.data, with_version_8)
        joiner = self.member("--wait-for-add", *PATIENT).start()
        joiner.run.asked_to_end = True
        first.client().send(encode("RAFT", "ADD", joiner.peer))
        self.assertEqual(joiner.run.child.wait(PATIENCE), 2)
        logged(joiner, "Upgrade to a release that supports version 8")
        first.kill()
        refusals = (first.command[1:], 2), (("recover", "--yes", "--data", first.data), 1)
        self.check_newer(first.data, *refusals)
        file = first.data / "member"
        file.write_bytes(with_format(file.read_bytes(), 8))
        self.check_newer(first.data, *refusals)
