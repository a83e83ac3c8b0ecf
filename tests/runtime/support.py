"""Processes of examples/bank.cpp, for the tests of the runtime."""

import queue
import subprocess
import threading

from support.process import PATIENCE, ProcessTest, until

ERRORS = ("not done: ", "unknown: ")


class Process:
    """A bank that runs. Its log goes to a file, so that it never waits for a reader."""

    def __init__(self, command, folder, log):
        self.log = log
        with log.open("w") as errors:
            self.child = subprocess.Popen(command, cwd=folder, stdin=subprocess.PIPE, bufsize=0,
                                          stdout=subprocess.PIPE, stderr=errors)
        self.lines = queue.SimpleQueue()
        threading.Thread(target=self.read, daemon=True).start()

    def read(self):
        with open(self.child.stdout.fileno(), encoding="utf-8", closefd=False) as lines:
            for line in lines:
                # A kill may cut the last line.
                if line.endswith("\n"):
                    self.lines.put(line.rstrip())
        self.child.stdout.close()
        self.lines.put(None)

    def ask(self, line):
        """The answer, or None if the process has ended."""
        try:
            self.child.stdin.write(line.encode() + b"\n")
        except BrokenPipeError:
            return None
        answer = self.lines.get(timeout=PATIENCE)
        if answer is None:
            self.lines.put(None)
        return answer

    def insist(self, line):
        """Repeats a line that does no harm twice, until it succeeds. Returns the answer."""
        def success():
            answer = self.ask(line)
            if answer is None:
                raise AssertionError(f"the bank has ended at `{line}`")
            return [] if answer.startswith(ERRORS) else [answer]
        return until(success, f"a success of `{line}`")[0]

    def balances(self):
        words = self.insist("balances").split()
        return dict(zip(words[::2], map(int, words[1::2])))

    def kill(self):
        self.child.kill()
        self.child.wait()

    def end(self):
        """Ends its input, and returns its exit code."""
        self.child.stdin.close()
        return self.child.wait(PATIENCE)


class BankTest(ProcessTest):
    def launch(self, *command):
        self.processes.append(Process([*map(str, command)], self.folder, self.next_log()))
        return self.processes[-1]
