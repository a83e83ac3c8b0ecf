"""Runs `serve` and `cluster` as people do, wrongly too: what they say, and their exit codes."""
import contextlib
import os
import pathlib
import re
import resource
import signal
import subprocess
import types

from server.support.http import get, metrics
from server.support.program import ClusterProgram, Program, call, write_soon
from server.support.servers import PROGRAM, Client, Run, listens
from support.process import terminal, until

LOG_TIME = r"\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{6}Z "


def is_alive(pid):
    with contextlib.suppress(FileNotFoundError, ProcessLookupError):
        return ") Z " not in pathlib.Path(f"/proc/{pid}/stat").read_text("utf-8")
    return False


class Mistakes(Program):
    def test_a_flag_is_named_with_what_it_expects(self):
        for words, message in (
                ("srve", "did you mean 'serve'?"),
                ("serve --dta x", "`serve` has no flag '--dta'; did you mean '--data'?"),
                ("serve x", "`serve` takes no 'x'"),
                ("serve --data", "--data needs a value"),
                ("serve --data --insecure", "--data needs a value"),
                ("serve --data a --data b", "--data is given more than once"),
                ("serve --timeout 5", "--timeout: '5' has no unit: expected a time such as"),
                ("serve --timeout=-1s", "'-1s' is too small: expected 1ms to 1h"),
                ("serve --max-request 16MiB", "'16MiB' is too large: expected 1KiB to 15MiB"),
                ("serve --max-memory 1,5GB", "--max-memory: '1,5GB' ends in ',5GB'"),
                ("serve --max-clients 10.000", "expected a whole number"),
                ("serve --listen 7001", "--listen: '7001' has no port"),
                ("serve --peer 0.0.0.0:1", "only --peer-listen takes a wildcard"),
                ("serve --join a:1,b", "--join: 'b' has no port"),
                ("serve --tls-key k", "needs both --tls-certificate and --tls-key"),
                ("serve --peer-ca c", "needs all of --peer-certificate, --peer-key and --peer-ca"),
                ("serve --timeout \x1b[2J", r"'\x1b[2J' is no number"),
                ("cluster --servers 0", "--servers: '0' is too small"),
                ("cluster --port 65534", "need the ports 65534 to 65536")):
            with self.subTest(words):
                self.refused(words.split(), message)
        self.assertEqual([each for each in self.folder.iterdir() if each.is_dir()], [])

    def test_a_refusal_of_the_runtime_names_flags(self):
        port = self.ports(1)
        serve = ("serve", "--listen", f"127.0.0.1:{port}")
        other = self.address()
        self.refused((*serve, "--cluster", other, "--join", other), "--cluster or --join, not both")
        self.refused((*serve, "--cluster", other), "--cluster does not name this member's --peer")
        self.refused((*serve, "--peer-listen", f"0.0.0.0:{port + 1000}"),
                     "Set --peer-certificate, --peer-key and --peer-ca, or --insecure")
        self.refused((*serve, "--peer-ca", "a", "--peer-key", "b", "--peer-certificate", "c"),
                     "Cannot use 'a' as --peer-ca")
        self.take(port + 1000)
        self.refused(serve, f"--peer: Cannot listen at 127.0.0.1:{port + 1000}")

    def test_a_variable_or_a_line_is_named(self):
        self.refused(["serve"], "RAFTLAB_MAX_CLIENTS: 'many' is no", RAFTLAB_MAX_CLIENTS="many")
        for given, meant in (("DTA", "DATA"), ("TLS_CA_FILE", "TLS_CA"),
                             ("ADMIN_PASSWORD", "ADMIN_PASSWORD_FILE, the name of a file")):
            self.refused(["serve"], f"did you mean RAFTLAB_{meant}?", **{f"RAFTLAB_{given}": "x"})
        self.refused(["serve", "--data", "a", "--timeout", "x"], "--timeout", RAFTLAB_DTA="x",
                     RAFTLAB_CLUSTER_NAME="x")
        self.refused(["serve"], "RAFTLAB_SETTINGS: cannot read 'no'", RAFTLAB_SETTINGS="no")
        for line, message in ((b"max-client = 3", "unknown key 'max-client'; did you mean"),
                              (b"timeout 3s", "'timeout 3s' has no '='"),
                              (b"max-reply =", "max-reply needs a value"),
                              (b"insecure = ture", "insecure: unknown value 'ture'"),
                              (b'join = "a:1', "join: the closing quote is missing"),
                              (b"join = caf\xe9", "join: the byte 0xe9 is not text in UTF-8: save"),
                              (b"data = b", "data is given more than once")):
            (self.folder / "f").write_bytes(b"# caf\xe9\r\n\r\ndata = a\r\n" + line)
            self.refused(["serve", "--settings", "f"], f"f:4: {message}")

    def test_a_password_file_has_one_line_or_two(self):
        for text, message in ((b"\xef\xbb\xbf\r\n", " is empty"), (b"a \r\n", " has whitespace"),
                              (b"a\nb\nc", " has more than two"),
                              (b"s\xe9same", " is not in UTF-8: save it as UTF-8"),
                              ("a".encode("utf-16"), ", line 1: the byte 0xff is not text in")):
            (self.folder / "p").write_bytes(text)
            self.refused(["serve", "--password-file", "p"], f"--password-file: 'p'{message}")

    def test_help_and_version(self):
        self.assertRegex(self.ends(self.launch("--version"), 0), r"^raftlab-server \d+\.\d+\.\d+\n")
        self.assertIn("  cluster ", self.ends(self.launch(), 0))
        page = self.ends(self.launch("serve", "--help"), 0)
        self.assertRegex(page, r"--max-request SIZE .*\(default: 15MiB\)")
        self.assertEqual(self.ends(self.launch("help", "serve"), 0), page)


