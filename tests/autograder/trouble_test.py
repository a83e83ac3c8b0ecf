"""A program that misbehaves gets one sentence, and the grader leaves nothing behind."""
import contextlib
import json
import os
import pathlib
import signal
import subprocess
import sys
import tempfile
import time
import unittest
import xml.etree.ElementTree

from autograder.support import PATIENCE, PROGRAM, grade, run
from support.marks import SLOW, mark

MARK = mark(tier=SLOW)
# This program answers `init`. Each test appends the second step.
FIRST_STEP = """
import os, signal, subprocess, sys
input()
print('{"type":"done"}')
input()
"""
# Starts a child, an orphan, and a grandchild in a session of its own. All hold the pipes.
FAMILY = """
for script in ("exec sleep 1200", "sleep 1200 &", "setsid sh -c 'sleep 1200 & wait' &"):
    subprocess.Popen(["sh", "-c", script])
open("started", "w").close()
"""


def python(second_step):
    return [sys.executable, "-S", "-c", FIRST_STEP + second_step]


def wait_until(condition):
    """Returns whether the condition has come true."""
    deadline = time.monotonic() + PATIENCE
    while not condition() and time.monotonic() < deadline:
        time.sleep(0.02)
    return condition()


class Trouble(unittest.TestCase):
    def setUp(self):
        scratch = tempfile.TemporaryDirectory()
        self.addCleanup(scratch.cleanup)
        self.folder = pathlib.Path(scratch.name).resolve()
        self.temporary = self.folder / "tmp"
        self.temporary.mkdir()

    def processes(self):
        """The numbers of all that run in this test's folder."""
        found = []
        for link in pathlib.Path("/proc").glob("[0-9]*"):
            with contextlib.suppress(OSError):
                if os.readlink(link / "cwd") == str(self.folder):
                    found.append(link.name)
        return found

    def assert_nothing_is_left(self):
        self.assertEqual(self.processes(), [])
        self.assertEqual(list(self.temporary.iterdir()), [])

    def report(self, command, expected_code):
        code, report = grade(command, folder=self.folder, TMPDIR=str(self.temporary))
        self.assertEqual(code, expected_code, report)
        self.assert_nothing_is_left()
        return report

    def failure(self, second_step, words):
        failure = self.report(python(second_step), 1)["failure"]
        self.assertIn(words, failure["sentence"])
        return failure

    def test_a_command_that_does_not_exist(self):
        report = self.report(["./no-such-raft"], 2)
        self.assertIn("there is no file './no-such-raft'", report["cannotStart"]["sentence"])

    def test_a_program_that_does_not_compile(self):
        trouble = self.report(python("def"), 2)["cannotStart"]
        self.assertIn("exit code 1 before its first `done`", trouble["sentence"])
        self.assertIn("SyntaxError", trouble["lastWords"][-1])

    def test_garbage(self):
        self.failure("""os.write(1, b'{"\\xff\\x00\\n'); input()""", "which is no JSON")

    def test_an_exception(self):
        failure = self.failure("{}['term']", "ended with exit code 1")
        self.assertEqual(failure["lastWords"][-1], "KeyError: 'term'")

    def test_a_signal(self):
        self.failure("os.kill(os.getpid(), 9)", "was ended by signal SIGKILL")

    def test_a_flood_of_messages(self):
        self.failure("""while True: print('{"type":"send","to":"n1","body":1}\\n' * 999)""",
                     "more than 100000 lines")

    def test_a_flood_of_its_own_output(self):
        self.failure("while True: os.write(2, bytes(60000))", "more than 256 MiB")

    def test_a_done_that_is_not_flushed(self):
        self.failure("""out = open(1, "w"); out.write('{"type":"done"}\\n'); input()""", "flush")

    def test_keep_going_waits_only_once_for_a_start_that_hangs(self) -> None:
        command = [sys.executable, "-S", "-c",
                   "import time; print(end='.', file=open('starts', 'a'), flush=True)\n"
                   "while True: time.sleep(1)"]
        code, report = grade(command, "--keep-going", folder=self.folder)
        self.assertEqual((code, (self.folder / "starts").read_text("utf-8")), (1, "."))
        self.assertIn("set a timer and return", report["failure"]["sentence"])
        self.assertNotIn("done", report["failure"]["sentence"])

    def test_many_short_sleeps_in_steps_that_it_finishes(self):
        command = python("""import time
while True: time.sleep(0.5); print('{"type":"done"}'); input()""")
        done = run("--", *command, folder=self.folder)
        self.assertEqual(done.returncode, 1, done.stderr)
        self.assertIn("sleeps in its steps", done.stdout)
        self.assertNotIn("does not finish", done.stdout)

    def test_the_children_of_a_program_that_ends(self):
        self.failure(FAMILY + "sys.exit(4)", "ended with exit code 4")

    def test_escapes_stay_text(self):
        command = python("""
words = b"\\x1b[2J\\x07\\xc2\\x9b\\xff<b>]]>\\n"
os.write(2, words)
os.write(1, words + b'{"' + words)
input()
""")
        done = run("--junit", "report.xml", "--", *command, folder=self.folder)
        self.assertEqual(done.returncode, 1, done.stderr)
        self.assertIn("\\x1b[2J", done.stdout)
        self.assertNotRegex(done.stdout + done.stderr, "[\x1b\x07\x9b]")
        tree = xml.etree.ElementTree.parse(self.folder / "report.xml")
        self.assertIsNotNone(tree.find(".//failure"))
        self.assertIsNone(tree.find(".//b"))

    def signalled(self, number):
        """The exit code and the output of a grader whose group gets a signal during a step."""
        # A stopped process neither computes nor sleeps, so only the signal ends its step.
        command = python(FAMILY + "os.kill(os.getpid(), signal.SIGSTOP)")
        with subprocess.Popen([PROGRAM, "grade", "--json", "--", *command], cwd=self.folder,
                              env={**os.environ, "TMPDIR": str(self.temporary)},
                              stdout=subprocess.PIPE, start_new_session=True) as grader:
            started = wait_until((self.folder / "started").exists)
            running = self.processes()
            os.killpg(grader.pid, number)
            output, _ = grader.communicate(timeout=PATIENCE)
        self.assertTrue(started)
        self.assertGreater(len(running), 3)
        return grader.returncode, output

    def test_ctrl_c_and_sigterm(self):
        for number in (signal.SIGINT, signal.SIGTERM):
            code, output = self.signalled(number)
            self.assertEqual((code, json.loads(output)["verdict"]), (130, "interrupted"))
            self.assert_nothing_is_left()
            (self.folder / "started").unlink()

    def test_a_grader_that_is_killed_leaves_no_process(self):
        code, _ = self.signalled(signal.SIGKILL)
        self.assertEqual(code, -signal.SIGKILL)
        self.assertTrue(wait_until(lambda: not self.processes()))
