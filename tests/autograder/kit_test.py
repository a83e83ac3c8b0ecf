"""What `raftlab grade --new` writes, and the pages of the manual, under the real grader."""

import ast
import os
import pathlib
import shutil
import subprocess
import sys
import tarfile
import tempfile
import unittest
import zipfile

from autograder.support import GRADING, PROGRAM, ROOT, grade, outcomes, run
from support import manual
from support.marks import SLOW, mark

MARK = mark(tier=SLOW, threads=True, each_alone=True)
SEEDS = f"1..{max(1, int(os.environ.get('RAFTLAB_EFFORT', 100)) // 100)}"
STEPS, _ = manual.steps(manual.page("grading") + manual.page("reference/grading"))
TEACHING = manual.sections(manual.page("teaching"))
NODE = shutil.which("node")


def with_methods(program, lines):
    """The program after a reader has put these methods into its class."""
    tree = ast.parse(program)
    raft, = (each for each in tree.body if isinstance(each, ast.ClassDef))
    raft.body += ast.parse("\n".join(["class Pasted:", *lines])).body[0].body
    return ast.unparse(tree).replace("import raftlab", "import random, raftlab")


class InAFolder(unittest.TestCase):
    def setUp(self):
        scratch = tempfile.TemporaryDirectory()
        self.addCleanup(scratch.cleanup)
        self.folder = pathlib.Path(scratch.name)

    def new(self, language):
        done = run("--new", language, folder=self.folder)
        self.assertEqual(done.returncode, 0, done.stderr)

    def assert_passes(self, *command):
        code, report = grade(command, "--seeds", SEEDS, folder=self.folder)
        self.assertIsNone(report["failure"])
        self.assertIn(code, (0, 3))  # with few seeds, a fault may never take effect
        self.assertLessEqual(set(outcomes(report).values()), {"passed", "inconclusive"})
        self.assertEqual((report["level"], report["solvesChallenge"], report["notes"]),
                         (3, True, []))

    def assert_asks_for_a_timer(self, *command):
        code, report = grade(command, folder=self.folder)
        self.assertEqual(code, 1)
        self.assertEqual(report["failure"]["sentence"], "Nobody became a candidate in 9 s.")
        self.assertIn("Set an election timer", report["failure"]["advice"])


class Skeletons(InAFolder):
    def test_the_python_skeleton_is_told_what_to_write(self):
        self.new("python")
        self.assert_asks_for_a_timer(sys.executable, "my_raft.py")

    def test_a_raft_with_asyncio_passes(self):
        self.assert_passes(sys.executable, ROOT / "tests/autograder/programs" / "asyncio_raft.py")

    @unittest.skipUnless(NODE, "node is not installed")
    def test_the_javascript_skeleton_fails_until_it_is_filled_in(self):
        self.new("javascript")
        self.assert_asks_for_a_timer(NODE, "my_raft.js")
        with open(self.folder / "my_raft.js", "a", encoding="utf-8") as program:
            program.write((ROOT / "tests/autograder/programs" / "filled.js").read_text("utf-8"))
        self.assert_passes(NODE, "my_raft.js")