class Serve(Program):
    def test_without_a_cluster_it_is_one_and_the_same_command_restarts_it(self):
        port = self.ports(1)
        for how, before in ((signal.SIGINT, None), (signal.SIGTERM, "1")):
            run = self.launch("serve", "--listen", f"127.0.0.1:{port}", "--data", "a\nb")
            self.said(run, f"Listening for clients at 127.0.0.1:{port}")
            self.said(run, "Member 1 becomes leader of term")
            self.assertEqual(call(port, "GETSET", "x", 1), before)
            for line in self.ends(run, 0, how).splitlines():
                self.assertRegex(line, "^" + LOG_TIME)

    def test_a_flag_overrides_a_variable_and_that_overrides_the_file(self):
        port = self.ports(1)
        (self.folder / "pass #1").write_bytes("\ufeffsés ame\r\n".encode())
        (self.folder / "f").write_bytes(
            '\ufeffdata = file\r\nlisten = nowhere\r\npassword_file = "pass #1"  # mine\r\n'
            'max-request =\xa01.5 kb # small\r\n'.encode())
        run = self.launch("serve", "--settings", "f", "--data", "flag", variables={
            "RAFTLAB_DATA": "variable", "RAFTLAB_LISTEN": f"127.0.0.1:{port}", "RAFTLAB_JOIN": ""})
        self.said(run, "Listening .* The data is in flag")
        self.said(run, "becomes leader")
        self.assertRegex(call(port, "GET", "x"), "^-NOAUTH")
        with Client(port) as client:
            self.assertEqual(client.call("AUTH", "sés ame"), "OK")
            self.assertEqual(client.call("SET", "x", "a" * 1000), "OK")
            self.assertRegex(client.call("SET", "x", "a" * 1501), "^-")

    def test_it_raises_the_limit_of_open_files_or_takes_fewer_clients(self):
        run = self.launch(
            "serve", "--listen", f"127.0.0.1:{self.ports(1)}",
            preexec_fn=lambda: resource.setrlimit(resource.RLIMIT_NOFILE, (100, 1000)))
        self.said(run, "--max-clients is 744, not 10000")
        self.assertEqual(resource.prlimit(run.child.pid, resource.RLIMIT_NOFILE), (1000, 1000))

    def test_a_second_signal_ends_it_at_once(self):
        run = self.launch("serve", "--listen", f"127.0.0.1:{self.ports(1)}")
        self.said(run, "Listening")
        run.child.send_signal(signal.SIGSTOP)
        os.waitpid(run.child.pid, os.WUNTRACED)
        run.child.send_signal(signal.SIGINT)
        run.child.send_signal(signal.SIGTERM)
        self.ends(run, 130, signal.SIGCONT)

    def test_the_log_tells_who_is_lost_and_back_and_a_lost_folder_is_a_failure(self):
        cluster = self.cluster()
        until(lambda: cluster[2].call("SET", "x", 1) == "OK", "a write")
        for peer in cluster[:2]:
            until(lambda: peer.call("GET", "x") == "1", "a read")
        cluster[2].kill()
        lost = until(lambda: [each for each in cluster[:2] if "member 3 is lost"
                              in each.run.log.read_text("utf-8")], "a line about the loss")[0]
        cluster[2].start()
        self.said(lost.run, "The connection to member 3 is back")
        cluster[2].kill()
        cluster[2].data.rename(self.folder / "lost")
        log = self.ends(self.launch(*cluster[2].command[1:]), 1)
        self.assertIn("This member has stopped. This member has an empty log", log)

    def test_without_a_majority_each_attempt_is_told_once(self):
        peers = [self.address() for _ in range(5)]
        pair = [self.member("--cluster", ",".join(peers), "--election-timeout", "10ms",
                            "--timeout", "500ms", peer=peer).start() for peer in peers[:2]]
        self.said(pair[0].run, "no majority would vote for it")
        self.assertRegex(pair[0].call("SET", "x", 1), "^-CLUSTERDOWN")  # many timeouts later
        self.assertEqual(pair[0].run.log.read_text("utf-8").count("election timeout"), 2)


