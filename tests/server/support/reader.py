"""A reader who does what a page tells, on free ports in place of those of the page.

A block right below <!-- terminal: N --> happens in that terminal. `$ ` starts a program, `> ` is
typed to it, and `^C` is that key. It must print the other lines, but numbers may differ. All other
blocks run as in tests/readme_test.py.
"""

import re
import shlex
import signal
import subprocess
import sys

from server.support.servers import PROGRAM, Client, Run, ServerTest, listens
from support import manual
from support.process import PATIENCE, until

LEADER = 2  # on the page
# On a busy machine, too, no command runs out of time, and the leader stays until it is killed.
ENVIRONMENT = {"RAFTLAB_TIMEOUT": f"{PATIENCE}s", "RAFTLAB_ELECTION_TIMEOUT": "1s"}


class Terminal(Run):
    read = 0  # characters of the log

    def expect(self, line):
        words = re.sub(r"\d+", r"\\d+", re.escape(line)).replace(re.escape("..."), ".*")
        pattern = re.compile(f"^{words}$", re.M)
        self.read = until(lambda: pattern.search(self.log.read_text("utf-8", "replace"), self.read),
                          f"the line `{line}`").end()


class Reader(ServerTest):
    def setUp(self):
        super().setUp()
        self.first_port = self.ports(5)
        self.terminals = {}
        self.swapped = {}  # so that the page's leader is the real one
        (self.folder / "raftlab").symlink_to(PROGRAM)

    def with_ports(self, command):
        def port(match):
            number = int(match[2])
            offset = self.swapped.get(number, number) - 1 + (1000 if match[1] == "8" else 0)
            return str(self.first_port + offset)
        return re.sub(r"\b([78])00(\d)\b", port, command)

    def start(self, command):
        words = shlex.split(self.with_ports(command))
        if words[0] == "python3":
            words[0] = sys.executable
        if words[1] == "cluster":
            words += ["--port", str(self.first_port)]
        log = self.next_log()
        with log.open("w") as output:
            child = subprocess.Popen(words, cwd=self.folder, stdin=subprocess.PIPE, bufsize=0,
                                     stdout=output, stderr=output, env=ENVIRONMENT)
        terminal = Terminal(child, log)
        self.processes.append(terminal)
        if words[1] == "serve":
            until(lambda: "Listening for clients" in log.read_text("utf-8", "replace"), command)
        return terminal

    def type(self, terminal, verb, number):
        if verb == "kill":
            with Client(self.first_port) as client:
                leader = until(lambda: re.search(r"raft_leader:([1-3])", client.call("INFO")),
                               "a leader")[1]
            self.swapped = {LEADER: int(leader), int(leader): LEADER}
        name = number if number == "leader" else self.swapped[int(number)]
        terminal.child.stdin.write(f"{verb} {name}\n".encode())
        if verb == "start":
            until(lambda: listens(int(self.with_ports(f"700{number}"))), "the member")
            self.swapped = {}

    def interrupt(self, terminal):
        terminal.asked_to_end = True
        terminal.child.send_signal(signal.SIGINT)
        self.assertEqual(terminal.child.wait(PATIENCE), 0)

    def use_terminal(self, name, block):
        for line in block.replace("\\\n", "").splitlines():
            if line.startswith("$ "):
                self.terminals[name] = self.start(line[2:])
            elif line.startswith("> "):
                self.type(self.terminals[name], *line[2:].split())
            elif line == "^C":
                self.interrupt(self.terminals[name])
            elif line != "...":
                self.terminals[name].expect(line)

    def use_shell(self, text):
        for step in manual.steps(text)[0]:
            if isinstance(step, manual.File):
                content = "".join(line + "\n" for line in step.lines)
                (self.folder / step.name).write_text(self.with_ports(content))
            else:
                # With this flag, it prints as it does in a terminal.
                step.text = self.with_ports(step.text).replace("redis-cli", "redis-cli --no-raw")
                self.assertEqual(manual.run(step, self.folder), "")

    def follow(self, page):
        for part in manual.parts(page):
            if isinstance(part, manual.Block):
                self.use_terminal(part.terminal, part.code)
            else:
                self.use_shell(part)
