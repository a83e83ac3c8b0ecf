"""Mutates a reference Raft mechanically, grades each mutant, and lists those that pass.

usage: grader_mutants.py RAFTLAB [--parts] [--level 2|3] [--quick] [--only NUMBER...]

A mutant lacks a statement, has another comparison, index or condition, or has two lines swapped.
Read each survivor: it is harmless, or the grader needs a test. It takes about forty minutes.
With --quick, a mutant gets only the first round. Then run the survivors with --only.
"""
from __future__ import annotations

import argparse
import ast
import copy
import json
import os
import subprocess
import sys
import tempfile
from collections import Counter
from collections.abc import Callable, Iterator
from pathlib import Path

KIT = Path(__file__).resolve().parent.parent / "grading" / "python"
COMPARISONS: dict[type[ast.cmpop], tuple[type[ast.cmpop], ...]] = {
    ast.Lt: (ast.LtE, ast.Gt), ast.LtE: (ast.Lt, ast.GtE), ast.Gt: (ast.GtE, ast.Lt),
    ast.GtE: (ast.Gt, ast.LtE), ast.Eq: (ast.NotEq, ast.LtE, ast.GtE),
    ast.NotEq: (ast.Eq, ast.Lt, ast.Gt), ast.In: (ast.NotIn,)}
INDEX_NAMES = {"index", "previous", "verified", "match", "copies", "servers", "covered"}
# The flags of each grading, in two rounds. The first failure ends them, and most come early.
ROUNDS = (["--seeds 2..2"], ["--seeds 1..12"])
ROUNDS_OF_PARTS = ([f"--seeds 2..4 --topic {test}" for test in (
    "retry", "deposed-read", "late-snapshot", "snapshot-restart", "long-conflict", "read")],
    ["--topic clients", "--topic snapshots", "--topic paper"])


def shifted(node: ast.expr) -> Iterator[ast.expr]:
    for operator in (ast.Add(), ast.Sub()):
        yield ast.BinOp(node, operator, ast.Constant(1))


def is_index(node: ast.expr) -> bool:
    text = ast.unparse(node)
    is_read = isinstance(getattr(node, "ctx", ast.Load()), ast.Load)
    return is_read and (text in INDEX_NAMES or text in ("len(self.log)", "self.commit_index",
                                                        "self.last_applied", "self.snapshot_index"))


def other_expressions(node: ast.expr) -> Iterator[ast.expr]:
    if isinstance(node, ast.Compare):
        is_name = isinstance(getattr(node.comparators[0], "value", None), str)  # has no order
        for at, old in enumerate(node.ops):
            for new in COMPARISONS.get(type(old), ())[:1 if is_name else None]:
                operators = [*node.ops[:at], new(), *node.ops[at + 1:]]
                yield ast.Compare(node.left, operators, node.comparators)
    elif isinstance(node, ast.BoolOp):
        for at in range(len(node.values)):
            rest = node.values[:at] + node.values[at + 1:]
            yield ast.BoolOp(node.op, rest) if len(rest) > 1 else rest[0]
    elif isinstance(node, ast.Call) and ast.unparse(node.func) in ("min", "max"):
        yield from node.args
    elif isinstance(node, ast.Constant) and type(node.value) is bool:
        yield ast.Constant(not node.value)
    elif isinstance(node, ast.Constant) and type(node.value) is int:
        yield from (ast.Constant(node.value + 1), ast.Constant(node.value - 1))
    elif is_index(node):
        yield from shifted(node)


def are_independent(one: ast.stmt, other: ast.stmt) -> bool:
    """Whether both are assignments, and neither mentions what the other assigns."""
    targets = [ast.unparse(each).split("=")[0].split(":")[0].strip() for each in (one, other)]
    return (all(isinstance(each, (ast.Assign, ast.AnnAssign)) for each in (one, other))
            and targets[0] not in ast.unparse(other) and targets[1] not in ast.unparse(one))