class LocalCluster(ClusterProgram):
    def test_it_tells_what_follows_the_death_of_the_leader_and_restarts_it(self):
        first = self.ports(3)
        run, members = self.start("--port", first, stdin=subprocess.PIPE,
                                  variables={"RAFTLAB_ELECTION_TIMEOUT": "1s"})
        self.assertEqual([port for port, _ in members.values()], [first, first + 1, first + 2])
        write_soon(first + 1, "x", 10)
        leader = until(lambda: int(re.search(r"raft_leader:(\d+)", call(first, "INFO", "raft"))[1]),
                       "a leader")
        self.said(run, f"Member {leader} becomes leader")
        os.kill(members[leader][1], signal.SIGKILL)
        self.said(run, rf"(?s)Member {leader} \(process \d+\) crashes, by signal 9.*"
                       r"Member (\d) becomes a candidate in term (\d+).*"
                       r"Member \d votes for member \1 in term \2: member \d has not voted.*"
                       r"Member \1 becomes leader of term \2: .* have voted for it: 2 of 3")
        self.said(run, f"the hint that member {leader} is down has cut it short")
        self.type_in(run, f"status\nstart {leader}\nstart {leader}\nkill 4\nget x")
        self.said(run, rf"(?s)member {leader}  port \d+  down.*runs already.*from 1 to 3.*Type `")
        self.said(run, rf"(?s)Member {leader} restarts as a follower.*Member {leader} accepts")
        self.assertEqual(call(members[leader][0], "GET", "x"), "10")
        until(lambda: self.type_in(run, "status") or re.search(
            r"process \d+  leader in term \d+", run.log.read_text("utf-8")), "a status")
        self.type_in(run, "kill 1\nkill 2\nquit")
        story = self.ends(run, 0)
        self.assertEqual(story.count("That leaves 1 of 3, and a majority is 2."), 1)
        self.assertEqual(story.count("Voters: 1, 2, 3."), 1)
        self.assertNotRegex(story, "The connection to|No member answers|This member")

    def test_the_data_stays_and_may_move_to_other_ports_but_not_to_more_servers(self):
        first, moved = self.ports(2), self.ports(2)
        for flags, port, before in ((("--servers", 2, "--port", first), first, 0), ((), first, 1),
                                    (("--port", moved), moved, 2)):
            run, members = self.start(*flags, start_new_session=True)
            write_soon(port, "ready", 1)
            self.assertEqual(call(port + 1, "INCR", "x"), before + 1)
            self.refused(("cluster", "--port", self.ports(2)), "is in use")
            os.killpg(run.child.pid, signal.SIGINT)  # as a terminal sends Ctrl-C
            self.assertIn("The data stays in raftlab-cluster", self.ends(run, 0))
            self.assertFalse(any(is_alive(pid) for _, pid in members.values()))
        self.refused(("cluster", "--servers", 3), "has a cluster of 2, not 3")
        self.refused(("cluster", "--data", "raftlab-cluster/member-1"), "directory of one member")

    def test_a_taken_port_is_refused_before_anything_is_made(self):
        first = self.ports(3)
        self.take(first + 1002)
        self.refused(("cluster", "--port", first), f"Cannot listen at port {first + 1002}, where")
        self.assertFalse((self.folder / "raftlab-cluster").exists())

    def test_each_member_has_a_page_even_if_its_usual_port_is_taken(self):
        first = self.ports(2)
        self.take(first + 100)
        run, _ = self.start("--servers", 2, "--port", first, stdin=subprocess.PIPE,
                            variables={"RAFTLAB_LOG_FORMAT": "json", "RAFTLAB_HTTP": "nowhere"})
        pages = self.said(run, r"http://127.0.0.1:(\d+)/ http://127.0.0.1:(\d+)/").groups()
        self.assertNotEqual(int(pages[0]), first + 100)
        self.assertEqual(int(pages[1]), first + 101)
        for number, port in enumerate(pages, 1):
            member = types.SimpleNamespace(http=int(port))
            self.assertEqual(metrics(member)["raftlab_member_id"], number)
        self.type_in(run, "stop 2")
        self.said(run, "Member 2 .* crashes")
        self.take(first + 101)
        self.type_in(run, "restart 2")
        port = int(self.said(run, r"Member 2 has its page at http://127.0.0.1:(\d+)/ now")[1])
        page = types.SimpleNamespace(http=port)
        until(lambda: listens(port) and get(page, "/metrics")[0] == 200, "the page")
        self.assertEqual(metrics(page)["raftlab_member_id"], 2)

    def test_a_member_that_cannot_start_says_why(self):
        self.refused(("cluster", "--servers", 1, "--port", self.ports(1)),
                     f"Member 1: {PROGRAM} serve: RAFTLAB_TIMEOUT: 'x' is no", RAFTLAB_TIMEOUT="x")

    def test_no_member_outlives_it(self):
        run, members = self.start("--port", self.ports(3), preexec_fn=lambda: os.close(0))
        os.kill(members[1][1], signal.SIGSTOP)
        self.said(run, r"Member 1 \(process \d+\) pauses")
        self.ends(run, -signal.SIGKILL, signal.SIGKILL)
        until(lambda: not any(is_alive(pid) for _, pid in members.values()), "their end")

    def test_in_the_background_it_leaves_the_terminal_alone(self):
        keyboard, device = self.enterContext(terminal())
        os.write(keyboard, b"quit\n")
        log = self.next_log()
        script = 'exec <"$1"; set -m; "$0" cluster --servers 1 --port "$2" >>"$3" 2>&1 & wait $!'
        log.touch()
        shell = subprocess.Popen(
            ["bash", "-c", script, PROGRAM, os.ttyname(device), str(self.ports(1)), log],
            cwd=self.folder, stderr=device, start_new_session=True)
        run = Run(shell, log, asked_to_end=True)
        self.processes.append(run)
        pid = int(self.said(run, r"(?s)process (\d+).*becomes leader")[1])
        status = pathlib.Path(f"/proc/{pid}/status").read_text("utf-8")
        os.kill(int(re.search(r"PPid:\s(\d+)", status)[1]), signal.SIGTERM)
        self.ends(run, 0)
        self.assertEqual(os.read(device, 100), b"quit\n")

    def test_it_ends_with_its_last_member_if_nobody_can_restart_one(self):
        run, members = self.start("--servers", 1, "--port", self.ports(1))
        os.kill(members[1][1], signal.SIGKILL)
        self.assertIn("no member runs any more", self.ends(run, 1))
