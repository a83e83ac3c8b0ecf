"""Rows of bench/server.py: the processor time of each family of commands, as times Redis's."""
import contextlib
import dataclasses
import functools
import pathlib
import re
import statistics
import string
import time
from collections.abc import Iterator

from server_bench import Bench, Scale, in_turns
from server_client import Client, encode
from server_contenders import Contender, OneMember, Redis
from server_types import element
from tables import Table

WAYS = ("alone", "pipelined", "transaction", "script")
# These families cannot run in the other ways.
WAYS_OF = {"scripts": WAYS[:3], "connections": WAYS[:2], "watches": WAYS[:1]}
Commands = list[list[str]]


@dataclasses.dataclass(frozen=True)
class Size:
    name: str
    elements: int
    string_bytes: int


SIZES = (Size("small", 10, 16), Size("large", 10_000, 1_000_000))


def cases() -> Iterator[tuple[str, str]]:
    """Each with its family."""
    text = pathlib.Path(__file__).with_suffix(".txt").read_text("utf-8")
    for family, lines in re.findall(r"^\[(.+)]\n((?:.+\n)+)", text, re.M):
        yield from ((family, line) for line in lines.splitlines())


def commands_of(case: str, size: Size) -> Commands:
    words = {"value": size.string_bytes * "v", "middle": size.elements // 2,
             "member": element(size.elements // 2)}
    return [string.Template(command).substitute(words).split() for command in case.split("; ")]


@functools.cache
def filling(size: Size) -> bytes:
    """A key whose name ends in 2 shares half of its elements with its namesake."""
    commands: list[tuple[object, ...]] = [
        ("FLUSHALL",), ("SET", "number", 1), ("SET", "float", 1),
        *(("SET", key, size.string_bytes * byte)
          for key, byte in (("string", "v"), ("bits", "5"), ("zeros", "\0")))]
    for number in range(size.elements):
        one, two = element(number), element(number + size.elements // 2)
        commands += [
            ("SET", f"key:{number}", number), ("RPUSH", "list", one),
            ("HSET", "hash", one, number), ("HSET", "hash2", one, number),
            ("HSET", "expiring", one, number), ("HEXPIRE", "expiring", 9999, "FIELDS", 1, one),
            ("SADD", "set", one), ("SADD", "set2", two), ("SADD", "numbers", number),
            ("ZADD", "zset", number, one), ("ZADD", "zset2", number, two), ("ZADD", "lex", 0, one),
            ("PFADD", "hll", one), ("PFADD", "hll2", two),
            ("XADD", "stream", f"{number + 1}-0", "field", one)]
    commands += [("XGROUP", "CREATE", "stream", group, 0) for group in ("group", "busy")]
    commands += [("XREADGROUP", "GROUP", "busy", "one", "STREAMS", "stream", ">"),
                 ("EXPIRE", "expiring", 9999)]
    return b"".join(encode(*command) for command in commands)


def script_for(commands: Commands, times: int) -> str:
    """Its arguments are the words of all commands."""
    calls, first = [], 1
    for command in commands:
        calls.append(f"redis.call(unpack(ARGV, {first}, {first + len(command) - 1}))")
        first += len(command)
    return f"for _ = 1, {times} do {' '.join(calls)} end"


def round_trips(client: Client, commands: Commands, way: str,
                depth: int) -> list[tuple[bytes, int]]:
    """What to send at once, with the number of its replies. A pipeline has `depth` transactions or
    scripts, which each repeat the case so often."""
    encoded = [encode(*command) for command in commands]
    if way == "alone":
        return [(each, 1) for each in encoded]
    unit, replies = depth * b"".join(encoded), depth * len(commands)
    if way == "transaction":
        unit, replies = encode("MULTI") + unit + encode("EXEC"), replies + 2
    elif way == "script":
        sha = client.call("SCRIPT", "LOAD", script_for(commands, depth))
        unit, replies = encode("EVALSHA", sha, 0, *(word for each in commands for word in each)), 1
    return [(depth * unit, depth * replies)]


@dataclasses.dataclass(frozen=True)
class Measured:
    store: Contender
    client: Client

    def seconds(self, commands: Commands, way: str, depth: int, duration: float) -> float:
        """The processor time of the server for one repetition."""
        trips = round_trips(self.client, commands, way, depth)
        for _ in range(2):  # the first time, the replies may differ
            learnt = [(sent, self.client.exchange(sent, replies)) for sent, replies in trips]
        before, end, count = self.store.processor_seconds(), time.monotonic() + duration, 0
        while count < 2 or time.monotonic() < end:
            for sent, lines in learnt:
                self.client.repeat(sent, lines)
            count += 1
        return (self.store.processor_seconds() - before) / count


def ratios(pair: list[Measured], commands: Commands, ways: tuple[str, ...],
           scale: Scale) -> dict[str, float]:
    duration = scale.seconds / 60
    slowest = max(each.seconds(commands, "alone", 1, 0) for each in pair)
    depth = 10 if slowest < 300e-6 else 2
    found = {}
    for way in ways:
        ours, theirs = (statistics.median(rounds) for rounds in in_turns(
            pair, scale.rounds, functools.partial(Measured.seconds, commands=commands, way=way,
                                                  depth=depth, duration=duration)))
        found[way] = ours / theirs
    return found


def processor_times(bench: Bench, scale: Scale, table: Table) -> None:
    rows: dict[str, dict[str, float]] = {case: {} for _, case in cases()}
    with bench.running(OneMember, Redis) as stores, contextlib.ExitStack() as stack:
        if not isinstance(stores[-1], Redis):
            return
        pair = [Measured(store, stack.enter_context(Client(store.leader().port)))
                for store in (stores[0], stores[-1])]
        for size in SIZES:
            for each in pair:
                each.client.exchange(filling(size), filling(size).count(b"*"))
                each.store.settle()
            for family, case in cases():
                print(f"  {size.name}: {case}", flush=True)
                found = ratios(pair, commands_of(case, size), WAYS_OF.get(family, WAYS), scale)
                rows[case] |= {f"{way}, {size.name}": ratio for way, ratio in found.items()}
                for each in pair:
                    each.client.call("DEL", "other")
    add_rows(table, rows, scale)


def add_rows(table: Table, rows: dict[str, dict[str, float]], scale: Scale) -> None:
    cells = [ratio for row in rows.values() for ratio in row.values()]
    middle = statistics.median(cells)
    table.note = (f"The processor time of one member, divided by Redis's; medians of {scale.rounds}"
                  f" rounds. Of {len(cells):,} ratios, the median is {middle:.2f};"
                  f" {sum(ratio > 2 for ratio in cells)} are above 2, and"
                  f" {sum(ratio > 4 for ratio in cells)} above 4. A cell has those for small and"
                  " for large data.")
    for family, case in cases():
        table.add({"Family": family, "Commands": f"`{case}`", **{
            way.capitalize(): ", ".join(f"{rows[case][column]:.1f}" for size in SIZES
                                        if (column := f"{way}, {size.name}") in rows[case])
            for way in WAYS}})
