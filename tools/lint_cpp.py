"""Runs every check of .clang-tidy on C++ files, and remembers clean results.

Parsing the standard library and GoogleTest takes most of the time, so the checks read the files of
a directory as one translation unit. They always read all of them, since a finding may depend on the
others. The static analyzer reads a file alone: it begins at no function of an included file, and a
missing #include shows only then. It runs in its shallow mode, which follows only small calls: the
deep one takes about 20 s a file. Such files share precompiled headers (lint_batches.py).
"""

from __future__ import annotations

import contextlib
import dataclasses
import functools
import hashlib
import json
import os
import pathlib
import re
import shutil
import subprocess
import tempfile
import time
from collections.abc import Sequence

from tower import PARTS

ROOT = pathlib.Path(__file__).resolve().parent.parent
TIDY = "clang-tidy-22"  # earlier ones also check system headers, which is much slower
# The build gives these to some sources. Their values do not matter here.
MACROS = ("VERSION", "INSTALLED_SCENARIOS_DIR", "SOURCE_DIR", "SCENARIOS_DIR")
# A result depends on these, besides the files and what they include.
SETTINGS = (".clang-tidy", "tools/lint_batches.py", "tools/lint_cpp.py", "tools/lint_exempt.txt")
# These checks of the analyzer follow no path, and read each declaration of each included file. So
# they run once for a directory.
OF_DECLARATIONS = ("clang-analyzer-optin.performance.Padding", "clang-analyzer-webkit.*")
# clang-tidy appends this to the checks of .clang-tidy.
TOGETHER = ",".join(["-clang-analyzer-*", *OF_DECLARATIONS])
COMPILE_ONLY = "-*"
SHALLOW = ["-Xclang", "-analyzer-config", "-Xclang", "mode=shallow,max-nodes=25000"]
# With any check of the analyzer, clang-tidy would follow paths, and then drop their findings.
NO_PATHS = ["-Xclang", "-analyzer-config", "-Xclang", "max-nodes=1"]

Command = list[str]


@dataclasses.dataclass
class Unit:
    """Files that clang-tidy reads together."""

    paths: list[str]
    checks: str
    # This file exists if the checks have passed with the same inputs. None: these are unknown.
    mark: pathlib.Path | None = None
    inputs: tuple[str, ...] = ()

    def is_alone(self) -> bool:
        return self.checks != TOGETHER

    def has_passed(self) -> bool:
        return self.mark is not None and os.path.exists(self.mark)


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


@functools.cache
def gcc_folder() -> str:
    """Where g++ has its C++ library. By itself, clang takes the system's, which may be older."""
    libgcc = subprocess.check_output(["g++", "-print-libgcc-file-name"], text=True).strip()
    return os.path.dirname(os.path.realpath(libgcc))


def group_of(path: str) -> str:
    """The directory, which for a floor includes its subdirectories. A program stands alone."""
    text = (ROOT / path).read_text("utf-8", errors="replace")
    if re.search(r"\bint (main|LLVMFuzzerTestOneInput)\(", text):
        return path
    folders = path.split("/")[:-1]
    return "/".join(folders[:3] if path.startswith("src/") else folders)


def is_test(path: str) -> bool:
    return re.search(r"_test(_support)?\.|/simulator/", path) is not None


def in_groups(paths: list[str]) -> list[Unit]:
    """The largest first. In each the tests come last, so that no source sees their names."""
    groups: dict[str, list[str]] = {}
    for path in sorted(paths, key=is_test):
        groups.setdefault(group_of(path), []).append(path)
    return [Unit(group, TOGETHER) for group in sorted(groups.values(), key=len, reverse=True)]


def alone(paths: list[str]) -> list[Unit]:
    analyzer = re.findall(r"clang-analyzer-\S+", run([TIDY, "--list-checks"]).stdout)
    checks = ",".join(["-*", *analyzer, *(f"-{check}" for check in OF_DECLARATIONS)])
    return [Unit([path], checks) for path in paths]


def source_of(paths: list[str]) -> str:
    return "".join(f'#include "{ROOT / path}"  // NOLINT(bugprone-suspicious-include)\n'
                   for path in paths)


