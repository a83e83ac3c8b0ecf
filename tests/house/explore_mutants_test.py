"""`raftlab explore` finds planted mistakes, and each finding replays.

Each mutant is the built program with another core, which takes seconds to compile.
"""
import pathlib
import re
import shutil
import subprocess

from support.cli import PROGRAM, ROOT, Cli
from support.marks import THOROUGH, mark
from support.programs import compiler

MARK = mark(tier=THOROUGH, needs=("raftlab",))


class Mutants(Cli):
    def call(self, code, *command):
        done = subprocess.run(command, cwd=self.folder, capture_output=True, text=True, check=False)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return " ".join(done.stdout.split())

    def build(self, name):
        core = shutil.copytree(ROOT / "src/core/raft", self.folder / "src/core/raft")
        self.call(0, "env", f"GIT_CEILING_DIRECTORIES={self.folder.parent}", "git", "apply",
                  ROOT / "tests/mutants" / f"{name}.patch")
        sources = sorted(each.name for each in core.glob("*.cpp") if "_test" not in each.name)
        self.file("core.cpp", "".join(f'#include "raft/{each}"\n' for each in sources))
        cache = ["ccache"] if shutil.which("ccache") else []
        self.call(0, *cache, compiler(), "-std=c++23", "-w", "-Isrc/core", "-c", "core.cpp")
        build = pathlib.Path(PROGRAM).parent
        libraries = [each for each in sorted(build.glob("libraftlab_*.a"))
                     if not re.search("_raft|_test", each.name)]
        # The core comes last, so that the linker keeps the optimised copy of an inline function.
        self.call(0, compiler(), "-o", "mutant", *build.glob("CMakeFiles/raftlab.dir/**/*.o"),
                  *build.glob("CMakeFiles/raftlab_solution.dir/**/*.o"),
                  "-Wl,--start-group", *libraries, "-Wl,--end-group", "core.o", "-lyaml-cpp",
                  "-lfmt", "-lz", "-ledit")

    def finds(self, name, flags, finding):
        self.build(name)
        out = self.call(1, "./mutant", "explore", "--out", "found.yaml", *flags.split())
        self.assertIn(finding, out)
        self.assertIn("is violated", self.call(1, "./mutant", "run", "found.yaml"))
        self.assertIn("nothing was violated", self.call(0, PROGRAM, "run", "found.yaml"))
        return out

    def violates(self, name, flags, steps, what):
        return self.finds(name, flags + " --judge properties",
                          f"A run of {steps} steps reaches a violation of {what}.")

    def test_commit_of_earlier_term(self):
        self.violates("commit-of-earlier-term", "--terms 4 --commands 2 --in-flight 2 --no-op off",
                      20, "LeaderCompleteness")

    def test_candidate_returns_to_an_old_term(self):
        self.violates("candidate-returns-to-an-old-term", "--crashes 1 --no-op off", 8,
                      "ElectionSafety")

    def test_vote_not_written(self):
        self.violates("vote-not-written", "--crashes 1", 12, "ElectionSafety")
        self.assertIn("a violation of an invariant", self.call(1, "./mutant", "explore"))

    def test_old_leader_obeyed(self):
        self.violates("old-leader-obeyed", "--terms 3 --commands 0", 12, "LeaderCompleteness")

    def test_votes_of_old_election_count_although_the_search_would_drop_them(self):
        out = self.violates("votes-of-old-election-count", "", 7, "ElectionSafety")
        self.assertIn("the search kept them in flight", out)

    def test_acknowledges_all_it_has(self):
        self.violates("acknowledges-all-it-has", "--terms 3 --commands 0 --heartbeats 1", 12,
                      "LeaderCompleteness")
        self.assertIn("hold in all states", self.call(0, "./mutant", "explore"))

    def test_own_vote_forgotten(self):
        self.violates("own-vote-forgotten", "--slow-disks --crashes 1", 11, "ElectionSafety")

    def test_candidacy_before_durable(self):
        self.violates("candidacy-before-durable", "--slow-disks --crashes 1", 8, "ElectionSafety")

    def test_a_failed_assertion_is_a_finding(self):
        self.finds("gap-accepted", "", "reaches a failed assertion")
