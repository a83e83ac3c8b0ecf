"""Lets the files that are read alone share precompiled headers.

Parsing their includes would take three quarters of the time. A batch precompiles only headers that
each of its files includes anyway, so a missing #include still shows. One that a header lacks shows
when that header is read alone.
"""

from __future__ import annotations

import dataclasses
import functools
import os
import re
import tempfile

from lint_cpp import ROOT, Linter, Unit
from tower import PARTS

FEWEST_FILES = 6  # fewer are quicker in a larger batch that shares less
GOOGLETEST = ("gmock/gmock.h", "gtest/gtest.h")


@dataclasses.dataclass
class Batch:
    units: list[Unit]
    headers: list[str]  # as an #include names them

    def check(self, linter: Linter) -> str:
        """The findings."""
        with tempfile.TemporaryDirectory() as folder:
            precompiled = linter.precompile(self.headers, folder) if self.headers else []
            return "".join(linter.check(unit, precompiled) for unit in self.units)


@functools.cache
def header_name(path: str, include: str) -> str:
    """Empty unless the header is ours or GoogleTest's: only those are known to compile alone."""
    path = os.path.normpath(ROOT / path)
    for folder in (*(f"{ROOT}/src/{part}/" for part in PARTS), f"{include}/"):
        if path.startswith(folder) and path.endswith(".h"):
            return path.removeprefix(folder)
    return next((name for name in GOOGLETEST if path.endswith(f"/{name}")), "")


def headers_of(unit: Unit, include: str) -> set[str]:
    """Without the unit itself, which the analyzer must read as its main file."""
    names = {header_name(path, include) for path in unit.inputs}
    return names - {"", header_name(unit.paths[0], include)}


def includes_after_code(path: str) -> bool:
    """Such a file could use a precompiled name before its #include."""
    head = (ROOT / path).read_text("utf-8", errors="replace").rpartition("#include")[0]
    return re.search(r"^[^#/\n]", head, re.M) is not None


def in_batches(units: list[Unit], include: str) -> list[Batch]:
    """Each unit is in one batch. Those with the most files come first."""
    headers = {index: headers_of(unit, include) for index, unit in enumerate(units)
               if unit.is_alone() and not includes_after_code(unit.paths[0])}
    users: dict[tuple[str, bool], list[int]] = {}
    for index, names in headers.items():
        for name in sorted(names):
            users.setdefault((name, names.isdisjoint(GOOGLETEST)), []).append(index)

    def shared_files(indexes: list[int]) -> int:
        return len(set(units[indexes[0]].inputs).intersection(*(units[i].inputs for i in indexes)))

    batches = []
    left = dict(enumerate(units))
    for indexes in sorted(users.values(), key=shared_files, reverse=True):
        chosen = [index for index in indexes if index in left]
        if len(chosen) >= FEWEST_FILES:
            shared = set.intersection(*(headers[index] for index in chosen))
            batches.append(Batch([left.pop(index) for index in chosen], sorted(shared)))
    batches += [Batch([unit], []) for unit in left.values()]
    return sorted(batches, key=lambda batch: -sum(len(unit.paths) for unit in batch.units))
