"""Lints new files with clang-tidy, ESLint and flake8, and Python that is no test with mypy.

usage: lint.py INCLUDE [COMMIT] [--no-analyzer]

INCLUDE is the folder `include` of a configured build. A file is new unless lint_exempt.txt names
it. With COMMIT, only the new files that differ from it are checked. --no-analyzer leaves out
the checks of clang's static analyzer.
"""

from __future__ import annotations

import concurrent.futures
import itertools
import os
import re
import subprocess
import sys

from lint_cpp import ROOT, Command, Linter, findings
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


def new_files(commit: str | None) -> list[str]:
    """All of them, or those that differ from the commit."""
    known = git("diff", "--name-only", commit, "--") if commit else git("ls-files")
    paths = {*known, *git("ls-files", "--others", "--exclude-standard")} - exempt()
    return sorted(path for path in paths
                  if path.endswith((*CPP, *SCRIPTS, ".py")) and (ROOT / path).is_file())


def is_test(path: str) -> bool:
    return re.search(r"^tests/|_test(_support)?\.py$", path) is not None


def python_commands(paths: list[str]) -> list[Command]:
    found = []
    python = [path for path in paths if path.endswith(".py")]
    if python:
        found.append([sys.executable, "-m", "flake8", *python])
    # One by one, since mypy refuses two modules of one name. They may call exempt modules.
    found += [[sys.executable, "-m", "mypy", "--strict", "--allow-untyped-calls",
               "--follow-imports=silent", "--cache-dir=build/mypy", path]
              for path in python if not is_test(path)]
    return found


def main(include: str, commit: str | None = None, *, with_analyzer: bool) -> int:
    os.environ["CPLUS_INCLUDE_PATH"] = f"{LUA_HEADERS}:{GRADING_MODULE}"
    paths = new_files(commit)
    which = f" that differ from {commit}" if commit else ""
    print(f"lint: new files{which}: {len(paths)}", flush=True)
    headers = [path for path in new_files(None) if path.endswith(".h")]
    cpp = [path for path in paths if path.endswith(CPP)]
    scripts = [path for path in paths if path.endswith(SCRIPTS)]
    failed = False
    with concurrent.futures.ThreadPoolExecutor(len(os.sched_getaffinity(0))) as pool:
        of_cpp = Linter(os.path.abspath(include), headers).lint(cpp, pool, with_analyzer)
        of_python = pool.map(findings, python_commands(paths))
        for said in itertools.chain(of_cpp, of_python, pool.map(eslint, [scripts])):
            print(said, end="", flush=True)
            failed = failed or said != ""
    print("lint: correct the findings above" if failed else "lint: no findings")
    return 1 if failed else 0


if __name__ == "__main__":
    words = [word for word in sys.argv[1:] if word != "--no-analyzer"]
    sys.exit(main(*words, with_analyzer="--no-analyzer" not in sys.argv))
