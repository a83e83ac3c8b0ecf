"""What `./dev nightly` and `./dev gate` run. Each job is a command that a developer can type."""

from __future__ import annotations

import itertools
import pathlib
import re
import subprocess
import zlib
from collections.abc import Iterator

import mutants
import runtime_mutants
import server_mutants

ROOT = pathlib.Path(__file__).resolve().parent.parent
PRESETS = ("release", "sanitizers", "threads")
# This builds the programs that the searches run, and shows that they pass with the usual seeds.
BUILD = ("./dev test --standard "
         "'^((node|simulator)/Seeded.NoRun|redis/Seeded.No|cli/command_line.Server$)'")
STORE_TESTS = "Seeded.*:SortedSets.FollowAModel*"
# The programs that take RAFTLAB_SEEDS, with their tests, and the seeds of about a minute.
GENERATORS = (("node_test", "Seeded.NoRun*", 1000), ("simulator_test", "Seeded.NoRun*", 1000),
              ("redis_test", STORE_TESTS, 100))
# A job that takes so many seconds, with its build, has failed.
USUAL_LIMIT = 20 * 60
LONG_LIMIT = 90 * 60
# These analyse or compile the whole project, or grade dozens of programs.
LONG_JOBS = re.compile(
    r"lint_with_the_analyzer|readme_on_a_bare|arm64/|determinism/the_program|"
    r"autograder/(course|verdicts)")


def limit_of(job: str) -> int:
    return LONG_LIMIT if LONG_JOBS.search(job) else USUAL_LIMIT


def git(*arguments: str) -> str:
    """Its output, which is empty outside a repository."""
    return subprocess.run(["git", *arguments], cwd=ROOT, capture_output=True, text=True,
                          check=False).stdout.strip()


def batches(first: int) -> Iterator[str]:
    """Gives the generators in turn the seeds from this one on, without end."""
    for program, tests, count in itertools.cycle(GENERATORS):
        yield (f"RAFTLAB_SEEDS={first}..{first + count - 1} "
               f"build/release/{program} --gtest_filter='{tests}'")
        first += count


def hunt(first: int, seconds: int) -> str:
    return (f"build/release/raftlab hunt --conformance --seeds {first}..{first + 10**8} "
            f"--time {seconds}s --out build/nightly/hunt")


def torment(seed: int, seconds: int) -> str:
    slowness = "--sync-time 100ms --round-trip 60ms " if seed % 3 == 2 else ""
    return (f"build/release/raftlab-server torment --seed {seed} --time {seconds}s {slowness}"
            "--out build/nightly/torment")


def filter_of(test: str) -> str:
    """Chooses all GoogleTests of this test's directory, or all tests of its script."""
    if found := re.match(r"\w+/(?=[A-Z])", test):
        return f"^{found[0]}[A-Z]"
    return f"^{test.partition('.')[0].replace('+', '[+]')}([.]|$)"


def thorough_tests(preset: str) -> list[str]:
    """The build must be configured."""
    listed = subprocess.run(["ctest", "--test-dir", ROOT / "build" / preset, "--show-only",
                             "--label-regex", "thorough"],
                            capture_output=True, text=True, check=True).stdout
    filters = {filter_of(test) for test in re.findall(r"Test +#\d+: (\S+)", listed)}
    return [f"./dev thorough {preset} '{each}'" for each in sorted(filters)]


def fuzzers() -> list[str]:
    return [f"./dev fuzz 60 {path.stem}" for path in sorted(ROOT.glob("src/**/*_fuzz.cpp"))]


def in_turns(commit: str, *kinds: list[str]) -> list[str]:
    """Alternates between the kinds, and begins each at a place that the commit decides.

    So a machine without a record of earlier nights runs some of each, and others for each commit.
    """
    start = zlib.crc32(commit.encode())
    rotated = (jobs[start % len(jobs):] + jobs[:start % len(jobs)] for jobs in kinds if jobs)
    return [job for jobs in itertools.zip_longest(*rotated) for job in jobs if job]


def planted_mistakes(commit: str) -> list[str]:
    runtime = sorted(runtime_mutants.PATCHES.glob("*.patch"))
    return in_turns(
        commit, [f"./dev mutants --runtime {patch.stem}" for patch in runtime],
        [f"./dev mutants --server {patch.stem}" for patch in server_mutants.PATCHES],
        # A directed test finds each of these, so their hunts are short.
        [f"./dev mutants {mutant.name} --seeds 1000" for mutant in mutants.all_mutants()])


def is_of_server(job: str) -> bool:
    return "release '^server/" in job


def in_rotation(commit: str) -> list[str]:
    tests = [job for preset in PRESETS for job in thorough_tests(preset)]
    return in_turns(commit, [job for job in tests if is_of_server(job)],
                    [job for job in tests if not is_of_server(job)], fuzzers())


def of_gate() -> list[str]:
    """The server's tests come first, since its faults cost data."""
    return sorted(thorough_tests("release"), key=lambda job: not is_of_server(job))
