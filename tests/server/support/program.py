"""Runs raftlab-server with any arguments, and reads what it says."""

import os
import re
import socket
import subprocess

from server.support.servers import PROGRAM, Client, Run, ServerTest
from support.process import PATIENCE, until


def call(port, *words):
    with Client(port) as client:
        return client.call(*words)


def write_soon(port, key, value):
    until(lambda: call(port, "SET", key, value) == "OK", "a write")


class Program(ServerTest):
    def launch(self, *words, variables=None, **options):
        log = self.next_log()
        with log.open("w") as output:
            child = subprocess.Popen(
                [PROGRAM, *map(str, words)], cwd=self.folder, stdout=output, stderr=output,
                env={**os.environ, "RAFTLAB_TIMEOUT": f"{PATIENCE}s", **(variables or {})},
                **{"stdin": subprocess.DEVNULL, **options})
        self.processes.append(Run(child, log, asked_to_end=True))
        return self.processes[-1]

    def said(self, run, pattern):
        """Waits for the pattern in the output."""
        def found():
            has_ended = run.child.poll() is not None
            match = re.search(pattern, run.log.read_text("utf-8", "replace"))
            self.assertTrue(match or not has_ended, f"it has ended without saying {pattern}")
            return match
        return until(found, pattern)

    def ends(self, run, code, after=None):
        if after:
            run.child.send_signal(after)
        self.assertEqual(run.child.wait(PATIENCE), code)
        return run.log.read_text("utf-8")

    def refused(self, words, message, **variables):
        # If the refusal fails to come, the server must not take the default ports.
        if words[0] == "serve":
            variables["RAFTLAB_LISTEN"] = f"127.0.0.1:{self.ports(1)}"
        elif "--port" not in words:
            words = (*words, "--port", self.ports(3))
        self.assertIn(message, self.ends(self.launch(*words, variables=variables), 2))

    def take(self, port):
        self.enterContext(socket.create_server(("127.0.0.1", port)))


class ClusterProgram(Program):
    def start(self, *flags, **options):
        """The run, and the port and process id of each member by its number."""
        run = self.launch("cluster", *flags, **options)
        rows = re.findall(r"member (\d+)  port (\d+)  process (\d+)",
                          self.said(run, "(?s).*Ctrl-C stops all")[0])
        return run, {int(number): (int(port), int(pid)) for number, port, pid in rows}

    @staticmethod
    def type_in(run, line):
        run.child.stdin.write(line.encode() + b"\n")
        run.child.stdin.flush()
