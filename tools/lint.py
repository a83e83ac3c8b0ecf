"""Lints new files with clang-tidy, ESLint and flake8, and Python that is no test with mypy.

usage: lint.py INCLUDE [COMMIT] [--no-analyzer]

INCLUDE is the folder `include` of a configured build. A file is new unless lint_exempt.txt names
it. Each C++ file is also compiled alone, and clang's static analyzer follows its paths: with COMMIT
only those that differ from it, and with --no-analyzer none.
"""

from __future__ import annotations

import concurrent.futures
import itertools
import os
import re
import subprocess
import sys

from lint_batches import in_batches
from lint_cpp import COMPILE_ONLY, ROOT, Command, Linter, Unit, alone, findings, in_groups
from lint_js import eslint

CPP = (".cpp", ".h")
SCRIPTS = (".js", ".mjs", ".ts")
LUA_HEADERS = "/usr/include/lua5.1"
GRADING_MODULE = ROOT / "grading" / "cpp"  # a test's filled.cpp includes it as a student does


def exempt() -> set[str]:
    lines = (ROOT / "tools" / "lint_exempt.txt").read_text("utf-8").splitlines()
    return {line for line in lines if not line.startswith("#")}


def git(command: str, *arguments: str) -> list[str]:
    """The paths that git lists. Ends the program with git's words if it fails."""
    done = subprocess.run(["git", command, "-z", *arguments], cwd=ROOT, capture_output=True,
                          text=True, check=False)
    if done.returncode != 0:
        print(f"lint: git {command} failed: {done.stderr.strip()}", file=sys.stderr)
        sys.exit(2)
    return done.stdout.split("\0")[:-1]


def files(commit: str | None) -> list[str]:
    """All of the linters' languages, or those that differ from the commit."""
    changed = ("--name-only", "--find-renames=100%", "--diff-filter=r")  # not only moved
    known = git("diff", *changed, commit, "--") if commit else git("ls-files")
    paths = {*known, *git("ls-files", "--others", "--exclude-standard")}
    return sorted(path for path in paths
                  if path.endswith((*CPP, *SCRIPTS, ".py")) and (ROOT / path).is_file())


def new_files(commit: str | None) -> list[str]:
    return sorted(set(files(commit)) - exempt())


def is_test(path: str) -> bool:
    return re.search(r"^tests/|_test(_support)?\.py$", path) is not None


def python_commands(paths: list[str]) -> list[Command]:
    found = []
    python = [path for path in paths if path.endswith(".py")]
    if python:
        found.append([sys.executable, "-m", "flake8", "--max-line-length=100", *python])
    # By directory, since mypy refuses two modules of one name. They may call exempt modules.
    typed: dict[str, list[str]] = {}
    for path in itertools.filterfalse(is_test, python):
        typed.setdefault(os.path.dirname(path), []).append(path)
    found += [[sys.executable, "-m", "mypy", "--strict", "--allow-untyped-calls",
               "--follow-imports=silent", "--cache-dir=build/mypy", *together]
              for together in typed.values()]
    return found


def announce(what: str, units: list[Unit]) -> None:
    total = sum(len(unit.paths) for unit in units)
    cached = sum(len(unit.paths) for unit in units if unit.has_passed())
    counts = f"{total - cached} to check, {cached} with a cached pass" if total else "none"
    print(f"lint: {what}: {counts}", flush=True)


def cpp_units(linter: Linter, paths: list[str], commit: str | None,
              with_analyzer: bool) -> list[Unit]:
    """Those that have no cached pass. Says how many files that are."""
    groups = in_groups([path for path in paths if path.endswith(CPP)])
    singles = alone([path for path in new_files(commit) if with_analyzer and path.endswith(CPP)])
    if with_analyzer or commit:
        # An exempt file gets no lint, but neither the build's units nor precompiled headers must
        # hide what it lacks.
        singles += [Unit([path], COMPILE_ONLY) for path in sorted(exempt() & set(files(commit)))
                    if path.startswith("src/") and path.endswith(CPP if commit else ".h")]
    linter.find_marks(groups + singles)
    announce("C++ files by directory", groups)
    announce(f"C++ files alone, changed since {commit}" if commit else "C++ files alone", singles)
    return [unit for unit in groups + singles if not unit.has_passed()]


def main(include: str, commit: str | None = None, *, with_analyzer: bool) -> int:
    os.environ["CPLUS_INCLUDE_PATH"] = f"{LUA_HEADERS}:{GRADING_MODULE}"
    paths = new_files(None)
    linter = Linter(os.path.abspath(include), [path for path in paths if path.endswith(".h")])
    units = cpp_units(linter, paths, commit, with_analyzer)
    others = [path for path in paths if not path.endswith(CPP)]
    print(f"lint: Python, JavaScript and TypeScript files: {len(others) or 'none'}", flush=True)
    failed = False
    with concurrent.futures.ThreadPoolExecutor(len(os.sched_getaffinity(0))) as pool:
        for said in itertools.chain(
                pool.map(eslint, [[path for path in others if path.endswith(SCRIPTS)]]),
                pool.map(findings, python_commands(others)),
                pool.map(lambda batch: batch.check(linter), in_batches(units, linter.include))):
            print(said, end="", flush=True)
            failed = failed or said != ""
    if failed:
        again = "./dev test house/lint_with_the_analyzer" if with_analyzer else "./dev lint"
        print("lint: correct the findings above, then run:",
              f"./dev lint {commit}" if commit else again)
    else:
        print("lint: no findings" if units or others else "lint: no file was examined")
    return 1 if failed else 0


if __name__ == "__main__":
    words = [word for word in sys.argv[1:] if word != "--no-analyzer"]
    sys.exit(main(*words, with_analyzer="--no-analyzer" not in sys.argv))
