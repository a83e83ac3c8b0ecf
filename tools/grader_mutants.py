"""Mutates a reference Raft mechanically, grades each mutant, and lists those that pass.

usage: grader_mutants.py RAFTLAB [--parts] [--level 2|3] [--quick] [--senders]
                         [--only NUMBER...]

A mutant lacks a statement, has another comparison, index or condition, or has two lines swapped.
Read each survivor: it is harmless, or the grader needs a test. It takes about forty minutes.
With --quick, a mutant gets only the first round. Then run the survivors with --only.

It exits with 1 if a mutant of the code that sends a message fails with advice to the receiver.
--senders grades only these mutants.
"""
from __future__ import annotations

import argparse
import ast
import copy
import json
import operator
import os
import re
import subprocess
import sys
import tempfile
from collections import Counter
from collections.abc import Callable, Iterator
from functools import partial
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
    "retry", "deposed-read", "snapshot", "late-snapshot", "snapshot-restart", "long-conflict",
    "read")],
    ["--topic clients", "--topic snapshots", "--topic paper"])
# Survivors of reference_parts.py that look wrong, and why they are not.
HARMLESS_PARTS = {
    "138: without `self.become_follower()`":
        "The term has a leader, so the candidate cannot win it. The next heartbeat converts it.",
    "141: `self.term_at(index) >= snapshot['term']` for `self.term_at(index) == snapshot['term']`":
        "The tail that stays is in no later leader's log, so none is counted or committed, and the "
        "next entries replace it. A majority has a later last term, so it wins no election.",
    "158: without `self.append(None)`":
        "The no-op is optional. Reads wait for the first write of the term, and are then fresh.",
    "187: `self.commit_index - 1` for `self.commit_index`":
        "Reads wait for one more write, as without a no-op, and are then fresh.",
}
# For each message, the advice that speaks to its sender. Any other counts as blaming the receiver.
TO_FOLLOWER = ("A follower (acknowledges|says)|Acknowledge only|Refuse |Append the entries|"
               r"n\d has all that .* A follower answers each one")
TO_LEADER = ("A leader (sends|takes)|It got only requests without entries|"
             r"n\d lacks entry .* covers\. A leader sends such a follower")
ADVICE_TO_SENDER = {
    "RequestVote": "A candidate (tells|asks)",
    "RequestVoteResponse": "A voter says|A server that gets a request for its vote",
    "AppendEntries": TO_LEADER, "InstallSnapshot": TO_LEADER,
    "AppendEntriesResponse": TO_FOLLOWER, "InstallSnapshotResponse": TO_FOLLOWER}
TO_ANY_SENDER = "Each request and each response has its sender's"
# Indexes that are all one too low look like those that count from 0, so no field seems false.
TO_NOBODY = "All servers apply the same command"


def shifted(node: ast.expr) -> Iterator[ast.expr]:
    for sign in (ast.Add(), ast.Sub()):
        yield ast.BinOp(node, sign, ast.Constant(1))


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


def message_in(node: ast.AST) -> str | None:
    """The type of the first message that is made within this node."""
    for body in (each for each in ast.walk(node) if isinstance(each, ast.Dict)):
        fields = {getattr(key, "value", None): value for key, value in zip(body.keys, body.values)}
        kind = getattr(fields.get("type"), "value", "AppendEntriesResponse")
        if kind in ADVICE_TO_SENDER and fields.keys() & {"type", "success"}:
            return kind
    return None


def sending_code(tree: ast.AST) -> dict[ast.AST, str]:
    """Maps to its message each node of a method `send_…`, or of a statement that makes one."""
    found: dict[ast.AST, str] = {}
    for node in ast.walk(tree):
        kind = message_in(node) if isinstance(node, (ast.Expr, ast.Assign, ast.AnnAssign)) else None
        if isinstance(node, ast.FunctionDef) and node.name.startswith("send_"):
            kind = "AppendEntries"
        if kind:
            found.update(dict.fromkeys(ast.walk(node), kind))
    return found


