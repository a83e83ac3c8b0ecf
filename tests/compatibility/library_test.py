"""Opens the files that each release's library wrote, with the programs in readers/."""
import os
import pathlib
import shlex
import shutil
import tempfile
import unittest

from compatibility.support import CORRECT, TESTS, check_sums, run
from support import programs
from support.marks import SLOW, mark

MARK = mark(tier=SLOW, needs=("raftlab", "raftlab_runtime", "installation"))


class Library(unittest.TestCase):
    def expect_success(self, *command):
        done = run(command)
        self.assertEqual(done.returncode, 0,
                         f"\n{shlex.join(map(str, command))}\n{done.stdout}{done.stderr}{CORRECT}")

    def test_an_installation_reads_messages_logs_snapshots_and_directories(self):
        check_sums()
        scratch = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        prefix, build = scratch / "installed", scratch / "build"
        os.environ.update(CMAKE_CXX_COMPILER_LAUNCHER=shutil.which("ccache") or "",
                          CCACHE_BASEDIR=str(scratch))
        self.expect_success("cmake", "--install", programs.build, "--prefix", prefix)
        self.expect_success("cmake", "-G", "Ninja", "-S", TESTS / "compatibility/readers",
                            "-B", build, f"-DCMAKE_PREFIX_PATH={prefix}", f"-DROOT={TESTS.parent}",
                            f"-DCMAKE_CXX_COMPILER={programs.compiler()}")
        self.expect_success("cmake", "--build", build, "--parallel", "2")
        self.expect_success("ctest", "--test-dir", build, "--output-on-failure", "--no-tests=error",
                            "--timeout", "300")
