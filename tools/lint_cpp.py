"""Runs every check of .clang-tidy on C++ files, and remembers clean results.

Parsing the standard library and GoogleTest takes most of the time, so the checks read many files
as one translation unit. The static analyzer reads each file alone: it begins at no function of an
included file, and a missing #include shows only then. It runs in its shallow mode, which follows
only small calls: the deep one takes about 20 s a file. Even so it is slow, and CI leaves it out.
"""

from __future__ import annotations

import concurrent.futures
import contextlib
import functools
import hashlib
import json
import os
import pathlib
import re
import subprocess
import tempfile
from collections.abc import Iterator

ROOT = pathlib.Path(__file__).resolve().parent.parent
TIDY = "clang-tidy-22"  # earlier ones also check system headers, which is much slower
# The build gives these to some sources. Their values do not matter here.
MACROS = ("VERSION", "INSTALLED_SCENARIOS_DIR", "SOURCE_DIR", "SCENARIOS_DIR")
# A result depends on these, besides the file and what it includes.
SETTINGS = (".clang-tidy", "tools/lint_cpp.py", "tools/lint_exempt.txt")
NO_ANALYZER = "-clang-analyzer-*"  # clang-tidy appends this to the checks of .clang-tidy
SHALLOW = ["-Xclang", "-analyzer-config", "-Xclang", "mode=shallow,max-nodes=25000"]
SOURCES_OF_A_UNIT = 24  # more would take gigabytes of memory

Command = list[str]


def run(command: Command) -> subprocess.CompletedProcess[str]:
    return subprocess.run(command, cwd=ROOT, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                          text=True, errors="replace", check=False)


def findings(command: Command) -> str:
    """What the linter says if it fails, else nothing."""
    done = run(command)
    if done.returncode == 0:
        return ""
    said = re.sub(r"^\d+ warnings? generated\.\n", "", done.stdout, flags=re.M)
    return said or f"{' '.join(command)}: exit code {done.returncode}\n"


@functools.cache
def digest(path: str) -> str:
    return hashlib.sha256((ROOT / path).read_bytes()).hexdigest()


def analyzer_checks() -> str:
    return ",".join(["-*", *re.findall(r"clang-analyzer-\S+", run([TIDY, "--list-checks"]).stdout)])


def unit_of(path: str) -> str:
    """Files with the same answer are read together."""
    if re.search(r"\bint main\(", (ROOT / path).read_text("utf-8", errors="replace")):
        return path
    if not path.startswith("src/"):
        return os.path.dirname(path)
    return "tests of src" if re.search(r"_test(_support)?\.|/simulator/", path) else "src"


def units(paths: list[str]) -> list[list[str]]:
    """The largest first. Headers do not count: the sources beside them include them anyway."""
    together: dict[str, list[list[str]]] = {}
    for path in paths:
        batches = together.setdefault(unit_of(path), [[]])
        # Each fuzzer defines the same function, and a unit that does not compile is read again.
        fuzzers = sum(each.endswith("_fuzz.cpp") for each in (*batches[-1], path))
        if sum(each.endswith(".cpp") for each in batches[-1]) == SOURCES_OF_A_UNIT or fuzzers > 1:
            batches.append([])
        batches[-1].append(path)
    return sorted((unit for batches in together.values() for unit in batches),
                  key=len, reverse=True)


class Linter:
    """Also reports on the new `headers`, whose templates are complete only where they are used."""

    def __init__(self, include: str, headers: list[str]) -> None:
        self.include = include
        self.headers = headers
        self.version = run([TIDY, "--version"]).stdout
        self.inputs: dict[str, str | None] = {}
        cache = os.environ.get("XDG_CACHE_HOME") or os.path.expanduser("~/.cache")
        self.cache = pathlib.Path(cache, "raftlab", "lint")

    def flags(self, path: str) -> Command:
        return ["-x", "c++-header" if path.endswith(".h") else "c++", "-std=c++23", "-Isrc", "-I.",
                "-isystem", self.include, *(f'-DRAFTLAB_{name}="x"' for name in MACROS)]

    def inputs_of(self, path: str) -> str | None:
        """All that a result depends on, equal in each checkout. None if an include is missing."""
        done = run(["clang++-22", "-M", "-w", *self.flags(path), path])
        words = re.findall(r"(?:\\ |[^\s\\])+", done.stdout.partition(": ")[2])
        files = [*SETTINGS, *(word.replace("\\ ", " ") for word in words)]
        if done.returncode != 0 or not words or not all((ROOT / each).is_file() for each in files):
            return None
        return self.version + "".join(f"{each.removeprefix(self.include)} {digest(each)}\n"
                                      for each in files)

    def mark(self, path: str, checks: str) -> pathlib.Path | None:
        """The file that exists if these checks have found nothing with the same inputs."""
        inputs = self.inputs[path]
        if inputs is None:
            return None
        return self.cache / hashlib.sha256(f"{checks}\n{inputs}".encode()).hexdigest()

    def unchecked(self, paths: list[str], checks: str) -> list[str]:
        return [path for path in paths
                if not ((mark := self.mark(path, checks)) and os.path.exists(mark))]

    def remember(self, path: str, checks: str) -> None:
        if mark := self.mark(path, checks):
            with contextlib.suppress(OSError):  # without a cache, the next run only takes longer
                self.cache.mkdir(parents=True, exist_ok=True)
                mark.touch()

    def tidy(self, paths: list[str], checks: str) -> str:
        if all(path.startswith("tests/released/") for path in paths):
            # These files must not be edited, and an exception that leaves main() fails their test.
            checks += ",-bugprone-exception-escape"
        # As one regular expression, these names would take clang-tidy minutes.
        shown = json.dumps([{"name": path} for path in self.headers + paths])
        with tempfile.NamedTemporaryFile("w", suffix=".cpp", encoding="utf-8") as unit:
            unit.writelines(f'#include "{ROOT / path}"  // NOLINT(bugprone-suspicious-include)\n'
                            for path in paths)
            unit.flush()
            main = paths[0] if len(paths) == 1 else unit.name
            return findings([TIDY, "--quiet", "--config-file=.clang-tidy", f"--checks={checks}",
                             "--header-filter=.*", f"--line-filter={shown}", main, "--",
                             *self.flags(main), *SHALLOW])

    def check(self, paths: list[str], checks: str) -> str:
        said = self.tidy(paths, checks)
        if "[clang-diagnostic-error]" in said and len(paths) > 1:
            # Two files may define one name.
            half = len(paths) // 2
            return self.check(paths[:half], checks) + self.check(paths[half:], checks)
        if not said:
            for path in paths:
                self.remember(path, checks)
        return said

    def lint(self, paths: list[str], pool: concurrent.futures.Executor,
             with_analyzer: bool) -> Iterator[str]:
        """What each run of clang-tidy finds. The long runs begin first."""
        self.inputs = dict(zip(paths, pool.map(self.inputs_of, paths)))
        runs = [(unit, NO_ANALYZER) for unit in units(self.unchecked(paths, NO_ANALYZER))]
        if with_analyzer:
            analyzer = analyzer_checks()
            runs += [([path], analyzer) for path in self.unchecked(paths, analyzer)]
        return pool.map(lambda each: self.check(*each), runs)
