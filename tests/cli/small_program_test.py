"""The small program that the first ./raftlab builds does what the whole program does."""
import pathlib
import re
import shlex
import subprocess
import tempfile
import unittest

from support.marks import QUICK, SLOW, mark
from support.programs import ROOT, program

MARK = mark(tier=SLOW, needs=("raftlab", "raftlab-small"), sanitizers=False)

POSIX = {"fcntl.h", "sched.h", "signal.h", "sys/ioctl.h", "sys/stat.h", "unistd.h"}
LIBRARIES = re.compile(r"(yaml-cpp|nlohmann|CLI|editline)/|zlib\.h|[a-z_]+$")
GAME = b"SetX=10\nstop leader\nwhy is SetX=10 committed?\nsave game.yaml\n"


def outcome(name, line):
    """Both run under one name, as ./raftlab runs them."""
    with tempfile.TemporaryDirectory() as folder:
        done = subprocess.run(["./raftlab", *shlex.split(line)], executable=program(name),
                              cwd=folder, timeout=300, capture_output=True, check=False,
                              input=GAME)
        files = {path.name: path.read_bytes() for path in pathlib.Path(folder).iterdir()}
    return done.returncode, done.stdout, done.stderr, files


def sources_of(path, found):
    """Adds this file and those of ours that it includes."""
    if path not in found:
        found.add(path)
        for name in re.findall(r'^#include "(.+)"', path.read_text("utf-8"), re.M):
            sources_of(pathlib.Path(name) if name[0] == "/" else next(ROOT.glob(f"src/*/{name}")),
                       found)


@mark(tier=QUICK, needs=("raftlab",))
class Help(unittest.TestCase):
    def test_the_text_that_needs_no_build_is_the_programs_own(self):
        text = (ROOT / "src/laboratory/cli/help.txt").read_bytes()
        for line in ("", "--help", "-h", "help"):
            self.assertEqual(outcome("raftlab", line)[:2], (0, text),
                             "to renew it: build/release/raftlab --help > "
                             "src/laboratory/cli/help.txt")


@mark(needs=("challenge_example", "challenge_example_small"))
class Example(unittest.TestCase):
    def test_both_builds_tell_one_story_with_the_command_at_index_1(self):
        small = outcome("challenge_example_small", "")
        self.assertEqual(small, outcome("challenge_example", ""))
        self.assertEqual(small[0], 0)
        self.assertEqual(set(re.findall(rb"\d+\^\d+", small[1])), {b"1^1"})
        self.assertIn(b"1^1 (SetX=10)", small[1])


class SmallProgram(unittest.TestCase):
    def expect_same(self, code, *lines):
        for line in lines:
            with self.subTest(line):
                small = outcome("raftlab-small", line)
                self.assertEqual(small, outcome("raftlab", line))
                self.assertEqual(small[0], code, small[2])

    def test_the_demo_and_what_it_suggests(self):
        demo = outcome("raftlab-small", "demo")[1].decode()
        suggested = re.findall(r"^  \./raftlab ((?:play|why).*)", demo, re.M)
        self.assertEqual(len(suggested), 2)
        self.expect_same(0, "demo", *suggested)

    def test_the_other_subcommands_and_their_flags(self):
        self.expect_same(
            0, "list", "list --json", "show minority-leader", "run paper partitions snapshots",
            "run minority-leader --json --seed 7", "run minority-leader --html a.html",
            "run minority-leader --mermaid 0ms..100ms", "demo --ascii --width 60", "run --help",
            "play --help")

    def test_mistakes(self):
        self.expect_same(2, "run", "run nowhere", "run minority-leader --sed 1", "show a b",
                         "list hunt", "why minority-leader nonsense", "run a --json --quiet")

    def test_it_leaves_many_seeds_to_the_whole_program(self):
        code, _, said, _ = outcome("raftlab-small", "run minority-leader --seeds 1..2")
        self.assertEqual(code, 2)
        self.assertIn(b"needs the whole program", said)

    def test_it_needs_no_header_of_linux(self):
        found = set()
        for unit in pathlib.Path(program("raftlab-small")).parent.glob("small_*.cpp"):
            sources_of(unit, found)
        self.assertIn(ROOT / "src/laboratory/sim/world.cpp", found)
        for path in found:
            text = re.sub(r"#ifdef __linux__.*?#e(lse|ndif)", "", path.read_text("utf-8"),
                          flags=re.S)
            for header in re.findall(r"^#include <(.+)>", text, re.M):
                self.assertTrue(header in POSIX or LIBRARIES.match(header), f"{path}: {header}")
