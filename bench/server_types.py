"""Rows of bench/server.py: the speed and the memory of lists, hashes and sorted sets."""
import concurrent.futures
import dataclasses
import functools

from server_bench import Bench, Figures, Scale, add_load, add_memory, add_sizes, in_turns
from server_client import Client, encode, integer
from server_contenders import Contender, Ours, Redis, RedisWithReplicas
from tables import Table

# As server_load takes them: a command and its reply. HSET and ZADD change an element that is there.
LPUSH = "LPUSH {} element:#", ":#\r\n"
RPOP = "RPOP {}", "$16\r\nelement:#\r\n"
HSET = "HSET {} element:# value:?", ":0\r\n"
ZADD = "ZADD {} ? element:#", ":0\r\n"
# More than the one thread of server_load can send without pipelining, so no list runs empty.
MAX_POPS_PER_SECOND = 1_000_000


def element(number: int) -> str:
    """A 16-byte element, with the number as server_load writes it."""
    return f"element:{10_000_000 + number}"


def words_to_add(command: str, number: int) -> list[object]:
    if command == "HSET":
        return [element(number), f"value:{10_000_000 + number}"]
    if command == "ZADD":  # among the scores that the load gives, and not in the members' order
        return [10_000_000 + number * 7_654_321 % 90_000_000, element(number)]
    return [element(number)]


@functools.cache
def filling(command: str, key: str, count: int) -> list[tuple[bytes, bytes]]:
    parts = [range(first, min(first + 1000, count)) for first in range(0, count, 1000)]
    return [(encode(command, key, *(word for each in part for word in words_to_add(command, each))),
             integer(part.stop if command == "RPUSH" else len(part))) for part in parts]


def fill(store: Contender, command: str, key: str, count: int) -> None:
    """Makes a new value of so many elements, by RPUSH, SADD, HSET or ZADD."""
    with Client(store.leader().port) as client:
        client.call("DEL", key)
        client.pipeline(filling(command, key, count))


def on_key(key: str, *exchanges: tuple[str, str]) -> list[str]:
    return [text for command, reply in exchanges for text in (command.format(key), reply)]


def rates(bench: Bench, scale: Scale, table: Table) -> None:
    count = scale.elements // 100
    to_pop = round(1.2 * scale.seconds * MAX_POPS_PER_SECOND)  # with the time to warm up
    table.note = (f"One key with {count:,} elements of 16 bytes, or {to_pop:,} for RPOP; medians of"
                  f" {scale.rounds} rounds of {scale.seconds:g} s. HSET and ZADD overwrite.")
    with bench.running(Ours, Redis, RedisWithReplicas) as stores:
        for exchange, filler, size in ((LPUSH, "RPUSH", count), (HSET, "HSET", count),
                                       (ZADD, "ZADD", count), (RPOP, "RPUSH", to_pop)):
            def measure(store: Contender) -> Figures:
                fill(store, filler, "key", size)
                store.settle()
                return bench.load(store, "repeat", 64, 1, count, scale.seconds,
                                  *on_key("key", exchange))

            results = in_turns(stores, scale.rounds, measure)
            add_load(table, f"{exchange[0].split()[0]}, 64 clients",
                     {store.name: each for store, each in zip(stores, results)})


@dataclasses.dataclass(frozen=True)
class Case:
    store: Contender
    saves: bool  # whether the leader saves snapshots meanwhile
    size: int


def load_while_saving(bench: Bench, store: Contender, *work: object) -> Figures:
    """The leader saves one snapshot after the other."""
    leader = store.leader()
    with Client(leader.port) as client, concurrent.futures.ThreadPoolExecutor() as threads:
        load = threads.submit(bench.load, store, *work)
        while not load.done():
            client.call("RAFT", "SNAPSHOT")
        return load.result()


def sizes(bench: Bench, scale: Scale, table: Table) -> None:
    seconds = scale.seconds * 0.6
    table.note = (f"Values of 10 and of {scale.elements:,} elements. 8 clients with pipelines of"
                  f" 128; medians of {scale.rounds} rounds of {seconds:g} s. While *saving*, the"
                  " leader takes one snapshot after another.")
    for title, filler, exchanges in (("LPUSH and RPOP, as one request", "RPUSH", [LPUSH, RPOP]),
                                     ("HSET of a random field", "HSET", [HSET]),
                                     ("ZADD of a random member and score", "ZADD", [ZADD])):
        def measure(case: Case) -> Figures:
            work = "repeat", 8, 128, case.size, seconds, *on_key(str(case.size), *exchanges)
            if case.saves:
                return load_while_saving(bench, case.store, *work)
            return bench.load(case.store, *work)

        with bench.running(Ours, Redis) as stores:
            for store in stores:
                for size in (10, scale.elements):
                    fill(store, filler, str(size), size)
                store.settle()
            cases = [Case(store, saves, size) for store in stores for saves in (False, True)
                     for size in (10, scale.elements) if isinstance(store, Ours) or not saves]
            results = in_turns(cases, scale.rounds, measure)
        for case, small, large in zip(cases[::2], results[::2], results[1::2]):
            name = case.store.name + (", saving" if case.saves else "")
            add_sizes(table, title, name, small, large)


def resident(store: Contender, writes: list[tuple[bytes, bytes]]) -> Figures:
    member = store.leader()
    sizes: Figures = {"empty": member.resident_bytes()}
    with Client(member.port) as client:
        client.pipeline(writes)
    store.settle()
    sizes["written"] = member.resident_bytes()
    store.restart(member)
    store.restart(member)  # the first start may still read the log from before the snapshot
    sizes["restarted"] = member.resident_bytes()
    return sizes


def memory(bench: Bench, scale: Scale, table: Table) -> None:
    fields = [word for number in range(10) for word in (f"field:{number}", element(number))]
    hashes = [(encode("HSET", f"hash:{number}", *fields), integer(10))
              for number in range(scale.elements // 10)]
    for title, writes in ((f"{len(hashes):,} hashes of ten fields", hashes),
                          (f"a list of {scale.elements:,} elements",
                           filling("RPUSH", "list", scale.elements))):
        with bench.running(Ours, Redis) as stores:
            results = {store.name: resident(store, writes) for store in stores}
        for state, words in (("empty", "before writing"), ("written", "after writing"),
                             ("restarted", "after a restart")):
            add_memory(table, f"{title}, {words}",
                       {name: each[state] for name, each in results.items()})