class Page(InAFolder):
    def install(self):
        (self.folder / "bin").mkdir()
        (self.folder / "bin" / "raftlab").symlink_to(PROGRAM)
        (self.folder / "bin" / "python3").symlink_to(sys.executable)
        manual.ENVIRONMENT["PATH"] = f"{self.folder / 'bin'}:{os.environ['PATH']}"

    def follow(self, heading):
        commands, _ = manual.commands(TEACHING[heading])
        self.assertTrue(commands)
        for command in commands:
            self.assertEqual(manual.run(command, self.folder), "")

    @unittest.skipUnless(shutil.which("jq"), "jq is not installed")
    def test_a_teacher_grades_a_folder_into_one_table(self):
        self.install()
        archive = "raftlab-1.2.3-linux-x86_64.tar.gz"  # without the program, which is in PATH
        with tarfile.open(self.folder / archive, "w:gz") as packed:
            packed.add(GRADING, "raftlab-1.2.3/share/raftlab/grading")
        self.follow("1. Install the grader")
        correct, skeleton = ((GRADING / "python" / name).read_text("utf-8")
                             for name in ("reference.py", "my_raft.py"))
        files = {"Ada Lovelace/lab 1/raft/my_raft.py": correct, "Ada Lovelace/README": "",
                 "Ada Lovelace/lab 1/raft/a draft/my_raft.py": "", "bob/my_raft.py": skeleton,
                 "carol/my_raft.py": "", "dave.py": correct.replace("voted_for", "choice")}
        for name, text in files.items():
            path = self.folder / "submissions" / name
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_text(text, "utf-8")
        self.follow("3. Collect the submissions")
        # All tests take long for a program that works.
        shutil.rmtree(self.folder / "submissions" / "Ada Lovelace")
        (self.folder / "submissions" / "dave.py").unlink()
        self.follow("4. Grade")
        self.follow("5. Return feedback")
        for name in ("failure.yaml", "failure.html"):
            self.assertTrue((self.folder / "results" / "bob" / name).is_file())
        self.follow("Use Gradescope instead")
        with zipfile.ZipFile(self.folder / "autograder.zip") as autograder:
            self.assertCountEqual(autograder.namelist(), [archive, "setup.sh", "run_autograder"])

    @unittest.skipUnless(shutil.which("jq"), "jq is not installed")
    def test_odd_submissions_and_a_mistyped_flag_lose_no_result(self):
        self.install()
        work, results = self.folder / "submissions", self.folder / "results" / "bob"
        for name in ("bob", "eve"):
            (work / name).mkdir(parents=True)
        shutil.copy(GRADING / "python" / "my_raft.py", work / "bob" / "lab.py")
        shutil.copy(GRADING / "python" / "raftlab.py", work / "bob")
        (work / "bob.json").write_text("{}", "utf-8")

        def grade_all(topic):
            return subprocess.run(
                ["sh", GRADING / "grade-all.sh", "--topic", topic, "--html", "r.html"], check=False,
                cwd=self.folder, env=manual.ENVIRONMENT, capture_output=True, text=True)

        self.assertRegex(grade_all("election").stdout,
                         r'rule\n"bob","failed".*\n"eve","no program found",,0,,\n$')
        kept = {path.name: path.read_bytes() for path in results.iterdir()}
        self.assertLessEqual({"r.html", "failure.yaml", "report.json"}, set(kept))
        self.assertEqual(grade_all("chalenge").returncode, 2)
        self.assertEqual({path.name: path.read_bytes() for path in results.iterdir()}, kept)

    def test_a_reader_solves_the_challenge_and_sees_what_the_page_shows(self):
        self.install()
        program = self.folder / "my_raft.py"
        for step in STEPS:
            if isinstance(step, manual.Command):
                wrong = manual.run(step, self.folder)
                self.assertFalse(wrong, wrong)
            elif step.name == program.name:
                program.write_text(with_methods(program.read_text("utf-8"), step.lines), "utf-8")
        self.assertTrue((self.folder / "failure.html").is_file())

    def example(self, name, rest):
        """The report of the first test for a class of the page."""
        lines, = (step.lines for step in STEPS if getattr(step, "name", "") == name)
        source = "\n".join(["import asyncio, random, raftlab", *lines, rest])
        (self.folder / name).write_text(source, "utf-8")
        return grade([sys.executable, name], "--topic", "election", "--seeds", "1..1",
                     folder=self.folder, PYTHONPATH=str(GRADING / "python"))[1]

    def test_the_moved_raft_elects_a_leader(self):
        report = self.example("moved.py", """
    def request_vote(self, term, candidate):
        if term == self.term and self.voted_for is None:
            self.voted_for = candidate
        return (term, candidate) == (self.term, self.voted_for)
    def become_leader(self):
        self.state = "leader"
raftlab.run(Server)""")
        self.assertEqual(report["verdict"], "passed")

    def test_the_pings_are_answered(self):
        report = self.example("pings.py", "raftlab.run(Pings)")
        self.assertIn("[{'pong': 'n", str(report["failure"]["events"]))
