"""What `./dev nightly` runs. Each job is a shell command that a developer can type, too."""

from __future__ import annotations

import itertools
import pathlib
import re
import subprocess

import mutants
import runtime_mutants
import server_mutants

ROOT = pathlib.Path(__file__).resolve().parent.parent
PRESETS = ("release", "sanitizers", "threads")
# This builds the programs that the searches run, and shows that they pass with the usual seeds.
BUILD = "./dev test --standard '^(node/Seeded.NoRunFails|cli/command_line.Server)$'"


def node_seeds(first: int, count: int) -> str:
    return (f"RAFTLAB_SEEDS={first}..{first + count - 1} "
            "build/release/node_test --gtest_filter='Seeded.NoRun*'")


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


def planted_mistakes() -> list[str]:
    runtime = sorted(runtime_mutants.PATCHES.glob("*.patch"))
    return [*(f"./dev mutants --runtime {patch.stem}" for patch in runtime),
            *(f"./dev mutants --server {patch.stem}" for patch in server_mutants.PATCHES),
            # A directed test finds each of these, so their hunts are short.
            *(f"./dev mutants {mutant.name} --seeds 1000" for mutant in mutants.all_mutants())]


def in_rotation() -> list[str]:
    """The jobs that take turns. Their kinds alternate, so that a first night has some of each."""
    tests = [job for preset in PRESETS for job in thorough_tests(preset)]
    rounds = itertools.zip_longest(tests, fuzzers(), planted_mistakes())
    return [job for jobs in rounds for job in jobs if job]
