"""tests/run.py finds tests, runs them and tells their skips. It runs here beside small tests."""

import os
import pathlib
import shutil
import subprocess
import sys
import tempfile
import unittest

from support.programs import ROOT

CASES = """\
import unittest
from support.marks import SLOW, THOROUGH, mark
from support.programs import program
from support.skips import need

MARK = mark(threads=True)

class Some(unittest.TestCase):
    def test_passes(self): print(program("raftlab-server"))
    def test_skips(self): self.skipTest("no\\nterminal")
    @mark(tier=THOROUGH, serial=True, timeout=9)
    def test_fails(self): self.fail()

@mark(tier=SLOW, sanitizers=False, computes=True)
class Absent(unittest.TestCase):
    @classmethod
    def setUpClass(cls): need(False, "Go")
    def test_it(self): pass

if __name__ == "__main__":
    unittest.main()
"""
NETWORKS = """\
import os, socket
from support.process import OWN_NETWORK, ProcessTest, isolate, outside

class Some(ProcessTest):
    def test_it(self):
        print(os.readlink(OWN_NETWORK))
        with outside(): print(os.readlink(OWN_NETWORK))
        print(os.readlink(OWN_NETWORK))
        address = ("127.0.0.1", self.port())
        with socket.create_server(address), socket.create_connection(address): pass
        if not isolate(): self.skipTest("no namespaces")
"""
FILE = "tests/server/new_test.py"


class EntryPoint(unittest.TestCase):
    def setUp(self):
        self.root = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory())).resolve()
        shutil.copytree(ROOT / "tests/support", self.root / "tests/support")
        shutil.copy(ROOT / "tests/run.py", self.root / "tests")
        (self.root / FILE).parent.mkdir()
        (self.root / FILE).write_text(CASES, "utf-8")

    def call(self, *words):
        """The exit code, and the lines that are meant for people or CMake."""
        done = subprocess.run([sys.executable, "tests/run.py", *words], cwd=self.root, text=True,
                              capture_output=True, check=False)
        return done.returncode, [line for line in done.stdout.splitlines()
                                 if line not in ("", "CTEST_FULL_OUTPUT")]

    def test_a_new_file_is_listed_with_its_marks(self):
        run = f"PROGRAMS raftlab-server RUN {FILE}"
        self.assertEqual(self.call("--list"), (0, [
            f"server/new.Some.fails THOROUGH THREADS WAITS SERIAL TIMEOUT 9 {run} Some.test_fails",
            f"server/new THREADS WAITS {run} Some.test_passes Some.test_skips",
            f"server/new.Absent SLOW THREADS NO_SANITIZERS {run} Absent"]))

    def test_a_file_with_a_mistake_or_without_cases_is_a_test_that_fails(self):
        for text in ("nonsense(", "", CASES.replace("threads=", "thread="),
                     CASES.replace("threads=True", "needs=('raftlb',)")):
            (self.root / FILE).write_text(text, "utf-8")
            self.assertEqual(self.call("--list"),
                             (0, [f"server/new WAITS PROGRAMS raftlab-server RUN {FILE}"]))
            self.assertEqual(self.call(FILE), (1, []))

    def test_a_program_is_in_the_build_unless_it_is_named(self):
        for flags, path in [((), "build/release/raftlab-server"),
                            (("--build", "b"), "b/raftlab-server"),
                            (("--program", "raftlab-server=other"), "other")]:
            self.assertEqual(self.call(*flags, FILE, "Some.test_passes"),
                             (0, [str(self.root / path)]))

    def test_servers_get_their_own_network_and_downloads_get_the_machines(self):
        (self.root / FILE).write_text(NETWORKS, "utf-8")
        code, (before, outside, after, *_) = self.call(FILE)
        if code == 77:
            self.skipTest("this process may not make namespaces")
        self.assertEqual((code, outside, after), (0, os.readlink("/proc/self/ns/net"), before))
        self.assertNotEqual(before, outside)

    def test_skips_are_told_and_are_no_pass(self):
        case, whole = "SKIPPED: Some.test_skips: no terminal", "SKIPPED: Absent: not installed: Go"
        script = shutil.copy(self.root / FILE, self.root / "tests/old_test.py")
        for way in ([FILE], ["--script", script]):
            with self.subTest(way):
                self.assertEqual(self.call(*way, "Some.test_skips", "Absent"), (77, [case, whole]))
                code, lines = self.call(*way, "Some.test_passes", "Absent")
                self.assertEqual((code, lines[1:]), (0, [whole]))
                self.assertEqual(self.call(*way, "Some.test_fails", "Absent"), (1, [whole]))
                self.assertEqual(self.call(*way, "Some.test_passes", "Misspelt")[0], 1)

    def test_the_real_tests_are_listed_without_optional_modules(self):
        def listed(*flags):
            return subprocess.run([sys.executable, *flags, ROOT / "tests/run.py", "--list"],
                                  capture_output=True, text=True, check=True).stdout.splitlines()
        bare = listed("-S")  # which hides all modules but Python's own
        self.assertEqual(bare, listed())
        self.assertEqual([line for line in bare if line.endswith(".py")], [], "they have no case")