class Linter:
    """Also reports on the new `headers`, whose templates are complete only where they are used."""

    def __init__(self, include: str, headers: list[str]) -> None:
        self.began = time.time()
        self.include = include
        self.headers = headers
        self.version = run([TIDY, "--version"]).stdout
        cache = os.environ.get("XDG_CACHE_HOME") or os.path.expanduser("~/.cache")
        self.cache = pathlib.Path(cache, "raftlab", "lint")

    def flags(self, path: str) -> Command:
        return ["-x", "c++-header" if path.endswith(".h") else "c++", "-std=c++23",
                f"--gcc-install-dir={gcc_folder()}", "-I.",
                *(f"-Isrc/{part}" for part in PARTS), "-isystem", self.include,
                *(f'-DRAFTLAB_{name}="x"' for name in MACROS)]

    def scan(self, units: list[Unit]) -> dict[int, list[str]]:
        """The files that each unit reads, by its index. One that misses an include is left out."""
        # The scanner looks for clang's own headers beside the compiler.
        compiler = os.path.realpath(shutil.which("clang-22") or "clang-22")
        with tempfile.TemporaryDirectory() as folder:
            commands = []
            for index, unit in enumerate(units):
                main = f"{folder}/{index}.cpp"
                pathlib.Path(main).write_text(source_of(unit.paths), "utf-8")
                commands.append({"directory": str(ROOT), "file": main, "arguments": [
                    compiler, "-w", *self.flags(main), "-c", main, f"-o{index}.o"]})
            database = pathlib.Path(folder, "compile_commands.json")
            database.write_text(json.dumps(commands), "utf-8")
            rules = subprocess.run(["clang-scan-deps-22", f"-compilation-database={database}"],
                                   capture_output=True, text=True, check=False).stdout
        return {int(index): [word.replace("\\ ", " ")
                             for word in re.findall(r"(?:\\ |[^\s\\])+", files)[1:]]
                for index, files in re.findall(r"^(\d+)\.o:(.*)", rules.replace("\\\n", ""), re.M)}

    def find_marks(self, units: list[Unit]) -> None:
        """A mark's name stands for all that a result depends on, and is equal in each checkout."""
        for index, files in (self.scan(units) if units else {}).items():
            unit = units[index]
            unit.inputs = (*SETTINGS, *files)
            with contextlib.suppress(OSError):
                inputs = [(each.removeprefix(self.include).removeprefix(str(ROOT)), digest(each))
                          for each in unit.inputs]
                key = json.dumps([self.version, unit.checks, unit.paths, inputs])
                unit.mark = self.cache / hashlib.sha256(key.encode()).hexdigest()

    def tidy(self, paths: list[str], checks: str, more_flags: Sequence[str] = ()) -> str:
        if checks == COMPILE_ONLY:
            return findings(["clang++-22", "-fsyntax-only", "-w", *self.flags(paths[0]),
                             *more_flags, *paths])
        depth = NO_PATHS if checks == TOGETHER else SHALLOW
        # As one regular expression, these names would take clang-tidy minutes.
        shown = json.dumps([{"name": path} for path in self.headers + paths])
        with tempfile.NamedTemporaryFile("w", suffix=".cpp", encoding="utf-8") as unit:
            unit.write(source_of(paths))
            unit.flush()
            main = paths[0] if len(paths) == 1 else unit.name
            return findings([TIDY, "--quiet", "--config-file=.clang-tidy", f"--checks={checks}",
                             "--header-filter=.*", f"--line-filter={shown}", main, "--",
                             *self.flags(main), *depth, *more_flags])

    def tidy_or_split(self, paths: list[str], checks: str) -> str:
        """Files that do not compile together are read in two parts: they may define one name."""
        said = self.tidy(paths, checks)
        if "[clang-diagnostic-error]" not in said or len(paths) == 1:
            return said
        sources = sum(not is_test(path) for path in paths)
        cut = sources if 0 < sources < len(paths) else len(paths) // 2
        return self.tidy_or_split(paths[:cut], checks) + self.tidy_or_split(paths[cut:], checks)

    def precompile(self, headers: list[str], folder: str) -> Command:
        """The flags that load these headers. Empty if they do not compile together."""
        source = pathlib.Path(folder, "shared.h")
        source.write_text("".join(f"#include <{header}>\n" for header in headers), "utf-8")
        done = run(["clang++-22", *self.flags(source.name), "-Xclang", "-setup-static-analyzer",
                    "-fpch-instantiate-templates", str(source), f"-o{source}.pch"])
        return ["-include-pch", f"{source}.pch"] if done.returncode == 0 else []

    def check(self, unit: Unit, precompiled: Sequence[str] = ()) -> str:
        """The findings. If there are none, that is remembered, unless a file has changed."""
        # Only a run without the precompiled headers reports, since they may cause an error.
        is_clean = precompiled and not self.tidy(unit.paths, unit.checks, precompiled)
        said = "" if is_clean else self.tidy_or_split(unit.paths, unit.checks)
        if not said and unit.mark:
            with contextlib.suppress(OSError):  # without a cache, the next run only takes longer
                self.cache.mkdir(parents=True, exist_ok=True)
                if all((ROOT / each).stat().st_mtime < self.began for each in unit.inputs):
                    unit.mark.touch()
        return said
