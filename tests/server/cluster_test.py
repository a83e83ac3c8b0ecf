"""What `cluster` tells of writes and restarts, how it wraps that, and its flags for members."""

import contextlib
import fcntl
import json
import os
import re
import signal
import struct
import subprocess
import termios
import time
import types

from server.support.http import get
from server.support.program import ClusterProgram, call
from server.support.servers import PROGRAM, STEADY, Client, Run, listens
from support.process import terminal, until


class Story(ClusterProgram):
    def start_three(self):
        """The run, the ports by member, and the leader's number."""
        run, members = self.start("--port", self.ports(3), *STEADY, stdin=subprocess.PIPE)
        leader = int(self.said(run, r"Member (\d) becomes leader")[1])
        self.said(run, "Version 7 is in force")
        return run, {number: port for number, (port, _) in members.items()}, leader

    def test_it_tells_the_way_of_a_rare_write_without_its_key_and_value(self):
        run, ports, leader = self.start_three()
        self.assertIsNone(call(ports[1], "GET", "hidden-key"))
        self.assertEqual(call(ports[leader % 3 + 1], "SET", "hidden-key", "hidden-value"), "OK")
        for number in ports:
            self.said(run, f"Member {number} applies")
        self.type_in(run, "quit")
        story = self.ends(run, 0)
        self.assertRegex(story, rf"(?s)Member {leader} appends .*Member {leader} sends .*"
                                rf"Member (?!{leader})\d appends .*Member {leader} commits .*"
                                rf"Member {leader} applies ")
        self.assertEqual([story.count(verb) for verb in (" appends ", " commits ", " applies ")],
                         [3, 1, 3])
        self.assertNotIn("hidden", story)

    def test_it_only_counts_frequent_writes_and_tells_the_next_rare_one(self):
        port = self.ports(1)
        run, _ = self.start("--servers", 1, "--port", port)
        self.said(run, "Version 7 is in force")
        with Client(port) as client:
            for count in range(1, 101):
                self.assertEqual(client.call("INCR", "x"), count)

        def told():
            """A busy machine may cut the writes into several bursts."""
            story = run.log.read_text("utf-8")
            counted = sum(map(int, re.findall(r"has appended (\d+) more entr", story)))
            return story.count(" appends "), counted
        until(lambda: sum(told()) >= 100, "the count")
        self.said(run, "Member 1 gets writes too fast to log each one")
        singly = told()[0]
        self.assertLess(singly, 50)

        def write_after_a_pause():
            time.sleep(1.1)
            return call(port, "INCR", "x")
        until(lambda: write_after_a_pause() and told()[0] > singly, "the next write")

    def test_it_kills_the_leader_and_says_when_that_has_caught_up(self):
        run, ports, leader = self.start_three()
        self.type_in(run, "kill leader")
        self.said(run, rf"Member {leader} \(process \d+\) crashes")
        successor = int(self.said(run, r"(?s)crashes.*Member (\d) becomes leader")[1])
        self.assertEqual(call(ports[successor], "SET", "x", 1), "OK")
        index = re.search(r"raft_commit_index:(\d+)", call(ports[successor], "INFO", "raft"))[1]
        self.type_in(run, "start leader")
        self.said(run, f"Member {successor} runs already. Member {leader} is down: type `start")
        self.assertNotIn("caught up", run.log.read_text("utf-8"))
        self.type_in(run, f"start {leader}")
        news = self.said(run, rf"Member {leader} has caught up: .* up to index (\d+)\. It "
                              r"restarted with entries up to index (\d+)")
        self.assertGreaterEqual(int(news[1]), int(index))
        self.assertLess(int(news[2]), int(index))
        self.type_in(run, "quit")
        self.assertEqual(self.ends(run, 0).count("caught up"), 1)

    def test_before_an_election_there_is_no_leader_to_kill(self):
        run, _ = self.start("--port", self.ports(3), "--election-timeout", "1h",
                            stdin=subprocess.PIPE, variables={"RAFTLAB_ELECTION_TIMEOUT": "10ms"})
        self.type_in(run, "kill leader\nkill boss\nquit")
        story = self.ends(run, 0)
        self.assertIn("No member leads at the moment", story)
        self.assertIn("`kill` needs `leader` or the ID of a member, from 1 to 3", story)
        self.assertNotRegex(story, "crashes|elapses")

    def test_in_a_terminal_it_wraps_at_words_below_the_start_of_the_sentence(self):
        screen, device = self.enterContext(terminal())
        fcntl.ioctl(device, termios.TIOCSWINSZ, struct.pack("4H", 24, 50, 0, 0))
        os.set_blocking(screen, False)
        log = self.next_log()
        with log.open("w") as errors:
            child = subprocess.Popen(
                [PROGRAM, "cluster", "--servers", "1", "--port", str(self.ports(1))],
                cwd=self.folder, stdin=subprocess.DEVNULL, stdout=device, stderr=errors)
        self.processes.append(Run(child, log))
        shown = bytearray()

        def words():
            with contextlib.suppress(BlockingIOError):
                shown.extend(os.read(screen, 4096))
            return " ".join(shown.decode(errors="replace").split())
        until(lambda: "A program that does not support it can no longer be a member." in words(),
              "a long sentence")
        self.assertLessEqual(max(map(len, shown.decode().splitlines())), 50)
        self.assertRegex(shown.decode(), r"\n\d\d:\d\d:\d\d\.\d{3}  Version 7 .*\n {14}\w")


class Flags(ClusterProgram):
    def test_members_meet_at_the_given_ports_also_after_a_restart(self):
        first, peer = self.ports(2), self.ports(2)
        self.take(first + 1000)
        for count, flags in enumerate((("--servers", 2, "--port", first, "--peer-port", peer), ())):
            run, _ = self.start(*flags)
            self.assertEqual(call(first + 1, "INCR", "x"), count + 1)
            self.assertTrue(listens(peer) and listens(peer + 1))
            self.ends(run, 0, signal.SIGTERM)

    def test_bad_values_are_refused_before_anything_is_made(self):
        first, peer = self.ports(3), self.ports(3)
        self.take(peer + 1)
        for flags, message in (
                (("--peer-port", first + 2), f"{first} to {first + 2} are for clients"),
                (("--peer-port", first + 98), f"{first + 100} to {first + 102} are for pages"),
                (("--peer-port", 65534), "--peer-port: 3 members need the ports 65534 to 65536"),
                (("--peer-port", peer), "other ports with --peer-port"),
                (("--peer-port", 0), "--peer-port"),
                (("--election-timeout", "1ms"), "--election-timeout"),
                (("--election-timeout", "soon"), "--election-timeout: 'soon' is no")):
            self.refused(("cluster", "--port", first, *flags), message)
        self.assertFalse((self.folder / "raftlab-cluster").exists())

    def test_a_member_logs_writes_only_if_asked_and_keeps_them_off_its_page(self):
        for flags, events in (((), []), (("--log-replication",), [
                "entriesAppended", "commitAdvanced", "applied"])):
            http = self.port()
            member = self.single("--log-format", "json", "--http", f"127.0.0.1:{http}", *flags)
            self.assertEqual(member.call("SET", "x", 1), "OK")
            code, page = get(types.SimpleNamespace(http=http), "/page.json")
            self.assertEqual(code, 200)
            self.assertIn("becomes leader", page)
            self.assertNotIn("a write", page)
            member.stop()
            lines = map(json.loads, member.run.log.read_text("utf-8").splitlines())
            self.assertEqual([each["event"] for each in lines if each["kind"] == "replication"],
                             events)
