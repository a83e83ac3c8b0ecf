"""Lints new files: clang-tidy for C++, flake8 for Python, and mypy for Python that is no test.

usage: lint.py INCLUDE [COMMIT]

INCLUDE is the folder `include` of a configured build. A file is new unless lint_exempt.txt names
it. With COMMIT, only the new files that differ from it are checked.
"""

from __future__ import annotations

import concurrent.futures
import os
import pathlib
import re
import subprocess
import sys

ROOT = pathlib.Path(__file__).resolve().parent.parent
CPP = (".cpp", ".h")
# The build gives these to some sources. Their values do not matter here.
MACROS = ("VERSION", "INSTALLED_SCENARIOS_DIR", "SOURCE_DIR", "SCENARIOS_DIR")

Command = list[str]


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
                  if path.endswith((*CPP, ".py")) and (ROOT / path).is_file())


def is_test(path: str) -> bool:
    return re.search(r"^tests/|_test(_support)?\.py$", path) is not None


def clang_tidy(path: str, include: str, headers: list[str]) -> Command:
    """Also reports on the new `headers`, whose templates are complete only where they are used."""
    shown = "|".join(f"(^|/){re.escape(header)}$" for header in headers)
    return ["clang-tidy-19", "--quiet", f"--header-filter={shown}", path, "--",
            "-x", "c++-header" if path.endswith(".h") else "c++", "-std=c++23",
            "-Isrc", "-I.", "-isystem", include, *(f'-DRAFTLAB_{name}="x"' for name in MACROS)]


def commands(paths: list[str], include: str) -> list[Command]:
    headers = [path for path in new_files(None) if path.endswith(".h")]
    found = [clang_tidy(path, include, headers) for path in paths if path.endswith(CPP)]
    python = [path for path in paths if path.endswith(".py")]
    if python:
        found.append([sys.executable, "-m", "flake8", *python])
    # One by one, since mypy refuses two modules of one name. They may call exempt modules.
    found += [[sys.executable, "-m", "mypy", "--strict", "--allow-untyped-calls",
               "--follow-imports=silent", "--cache-dir=build/mypy", path]
              for path in python if not is_test(path)]
    return found


def findings(command: Command) -> str:
    """What the linter says if it fails, else nothing."""
    done = subprocess.run(command, cwd=ROOT, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                          text=True, errors="replace", check=False)
    if done.returncode == 0:
        return ""
    said = re.sub(r"^\d+ warnings? generated\.\n", "", done.stdout, flags=re.M)
    return said or f"{' '.join(command)}: exit code {done.returncode}\n"


def main(include: str, commit: str | None = None) -> int:
    paths = new_files(commit)
    which = f" that differ from {commit}" if commit else ""
    print(f"lint: new files{which}: {len(paths)}", flush=True)
    failed = False
    with concurrent.futures.ThreadPoolExecutor(len(os.sched_getaffinity(0))) as pool:
        for said in pool.map(findings, commands(paths, os.path.abspath(include))):
            print(said, end="", flush=True)
            failed = failed or said != ""
    print("lint: correct the findings above" if failed else "lint: no findings")
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
