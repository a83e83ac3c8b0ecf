"""The grader passes etcd's raft, and tells PySyncObj the fault that its source shows."""
import importlib.metadata
import os
import pathlib
import shutil
import subprocess
import sys
import tempfile
import unittest

from autograder.support import ROOT, grade, outcomes
from support.marks import SLOW, THOROUGH, mark

MARK = mark(tier=SLOW, sanitizers=False, each_alone=True)
ADAPTERS = ROOT / "tests/autograder/programs"
GOPATH = pathlib.Path("/usr/share/gocode")
SEEDS = f"1..{max(3, 3 * int(os.environ.get('RAFTLAB_EFFORT', '100')) // 100)}"


def go(*command):
    """What a tool of Go prints. It uses Debian's sources, and no network."""
    env = {**os.environ, "GO111MODULE": "off", "GOPATH": str(GOPATH), "GOFLAGS": "",
           "CGO_ENABLED": "0"}
    done = subprocess.run(command, cwd=ADAPTERS / "etcd", env=env, text=True, check=False,
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
    if done.returncode != 0:
        raise AssertionError(f"{command} failed:\n{done.stdout}")
    return done.stdout


def version_of(package):
    try:
        return importlib.metadata.version(package)
    except importlib.metadata.PackageNotFoundError:
        return None


@unittest.skipUnless(shutil.which("go") and shutil.which("gofmt"), "Go is missing (golang-go)")
@unittest.skipUnless((GOPATH / "src/go.etcd.io/etcd/raft").is_dir(),
                     "etcd's raft is missing (golang-etcd-server-dev)")
class Etcd(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        folder = tempfile.TemporaryDirectory()
        cls.addClassCleanup(folder.cleanup)
        cls.program = pathlib.Path(folder.name) / "etcd-raft"
        go("go", "build", "-o", cls.program)

    def expect_pass(self, *flags):
        code, report = grade([self.program, *flags], "--seeds", SEEDS)
        self.assertIsNone(report["failure"])
        self.assertEqual(set(outcomes(report).values()), {"passed"}, report)
        self.assertEqual((code, report["level"], report["solvesChallenge"]), (0, 2, True))
        self.assertEqual(report["notes"], [])  # such as that two runs of one seed differ

    def test_it_passes(self):
        self.expect_pass()

    @mark(tier=THOROUGH)
    def test_it_passes_with_pre_vote_and_check_quorum(self):
        self.expect_pass("-prevote")

    def test_gofmt_and_vet_accept_the_adapter(self):
        self.assertEqual(go("gofmt", "-d", "."), "")
        self.assertEqual(go("go", "vet"), "")


@unittest.skipUnless(version_of("pysyncobj") == "0.3.11",
                     "PySyncObj 0.3.11 is missing (python3-pysyncobj of Debian 12)")
@mark(tier=THOROUGH)
class PySyncObj(unittest.TestCase):
    def test_it_solves_the_challenge_but_forgets_its_term_and_vote(self):
        # The journal holds the log and the commit index. Lines 156 and 157 of syncobj.py begin
        # each start in term 0, without a vote.
        code, report = grade([sys.executable, ADAPTERS / "pysyncobj_adapter.py"], "--seeds", "1..3")
        self.assertEqual((code, report["level"], report["solvesChallenge"]), (1, 2, True))
        self.assertEqual(report["failure"]["rule"], "stored")
        self.assertEqual(outcomes(report)["restart"], "failed")
        self.assertEqual(outcomes(report)["disorder"], "skipped")
