"""solution/, as its README's reader uses it, and as the grader's sample solution in C++."""
import pathlib
import re
import shutil
import subprocess
import tempfile
import unittest

from autograder.support import GRADING, PATIENCE, ROOT, grade, outcomes
from support.marks import SLOW, THOROUGH, mark
from support.programs import program

MARK = mark(tier=SLOW, sanitizers=False, each_alone=True)
README = (ROOT / "solution/README.md").read_text("utf-8")
WARNINGS = "-Wall -Wextra -Wpedantic -Wshadow"
ENTRY = r'\(term=1, index=1, command="SetX=10"\)'
# What each scenario prints, in this order.
EVENTS = {
    "Example 1": ("10: Node A times out", "12: Node B .* votes for A", "13: Node C .* votes for A",
                  "14: Node A .* becomes Leader of term 1"),
    "Example 2": ('Client sends command "SetX=10" to A', *(f"{n} appends {ENTRY}" for n in "ABC"),
                  "A commits index 1", "Client receives the acknowledgement",
                  *(f"{n} applies the committed {ENTRY}" for n in "BC")),
    "Example 3": ("Node A suddenly stops responding", "Node [BC] .* becomes Leader of term 2",
                  "Node A is a Follower of Leader [BC] in term 2"),
    "Split vote": ("Node A .* 2 of 4", "Node B .* 2 of 4", "becomes Leader of term 2"),
    "partition": ("cuts A, B off", 'acknowledgement of "SetX=12"', "heals", "A deletes .*SetX=11"),
}


class Solution(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()), "a copy")
        shutil.copytree(ROOT / "solution", self.folder)
        self.output("make clean")

    def call(self, command):
        return subprocess.run(command, shell=True, cwd=self.folder, capture_output=True, text=True,
                              timeout=PATIENCE, check=False)

    def output(self, command):
        done = self.call(command)
        self.assertEqual((done.returncode, done.stderr), (0, ""), command + "\n" + done.stdout)
        return done.stdout

    def follow_the_readme(self, compiler):
        main = self.folder / "main.cpp"
        [scenario] = re.findall(r"(?s)```cpp\n(.*?)```", README)
        text = main.read_text("utf-8").replace("void playAll", scenario + "void playAll")
        main.write_text(text.replace("}\n\nint main", "majorityStops(seed);}\nint main"), "utf-8")
        commands = re.findall(r"(?m)^\$ (make.*)\n((?:[^$`].*\n)*)", README)
        printed = [self.output(f"{command} CXX={compiler} CXXFLAGS='{WARNINGS}'")
                   for command, _ in commands]
        self.assertEqual(len(printed), 2)
        for (_, shown), told in zip(commands, printed):
            for part in shown.split("...\n"):
                self.assertIn(part, told)
        *stories, added, summary = printed[0].split("\n\n")
        for story, (title, events) in zip(stories, EVENTS.items(), strict=True):
            self.assertRegex(story, r"[\s\S]*".join((title, *events)))
        self.assertRegex(added, r'(?s)130: Node B starts.*acknowledgement of "SetY=1"')
        self.assertRegex(summary, "(?s)" + ".*".join((*EVENTS, "SetX=11 is not ack", "nobody")))
        self.assertLess(summary.count("\n"), 24)

    def edit(self, name, old, new):
        text = (self.folder / name).read_text("utf-8")
        self.assertIn(old, text)
        (self.folder / name).write_text(text.replace(old, new), "utf-8")

    def test_the_program_raftlab_plays_the_same_without_a_compiler(self):
        self.assertEqual(self.output(f"PATH= '{program('raftlab')}' solution 7"),
                         self.output("make -s raft && ./raft 7"))

    def test_the_summary_tells_what_the_nodes_did(self):
        self.edit("node.h", "host.acknowledge(request.mapped());", "{}")
        self.assertIn("SetX=10 is not acknowledged, and is applied by A, B, C", self.output("make"))

    def test_two_sides_of_a_partition_do_not_compile(self):
        self.edit("main.cpp", 'partition({"A", "B"})', 'partition({{"A"}, {"B", "C"}})')
        done = self.call("make raft")
        self.assertNotEqual(done.returncode, 0)
        self.assertIn("name only one side", done.stderr)

    def test_a_failing_seed_can_be_watched(self):
        self.edit("node.h", "log.resize(index - 1);", "")
        command = re.search(r"to watch it: (.*)", self.call("make test").stdout)[1]
        done = self.call(command)
        self.assertEqual(done.returncode, 1)
        self.assertIn("becomes Leader", done.stdout)
        self.assertIn("tests.cpp:", done.stderr)

    @mark(tier=THOROUGH)
    def test_a_copy_tests_and_grades_its_own_node(self):
        self.edit("node.h", "host.persist(*this);\n    resetElectionTimer();  //",
                  "resetElectionTimer();  //")
        self.assertIn("aCandidateVotesForItself", self.call("make test").stdout)
        done = self.call(f"make grade CXXFLAGS=-O0 RAFTLAB='{program('raftlab')}'")
        self.assertNotEqual(done.returncode, 0)
        self.assertTrue((self.folder / "failure.yaml").exists(), done.stdout + done.stderr)

    def test_with_gcc(self):
        self.follow_the_readme("g++")
        self.assertEqual(len({self.output(f"./raft {seed}") for seed in (1, *range(1, 51))}), 50)
        for wrong in ("x", "-1", "''", "1 2", "99999999999"):
            done = self.call(f"./raft {wrong}")
            self.assertEqual((done.returncode, done.stdout), (1, ""))
            self.assertIn("./raft 7", done.stderr)

    @unittest.skipUnless(shutil.which("clang-22"), "clang 22 is missing (clang-22)")
    @mark(tier=THOROUGH)
    def test_with_clang(self):
        self.follow_the_readme("clang++-22")

    @mark(tier=THOROUGH)
    def test_its_node_passes_the_grader_strictly(self):
        self.output(f"g++ -std=c++23 -O1 -Wall -Wextra -o reference '{GRADING}/cpp/reference.cpp'")
        code, report = grade(["./reference"], "--strict", folder=self.folder)
        self.assertEqual((code, report["failure"], report["level"], report["notes"]),
                         (0, None, 3, []))
        self.assertEqual(set(outcomes(report).values()), {"passed"})
        self.assertIn("figure-8", outcomes(report))
