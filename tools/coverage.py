"""Prints the lines and functions of the node, the log and the store that no seed reaches.

usage: coverage.py SEEDED ALL

Both files are the output of `gcov --json-format --stdout`: after the seeded tests, and after the
directed tests have run, too. gcov knows an inline function only if one of the three parts calls it.
"""

from __future__ import annotations

import collections
import dataclasses
import functools
import itertools
import json
import pathlib
import re
import sys
from collections.abc import Callable, Iterator
from typing import NamedTuple

ROOT = pathlib.Path(__file__).resolve().parent.parent
PARTS = {"the node": "src/library/node/", "the log": "src/library/wal/",
         "the store": "src/server/redis/"}
# Returns the text of a line, by its file and number.
Source = Callable[[str, int], str]


class Line(NamedTuple):
    file: str
    number: int


class Function(NamedTuple):
    file: str
    first: int
    column: int
    last: int

    def contains(self, other: Function) -> bool:
        return self.file == other.file and self < other and other.last <= self.last


@dataclasses.dataclass
class Counts:
    """How often each has run, summed over all units and over the instances of a template."""
    lines: collections.Counter[Line]
    functions: collections.Counter[Function]


def is_statement(text: str) -> bool:
    """GCC also counts what it has generated, such as destructors at a closing brace."""
    code = text.partition("//")[0]
    return re.search(r"\w", code) is not None and "= default;" not in code


def is_function(text: str) -> bool:
    """An assertion has a lambda that only its failure runs."""
    return is_statement(text) and not text.lstrip().startswith("RAFT_ASSERT(")


def counts_of(gcov_output: str, part: str, source: Source) -> Counts:
    counts = Counts(collections.Counter(), collections.Counter())
    for file in (each for unit in gcov_output.splitlines() for each in json.loads(unit)["files"]):
        if part not in file["file"]:
            continue
        path = part + file["file"].rpartition(part)[2]
        for line in file["lines"]:
            if is_statement(source(path, line["line_number"])):
                counts.lines[Line(path, line["line_number"])] += line["count"]
        for each in file["functions"]:
            function = Function(path, each["start_line"], each["start_column"], each["end_line"])
            if is_function(source(path, function.first)):
                counts.functions[function] += each["execution_count"]
    return counts


def share(counts: Counts) -> str:
    reached = sum(count > 0 for count in counts.lines.values())
    return f"{reached} of {len(counts.lines)} lines ({100 * reached / len(counts.lines):.1f} %)"


def unreached_ranges(counts: Counts) -> Iterator[str]:
    """A line for each file. Only a line that has run ends a range."""
    for file, lines in itertools.groupby(sorted(counts.lines), lambda line: line.file):
        runs = itertools.groupby(lines, lambda line: counts.lines[line] > 0)
        gaps = [[line.number for line in run] for is_reached, run in runs if not is_reached]
        if gaps:
            ranges = (f"{gap[0]}-{gap[-1]}" if len(gap) > 1 else str(gap[0]) for gap in gaps)
            yield f"  {file}: {' '.join(ranges)}"


def outermost(functions: list[Function], source: Source) -> Iterator[str]:
    """Leaves out the lambdas within these functions."""
    for each in sorted(functions):
        if not any(other.contains(each) for other in functions):
            yield f"  {each.file}:{each.first}: {source(each.file, each.first).strip(' {')}"


def details(name: str, seeded: Counts, tested: Counts, source: Source) -> Iterator[str]:
    missed = [function for function, count in seeded.functions.items() if count == 0]
    yield f"Lines of {name} that no seed reaches:"
    yield from unreached_ranges(seeded)
    yield f"Functions of {name} that only a directed test reaches:"
    yield from outermost([each for each in missed if tested.functions[each] > 0], source)
    yield f"Functions of {name} that no test reaches:"
    yield from outermost([each for each in missed if tested.functions[each] == 0], source)
    yield ""


def report(after_seeds: str, after_all: str, source: Source) -> Iterator[str]:
    """The shares come last, where a terminal still shows them."""
    shares = []
    for name, part in PARTS.items():
        seeded, tested = counts_of(after_seeds, part, source), counts_of(after_all, part, source)
        yield from details(name, seeded, tested, source)
        shares.append(f"{name}: seeds reach {share(seeded)}, all tests {share(tested)}")
    yield from shares


@functools.cache
def lines_of(path: str) -> list[str]:
    return (ROOT / path).read_text("utf-8").split("\n")


def main(*files: str) -> None:
    after_seeds, after_all = (pathlib.Path(each).read_text("utf-8") for each in files)
    print(*report(after_seeds, after_all, lambda path, line: lines_of(path)[line - 1]), sep="\n")


if __name__ == "__main__":
    main(*sys.argv[1:])
