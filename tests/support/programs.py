"""Where the programs under test are. tests/run.py sets this before it imports a test."""

import importlib
import pathlib
import re

ROOT = pathlib.Path(__file__).resolve().parents[2]
# What a test may need: targets of CMake, each with its place in the folder of a build.
PLACES = {
    "raftlab": "raftlab",
    "raftlab-small": "raftlab-small",
    "raftlab-server": "raftlab-server",
    "raftlab_runtime": "libraftlab_runtime.a",
    "bank": "examples/bank",
    "database": "examples/database",
    "gated_member": "gated_member",
    "challenge_example": "examples/challenge_example",
    "challenge_example_small": "examples/challenge_example_small",
    "counter": "counter",  # no build has it: house/install makes it from docs/runtime.md
    "installation": ".",  # no target, but all that `cmake --install` takes
}

build = ROOT / "build" / "release"
given = {}


def give(name, path):
    if name not in PLACES:
        raise SystemExit(f"there is no program '{name}'; expected one of: {', '.join(PLACES)}")
    given[name] = pathlib.Path(path).resolve()


def program(name):
    """The program's path. It need not exist, since CMake lists the tests before it builds."""
    return given.get(name, build / PLACES[name])


def compiler():
    """The C++ compiler of the build."""
    cache = (build / "CMakeCache.txt").read_text("utf-8")
    return re.search(r"^CMAKE_CXX_COMPILER:\w+=(.*)", cache, re.M)[1]


def module(name):
    """A module of Python that is imported at its first use, so that CMake can list its tests."""
    class Lazy:
        def __getattr__(self, attribute):
            return getattr(importlib.import_module(name), attribute)
    return Lazy()
