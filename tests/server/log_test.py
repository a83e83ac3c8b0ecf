"""A member's log: one line for each change and none for a command, whatever its reader does."""
import contextlib
import datetime
import json
import os
import re
import resource
import signal
import subprocess
import time

from server.support.http import WatchedTest, get, metrics
from server.support.servers import PATIENT, STEADY, Run, encode
from support import manual
from support.process import PATIENCE, until

JSON = ("--log-format", "json", *PATIENT)
MANUAL = manual.page("reference/monitoring")
KINDS = re.findall(r"^\| `(\w+)` \|", MANUAL.split("## Logging")[1], re.M)


def lines(member):
    return [json.loads(line) for line in member.run.log.read_text("utf-8").split("\n")[:-1]]


def told(member, kind):
    return [line["message"] for line in lines(member) if line["kind"] == kind]


class Log(WatchedTest):
    def check_form(self, member, number):
        for line in lines(member):
            self.assertEqual(list(line)[:5], ["time", "kind", "member", "message", "event"])
            self.assertLessEqual(set(list(line)[5:]),
                                 {"peer", "voters", "learners", "diskFull", "requested", "version",
                                  "alarm", "user", "client", "index", "clusterTime"})
            self.assertEqual(datetime.datetime.fromisoformat(line["time"]).tzname(), "UTC")
            self.assertIn(line["kind"], set(KINDS) - {"other"}, line)
            self.assertIn(line["member"], (None, number))
        self.assertEqual(lines(member)[-1]["member"], number)

    def piped(self, member, **options):
        """Starts it with its log in a pipe, and returns the pipe's ends."""
        ends = os.pipe()
        for end in ends:
            self.addCleanup(os.close, end)
        log = self.next_log()
        log.touch()
        member.run = Run(subprocess.Popen(member.command, stderr=ends[1], **options), log)
        self.processes.append(member.run)
        until(member.answers, "the member")
        until(lambda: member.call("PING") == "PONG", "the end of its start")
        return ends

    def test_a_flush_has_a_line_and_its_replay_has_another_event(self):
        def flushes():
            return [line for line in lines(member) if "FLUSHALL" in line["message"]]

        member = self.member(*JSON)
        client = member.start().client()
        for command in ("ACL SETUSER ann on >secret ~* +@all", "AUTH ann secret", "FLUSHALL"):
            self.assertEqual(client.call(*command.split()), "OK")
        [first] = flushes()
        self.assertEqual((first["event"], first["user"]), ("changeApplied", "ann"))
        self.assertIn(f" addr={first['client']} ", client.call("CLIENT", "INFO"))
        self.check_form(member, 1)
        member.kill()
        self.assertEqual(member.start().call("AUTH", "ann", "secret"), "OK")
        [again] = flushes()
        self.assertEqual((again["event"], again["index"]), ("changeReplayed", first["index"]))

    def test_commands_have_no_line_and_any_bytes_are_valid_json(self):
        member = self.member(*JSON)
        member.command[3] = os.fsencode(self.folder) + b'/a\n"\\\xff\x1b\xc3\xa9'
        client = member.start().client()
        self.assertEqual(client.call("SET", "x", 0), "OK")
        until(lambda: told(member, "membership") and len(told(member, "start")) == 3, "the start")
        before = lines(member)
        for command in ("INCR x", "GET x", "NOSUCH", "EVAL error() 0", "SET x") * 20:
            client.call(*command.split())
        self.assertEqual(lines(member), before)
        self.assertIn('/a\\x0a"\\\\xff\\x1bé.', told(member, "start")[-1])
        second = subprocess.run(member.command, capture_output=True, check=False, timeout=PATIENCE)
        self.assertEqual((second.returncode, json.loads(second.stderr)["kind"]), (2, "stop"))
        member.stop()
        self.check_form(member, 1)

    def test_each_change_of_role_has_one_line(self):
        cluster = self.cluster(*JSON, *STEADY)
        old = cluster.leader()
        old.run.child.send_signal(signal.SIGSTOP)
        until(lambda: any(each.info()["raft_role"] == "leader" for each in cluster
                          if each is not old), "another leader")
        old.run.child.send_signal(signal.SIGCONT)
        last, others = cluster.leader(), cluster.followers()
        for member in others:
            member.stop()
        until(lambda: last.info()["raft_role"] == "follower", "the leader to step down")
        last.stop()
        for number, member in enumerate(cluster, 1):
            self.check_form(member, number)
            said = told(member, "role")
            self.assertEqual(len(said), len(set(said)))
            roles = "".join("C" if "becomes a candidate" in each else
                            "L" if "becomes leader" in each else "F" for each in said)
            self.assertRegex(roles, "^F(C+L?F)*(C+L?)?$", said)
            if member in (old, last):
                self.assertIn("LF", roles, said)

    def test_each_change_of_members_and_each_snapshot_has_one_line(self):
        first = self.single("--snapshot-after", "4KiB", *JSON)
        for key in range(10):
            self.assertEqual(first.call("SET", key, "x" * 1000), "OK")
        until(lambda: metrics(first)["raftlab_snapshot_index"], "a snapshot")
        second = self.member("--join", first.peer, *JSON).start()
        until(lambda: "Voters: 1, 2." in told(second, "membership"), "a second voter")
        self.shows(second, {'raftlab_snapshots_total{source="leader"}': 1})
        second.run.asked_to_end = True
        self.assertEqual(first.call("RAFT", "REMOVE", 2), "OK")
        self.assertEqual(second.run.child.wait(PATIENCE), 0)
        first.stop()
        self.assertEqual(told(first, "membership"),
                         ["Voters: 1.", "Voters: 1; learners: 2.", "Voters: 1, 2.", "Voters: 1."])
        self.assertEqual([(line["voters"], line["learners"]) for line in lines(first)
                          if line["event"] == "configurationCommitted"],
                         [([1], []), ([1], [2]), ([1, 2], []), ([1], [])])
        self.assertEqual([(lines(each)[-1]["event"], "requested" in lines(each)[-1])
                          for each in (first, second)], [("stopped", True), ("stopped", False)])
        saved = told(first, "snapshot")
        self.assertTrue(saved and len(saved) == len(set(saved)), saved)
        self.assertEqual([each.split()[0] for each in told(second, "snapshot")],
                         ["Fetching", "Loaded"])
        self.assertRegex("\n".join(told(second, "stop")), r"\A.* was removed .*\Z")
        self.check_form(first, 1)
        self.check_form(second, 2)

    def test_a_disk_that_keeps_failing_has_one_line_and_so_has_its_return(self):
        def disk():
            log = json.loads(get(member, "/page.json")[1])["log"]
            return [line["message"].split(":")[0] for line in log if line["kind"] == "disk"]
        member = self.member("--election-timeout", "50ms", "--timeout", "200ms")
        self.piped(member, restore_signals=False)  # so it ignores SIGXFSZ, as Python does
        until(lambda: member.call("SET", "x", 1) == "OK", "a write")
        usual = resource.prlimit(member.run.child.pid, resource.RLIMIT_FSIZE)
        resource.prlimit(member.run.child.pid, resource.RLIMIT_FSIZE, (0, usual[1]))
        self.assertRegex(member.call("SET", "x", 2), "^-")
        until(lambda: metrics(member)["raftlab_write_failures_total"] >= 3, "repeated failures")
        resource.prlimit(member.run.child.pid, resource.RLIMIT_FSIZE, usual)
        until(lambda: member.call("SET", "x", 3) == "OK", "a write")
        self.assertEqual(disk(),
                         ["This member cannot write", "This member can write its log again."])

    def test_snapshots_that_keep_failing_have_one_line(self):
        def blocked(member, purpose):
            names = [member.data / f"snapshot-{index:010}.{purpose}.tmp" for index in range(300)]
            for name in names:
                name.mkdir()
            return names

        def fails_once(member, names):
            until(lambda: told(member, "disk"), "a failure")
            time.sleep(1)  # for more attempts
            for name in names:
                name.rmdir()
            until(lambda: metrics(member)["raftlab_snapshot_index"], "a snapshot")
            self.assertEqual(len(told(member, "disk")), 1)
        flags = ("--snapshot-after", "1KiB", "--election-timeout", "30ms", *JSON)
        first, second = self.single(*flags), self.member("--wait-for-add", *flags).start()
        unsaved, unfetched = blocked(first, "saved"), blocked(second, "fetched")
        self.assertEqual(first.call("SET", "x", "x" * 4000), "OK")
        fails_once(first, unsaved)
        first.client().send(encode("RAFT", "ADD", second.peer))
        fails_once(second, unfetched)

    def test_a_reader_that_stalls_loses_lines_and_stops_nothing(self):
        member = self.member("--snapshot-after", "1KiB", *PATIENT)
        output, pipe = self.piped(member)
        filler = os.open(f"/proc/self/fd/{pipe}", os.O_WRONLY | os.O_NONBLOCK)
        self.addCleanup(os.close, filler)
        with contextlib.suppress(BlockingIOError):
            while True:
                os.write(filler, b"\n" * 4096)
        until(lambda: member.call("SET", "x", "x" * 2000) == "OK"
              and metrics(member)['raftlab_snapshots_total{source="own"}'] >= 2, "snapshots")
        os.read(output, 1 << 20)
        member.stop()
        self.assertRegex(os.read(output, 1 << 20), rb"The log lacks \d+ lines here")
