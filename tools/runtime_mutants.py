"""Plants mistakes in the runtime, one at a time: do the simulator's seeded runs find each?

usage: runtime_mutants.py [NAME...] [--effort PERCENT]    build and run each, all if none is named
       runtime_mutants.py --check                         whether each patch still applies

A mutant is a file of tests/mutants/runtime/: a line `What:`, then a patch of the real sources. The
tests Seeded.NoRun* search for it, with RAFTLAB_EFFORT at PERCENT. More lines may follow `What:`:

    Test:   SUITE.NAME    instead, each such test of node/ or the server must find it on its own
    Effort: PERCENT       it must be found with at most this effort; CI has 100

Exit code 1: a mutant is not found, or a patch does not apply.
"""
import argparse
import os
import pathlib
import re
import shutil
import subprocess
import sys

import mutants

PATCHES = mutants.PATCHES / "runtime"
TREE = mutants.WORK / "runtime"  # a copy of the sources, with its own build folder
BUILD = TREE / "build" / "release"
SEEDED = "Seeded.NoRun*"


def header(patch: pathlib.Path, key: str) -> list[str]:
    """Returns the value of each line that begins with the key."""
    return re.findall(rf"^{key}: *(.*?) *$", patch.read_text(encoding="utf-8"), re.M)


def known_tests() -> dict[str, str]:
    """Returns the program that has each test."""
    return {".".join(name): f"{floor}_test" for floor in ("simulator", "torment", "redis", "node")
            for source in mutants.ROOT.glob(f"src/*/{floor}/**/*_test.cpp")
            for name in re.findall(r"^TEST(?:_F)?\((\w+),\s*(\w+)\)",
                                   source.read_text(encoding="utf-8"), re.M)}


def git_apply(patch: pathlib.Path, folder: pathlib.Path, *flags: str) -> str:
    """Returns what git says against it, or nothing."""
    return str(mutants.Mutant(patch).apply(folder, *flags))


def check(patches: list[pathlib.Path]) -> bool:
    """Prints a complaint a line."""
    complaints = []
    tests = known_tests()
    for patch in patches:
        where = patch.relative_to(mutants.ROOT)
        if not patch.read_text(encoding="utf-8").startswith("What:"):
            complaints.append(f"{where}: it does not begin with a line `What:`")
        complaints += [f"{where}: there is no test '{test}'; expected SUITE.NAME"
                       for test in header(patch, "Test") if test not in tests]
        complaints += [f"{where}: the effort is '{effort}'; expected a number such as 100"
                       for effort in header(patch, "Effort") if not effort.isdecimal()]
        if wrong := git_apply(patch, mutants.ROOT, "--check"):
            complaints.append(f"{where}: it does not apply any more; plant the mistake in the code "
                              f"as it is now\n  {wrong}")
    print("\n".join([*complaints, f"mutants: {len(patches)}, {len(complaints)} complaints"]))
    return not complaints


def cmake(*arguments: str, tree: pathlib.Path = TREE) -> None:
    # With the checkout's preset and relative paths, a compiler cache has most objects already.
    done = subprocess.run(["cmake", *arguments], cwd=tree, capture_output=True, text=True,
                          env=dict(os.environ, CCACHE_BASEDIR=str(tree)))
    if done.returncode != 0:
        sys.exit(f"{done.stdout}{done.stderr}mutants: {tree} cannot be built, see above")


def configure() -> None:
    mutants.copy_sources(TREE)
    cmake("--preset", "release", "-DRAFTLAB_BUILD_TESTS=ON", "-DRAFTLAB_APART=wal;node;redis",
          f"-DCMAKE_CXX_COMPILER={os.environ.get('CXX', 'g++')}",
          f"-DCMAKE_CXX_COMPILER_LAUNCHER={shutil.which('ccache') or ''}")


def search(tests: str, effort: int) -> str | None:
    """Builds the copy as it is, and returns the first failure of those tests."""
    program = known_tests().get(tests, "node_test")
    cmake("--build", str(BUILD), "--target", program)
    done = subprocess.run([BUILD / program, f"--gtest_filter={tests}", "--gtest_fail_fast"],
                          env=dict(os.environ, RAFTLAB_EFFORT=str(effort)),
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT, errors="replace")
    if done.returncode == 0:
        return None
    found = re.search(r"ms: (seed \d+)$.*?FAILURE: ([^\n]*)", done.stdout, re.M | re.S)
    return f"{found[1]}: {found[2]}" if found else f"the test ends with code {done.returncode}"


def is_found(patch: pathlib.Path, effort: int) -> bool:
    mutants.copy_sources(TREE)
    if wrong := git_apply(patch, TREE):
        sys.exit(f"mutants: {patch.stem} does not apply:\n{wrong}")
    effort = min([effort, *map(int, header(patch, "Effort"))])
    failures = {test: search(test, effort) for test in header(patch, "Test") or [SEEDED]}
    for test, failure in failures.items():
        print(f"{patch.stem}: {failure or 'NOT FOUND'} ({test})", flush=True)
    return all(failures.values())


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("names", nargs="*")
    parser.add_argument("--effort", type=int, default=1000)
    parser.add_argument("--check", action="store_true")
    arguments = parser.parse_args()
    known = {patch.stem: patch for patch in sorted(PATCHES.glob("*.patch"))}
    for name in set(arguments.names) - set(known):
        sys.exit(f"mutants: there is no mutant '{name}'; expected one of {', '.join(known)}")
    chosen = [known[name] for name in arguments.names or known]
    if arguments.check:
        sys.exit(0 if check(chosen) else 1)
    configure()
    for test in sorted({test for patch in chosen for test in header(patch, "Test") or [SEEDED]}):
        if failure := search(test, 100):
            sys.exit(f"mutants: a run fails without any planted mistake: {failure}")
    found = [is_found(patch, arguments.effort) for patch in chosen]
    sys.exit(0 if all(found) else 1)


if __name__ == "__main__":
    main()
