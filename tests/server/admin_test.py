"""`raftlab admin` and the RAFT commands, on running members."""

import json
import signal
import subprocess

from server.support.servers import PROGRAM, STEADY, ServerTest
from support.marks import mark
from support.process import PATIENCE, until

MARK = mark(threads=True)


def admin(server, *words):
    return subprocess.run([PROGRAM, "admin", "--server", f"127.0.0.1:{server.port}",
                           *map(str, words)], capture_output=True, text=True, timeout=PATIENCE)


def members(server, *flags):
    status = json.loads(admin(server, *flags, "--json", "status").stdout)
    return {each["id"]: each for each in status["members"]}


def number(server):
    return int(server.info()["raft_id"])


class Admin(ServerTest):
    def expect(self, done, code, text):
        self.assertIn(text, done.stdout + done.stderr)
        self.assertEqual(done.returncode, code)

    def test_status_tells_of_each_member_and_why_there_is_no_leader(self):
        cluster = self.cluster("--timeout", "1s", *STEADY)
        leader, (asked, other) = cluster.leader(), cluster.followers()
        first, second = number(leader), number(other)
        until(lambda: all(each["role"] and each["lag"] == 0 for each in members(asked).values()),
              "the reports")
        self.assertEqual([each["role"] for each in members(asked).values()].count("leader"), 1)
        self.assertTrue(all(each["diskBytes"] > 0 for each in members(asked).values()))
        self.assertRegex(admin(asked, "status").stdout,
                         rf"\n{first} +{leader.peer} +leader +\d+ +0 .* 127.0.0.1:{leader.port}\n")

        other.run.child.send_signal(signal.SIGSTOP)
        for _ in range(5):
            until(lambda: asked.call("SET", "a", 1) == "OK", "a write")
        until(lambda: not members(asked)[second]["answers"], "the paused member to be missed")
        self.assertIsNone(members(asked)[second]["lag"])
        until(lambda: members(asked)[first]["commitIndex"] > 5, "the leader's newest entries")
        told, silent = members(asked)[first], members(asked)[second]
        self.assertEqual(told["newestTerms"][-5:], [told["term"]] * 5)
        self.assertLess(silent["lastIndex"], told["lastIndex"])
        self.assertEqual((silent["clientAddress"], silent["httpAddress"]),
                         (f"127.0.0.1:{other.port}", None))
        self.expect(admin(asked, "transfer", second), 1, "does not answer")
        self.expect(admin(asked, "remove", number(asked)), 1,
                    "would reach 1 of 2 voters, and a majority is 2")

        leader.kill()
        until(lambda: "1 of 3 members answers; a majority is 2, §5.2"
              in admin(asked, "status").stdout, "the reason")
        self.expect(admin(asked, "status"), 1, "no answer")
        self.assertRegex(asked.call("RAFT", "REMOVE", first), "^-CLUSTERDOWN .*1 of 3 members")
        other.kill()

    def test_add_transfer_and_remove(self):
        first = self.single("--timeout", "1s", password="secret")
        self.expect(admin(first, "status"), 2, "needs a password. Give --password-file")
        known = ("--password-file", self.folder / "password")
        until(lambda: first.call("SET", "a", 1) == "OK", "a write")
        self.expect(admin(first, *known, "remove", 1), 1, "Member 1 is the only voter.")
        self.assertIn("Member 1 is the only voter.", first.call("RAFT", "REMOVE", first.peer))
        self.expect(admin(first, *known, "remove", "127.0.0.1:1"), 1, "No member has that peer")
        new = self.member("--wait-for-add", *known)
        new.password = "secret"
        self.expect(admin(first, *known, "add", new.peer), 1, "and --wait-for-add")
        self.expect(admin(new.start(), *known, "status"), 1, "No cluster has admitted this member")
        until(lambda: admin(first, *known, "--json", "add", new.peer).stdout == '{"added":2}\n',
              "the admission")
        until(lambda: admin(new, *known, "transfer", 2).stdout == "Member 2 leads.\n",
              "the transfer")
        first.run.asked_to_end = True
        until(lambda: admin(new, *known, "remove", first.peer).stdout == "Member 1 is removed.\n",
              "the removal")
        self.assertEqual(first.run.child.wait(PATIENCE), 0)
        self.assertIn("Member 1 was removed from its cluster", first.run.log.read_text())
        self.assertEqual((new.call("GET", "a"), list(members(new, *known))), ("1", [2]))

    def test_add_waits_while_the_new_member_catches_up(self):
        first = self.single("--timeout", "300ms", "--snapshot-after", "1KiB")
        until(lambda: first.call("SET", "a", "x" * 4000) == "OK"
              and first.info()["raft_snapshot_index"] != "0", "a snapshot")
        new = self.member("--wait-for-add").start()
        obstacles = [new.data / f"snapshot-{index:010}.fetched.tmp" for index in range(300)]
        for each in obstacles:
            each.mkdir()
        until(lambda: str(first.call("RAFT", "ADD", new.peer))
              .startswith("-UNKNOWN The change has begun"), "the change to begin")
        with subprocess.Popen([PROGRAM, "admin", "--server", f"127.0.0.1:{first.port}", "add",
                               new.peer], text=True, stdout=subprocess.PIPE,
                              stderr=subprocess.PIPE) as adding:
            said = adding.stderr.readline()
            for each in obstacles:
                each.rmdir()
            self.assertIn("is member 2, and votes", adding.communicate(timeout=PATIENCE)[0])
        self.assertIn("Still waiting", said)

    def test_mistakes_get_a_sentence(self):
        server = self.single()
        self.expect(admin(server), 2, "needs one of: status, add")
        self.expect(admin(server, "staus"), 2, "status")
        self.expect(admin(server, "remove"), 2, "`remove` takes ID")
        self.expect(admin(server, "status", "--jsn"), 2, "--json")
        self.expect(admin(server, "remove", "one"), 1, "Expected the ID of one member")
        self.expect(admin(server, "add", "db1"), 1, "'db1' has no port")
        self.assertEqual(json.loads(admin(server, "--json", "remove", 9).stdout),
                         {"error": "This member knows no member 9.", "mayHappen": False})
        client = server.client()
        self.assertEqual([client.call(*line.split())[:12]
                          for line in ("MULTI", "RAFT STATUS", "EXEC")],
                         ["OK", "-ERR Command", "-EXECABORT T"])
        self.assertIn("not allowed", client.call("EVAL", "return redis.call('raft','status')", 0))
        server.stop()
        self.expect(admin(server, "status"), 2, "Connection refused")