def other_terms(node: ast.AST) -> Iterator[tuple[int, ast.expr]]:
    """Yields the position and a wrong value of each field of a message that is a term."""
    for at, key in enumerate(node.keys if isinstance(node, ast.Dict) else []):
        if isinstance(node, ast.Dict) and str(getattr(key, "value", "")).lower().endswith("term"):
            yield from ((at, new) for new in (*shifted(node.values[at]), ast.Constant(1)))


def mutants_of(source: str) -> Iterator[tuple[str, str, str | None]]:
    """Yields a description, the source, and the type of the message that each mutant changes."""
    tree = ast.parse(source)
    sending = sending_code(tree)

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
                    yield (f"{place.lineno}: {what}", source_with(put_field, block, value),
                           sending.get(place))
                continue
            children = value if isinstance(value, list) else [value]
            for at, child in enumerate(children):
                for new in other_expressions(child) if isinstance(child, ast.expr) else ():
                    changed = [*children[:at], new, *children[at + 1:]]
                    yield (f"{child.lineno}: `{ast.unparse(new)}` for `{ast.unparse(child)}`",
                           source_with(put_field, changed if isinstance(value, list) else new,
                                       value), sending.get(child))
    for body in (each for each in sending if isinstance(each, ast.Dict)):
        for at, new in other_terms(body):
            old = body.values[at]
            yield (f"{old.lineno}: `{ast.unparse(new)}` for `{ast.unparse(old)}`",
                   source_with(partial(operator.setitem, body.values, at), new, old), sending[body])


def verdict_on(failure: dict[str, str], message: str | None) -> str:
    """Returns "BLAMES" if the advice is for the receiver, and "neutral" if it is for nobody."""
    advice = failure["advice"]
    if not message or re.match(f"{ADVICE_TO_SENDER[message]}|{TO_ANY_SENDER}", advice):
        return "failed"
    # A program that ends with a traceback gets no advice.
    return "neutral" if not advice or re.match(TO_NOBODY, advice) else "BLAMES"


def grade(raftlab: Path, source: str, gradings: list[str], message: str | None) -> tuple[str, str]:
    """Returns verdict_on() a failure and its text, "noted" and a note, or another verdict."""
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
                verdict = verdict_on(report["failure"], message)
                return verdict, "{rule}: {sentence} {advice}".format(**report["failure"])
            notes += report["notes"]
    return ("noted", notes[0][:80]) if notes else (report["verdict"], "")


def main() -> None:
    parser = argparse.ArgumentParser(description="Grades mechanical mutants of a reference Raft.")
    parser.add_argument("raftlab", type=lambda path: Path(path).resolve())
    parser.add_argument("--parts", action="store_true", help="mutate reference_parts.py")
    parser.add_argument("--level", type=int, choices=(2, 3), default=2)
    parser.add_argument("--quick", action="store_true", help="run only the first round")
    parser.add_argument("--senders", action="store_true", help="mutate only the sending code")
    parser.add_argument("--only", type=int, nargs="+", metavar="NUMBER")
    arguments = parser.parse_args()
    name = "reference_parts.py" if arguments.parts else "reference.py"
    source = (KIT / name).read_text("utf-8")
    if arguments.level == 2:
        source = source.replace(', messages="paper"', "")
    first, second = ROUNDS_OF_PARTS if arguments.parts else ROUNDS
    gradings = first if arguments.quick else first + second
    counts: Counter[str] = Counter()
    for number, (what, mutant, message) in enumerate(mutants_of(source), 1):
        if (arguments.only and number not in arguments.only) or (arguments.senders and not message):
            continue
        verdict, detail = grade(arguments.raftlab, mutant, gradings, message)
        if verdict == "passed" and arguments.parts and what in HARMLESS_PARTS:
            verdict, detail = "harmless", HARMLESS_PARTS[what]
        counts[verdict] += 1
        print(f"{number:4} {verdict:8} line {what}  {detail}", flush=True)
    print(", ".join(f"{count} {verdict}" for verdict, count in counts.most_common()))
    sys.exit(1 if counts["BLAMES"] else 0)


if __name__ == "__main__":
    main()