def other_blocks(block: list[ast.stmt]) -> Iterator[tuple[ast.stmt, str, list[ast.stmt]]]:
    def is_text(each: ast.stmt) -> bool:
        return isinstance(each, ast.Expr) and isinstance(each.value, ast.Constant)

    for at, each in enumerate(block):
        if is_text(each):
            continue
        line = ast.unparse(each).splitlines()[0]
        yield each, f"without `{line}`", [*block[:at], ast.Pass(), *block[at + 1:]]
        if isinstance(each, ast.If) and not each.orelse:
            yield each, f"always `{line}`", [*block[:at], *each.body, *block[at + 1:]]
        if at + 1 < len(block) and not are_independent(each, block[at + 1]):
            yield each, f"after the next line: `{line}`", [
                *block[:at], block[at + 1], each, *block[at + 2:]]


def mutants_of(source: str) -> Iterator[tuple[str, str]]:
    """Yields a description and the source of each mutant."""
    tree = ast.parse(source)

    def source_with(put: Callable[[object], None], new: object, old: object) -> str:
        put(new)
        text = ast.unparse(ast.fix_missing_locations(copy.deepcopy(tree)))
        put(old)
        return text

    methods = [each for each in ast.walk(tree) if isinstance(each, ast.FunctionDef)]
    for parent in (node for method in methods for node in ast.walk(method)):
        for field, value in ast.iter_fields(parent):
            def put_field(new: object, parent: ast.AST = parent, field: str = field) -> None:
                setattr(parent, field, new)
            if field in ("body", "orelse") and isinstance(value, list):
                for place, what, block in other_blocks(value):
                    yield f"{place.lineno}: {what}", source_with(put_field, block, value)
                continue
            children = value if isinstance(value, list) else [value]
            for at, child in enumerate(children):
                for new in other_expressions(child) if isinstance(child, ast.expr) else ():
                    changed = [*children[:at], new, *children[at + 1:]]
                    yield (f"{child.lineno}: `{ast.unparse(new)}` for `{ast.unparse(child)}`",
                           source_with(put_field, changed if isinstance(value, list) else new,
                                       value))


def grade(raftlab: Path, source: str, gradings: list[str]) -> tuple[str, str]:
    """Returns "failed" and the failure, "noted" and the first note, or another verdict."""
    environment = {**os.environ, "PYTHONPATH": str(KIT), "PYTHONDONTWRITEBYTECODE": "1"}
    notes: list[str] = []
    with tempfile.TemporaryDirectory() as folder:
        Path(folder, "mutant.py").write_text(source, "utf-8")
        for flags in gradings:
            done = subprocess.run(
                [raftlab, "grade", "--json", *flags.split(), "--", sys.executable, "mutant.py"],
                cwd=folder, env=environment, capture_output=True, check=False)
            report = json.loads(done.stdout)
            if report["cannotStart"]:
                return "failed", "cannot start"
            if report["failure"]:
                return "failed", "{rule}: {sentence} {advice}".format(**report["failure"])
            notes += report["notes"]
    return ("noted", notes[0][:80]) if notes else (report["verdict"], "")


def main() -> None:
    parser = argparse.ArgumentParser(description="Grades mechanical mutants of a reference Raft.")
    parser.add_argument("raftlab", type=lambda path: Path(path).resolve())
    parser.add_argument("--parts", action="store_true", help="mutate reference_parts.py")
    parser.add_argument("--level", type=int, choices=(2, 3), default=2)
    parser.add_argument("--quick", action="store_true", help="run only the first round")
    parser.add_argument("--only", type=int, nargs="+", metavar="NUMBER")
    arguments = parser.parse_args()
    name = "reference_parts.py" if arguments.parts else "reference.py"
    source = (KIT / name).read_text("utf-8")
    if arguments.level == 2:
        source = source.replace(', messages="paper"', "")
    first, second = ROUNDS_OF_PARTS if arguments.parts else ROUNDS
    gradings = first if arguments.quick else first + second
    counts: Counter[str] = Counter()
    for number, (what, mutant) in enumerate(mutants_of(source), 1):
        if arguments.only and number not in arguments.only:
            continue
        verdict, detail = grade(arguments.raftlab, mutant, gradings)
        counts[verdict] += 1
        print(f"{number:4} {verdict:7} line {what}  {detail}", flush=True)
    print(", ".join(f"{count} {verdict}" for verdict, count in counts.most_common()))


if __name__ == "__main__":
    main()
