"""Rows of bench/server.py: the memory of each type and of a client, as times Redis's."""
import contextlib
from collections.abc import Callable

from server_bench import Bench, Scale
from server_client import Client, encode
from server_contenders import Contender, OneMember, Redis
from server_types import element
from tables import Table

Words = Callable[[int], tuple[object, ...]]  # for the element with this number
# The command that adds the elements, and the sizes of a value.
VALUES: dict[str, tuple[str, Words, tuple[int, ...]]] = {
    "strings of 16 bytes": ("APPEND", lambda n: (element(n),), (1, 64)),
    "lists of numbers": ("RPUSH", lambda n: (n,), (10, 100, 100_000)),
    "lists of texts": ("RPUSH", lambda n: (element(n),), (10, 100, 100_000)),
    "hashes of numbers": ("HSET", lambda n: (n, 7 * n), (10, 100, 100_000)),
    "hashes of texts": ("HSET", lambda n: (f"field:{n}", element(n)), (10, 100, 100_000)),
    "sets of numbers": ("SADD", lambda n: (7 * n,), (10, 100, 500, 100_000)),
    "sets of texts": ("SADD", lambda n: (element(n),), (10, 100, 100_000)),
    "sorted sets of numbers": ("ZADD", lambda n: (n, 7 * n), (10, 100, 100_000)),
    "sorted sets of texts": ("ZADD", lambda n: (n, element(n)), (10, 100, 100_000)),
    "streams": ("XADD", lambda n: ("*", "event", element(n), "user", n), (10, 100_000)),
    "HyperLogLogs": ("PFADD", lambda n: (n,), (10, 1000)),
}
# What each client sends, and the number of replies that it then has.
CLIENTS = {"an idle client": (encode("PING"), 1),
           "a subscriber": (encode("SUBSCRIBE", "news"), 1),
           "a blocked client": (encode("PING") + encode("BLPOP", "jobs", 0), 1)}


def writes_of(command: str, words: Words, size: int, keys: int) -> tuple[bytes, int]:
    """With their number. One command has up to 1,000 elements, if it can take several."""
    step = 1 if command in ("XADD", "APPEND") else 1000
    writes = [encode(command, "key:########", *(word for number in range(first, size)[:step]
                                                for word in words(number)))
              for first in range(0, size, step)]
    one = b"".join(writes)
    return (b"".join(one.replace(b"########", b"%08d" % key) for key in range(keys)),
            keys * len(writes))


def restarted_bytes(store: Contender) -> int:
    """A start from a snapshot leaves the least that is no data."""
    member = store.leader()
    store.settle()
    store.restart(member)
    return member.resident_bytes("RssAnon")


def bytes_of_data(store: Contender, writes: tuple[bytes, int]) -> int:
    before = store.leader().resident_bytes("RssAnon")
    with Client(store.leader().port) as client:
        client.exchange(*writes)
        if isinstance(store, Redis):
            client.call("BGREWRITEAOF")
    return restarted_bytes(store) - before


def bytes_of_clients(store: Contender, greeting: tuple[bytes, int], count: int) -> int:
    member = store.leader()
    before = member.resident_bytes("RssAnon")
    with contextlib.ExitStack() as stack:
        for _ in range(count):
            stack.enter_context(Client(member.port)).exchange(*greeting)
        after = member.resident_bytes("RssAnon")
    return after - before


def footprints(bench: Bench, scale: Scale, table: Table) -> None:
    elements, clients = scale.elements // 2, 900
    table.note = (f"The growth of one member's memory, for each key or client: {elements:,}"
                  f" elements after a restart, or {clients} clients.")

    def add(title: str, size: str, count: int, measure: Callable[[Contender], int]) -> None:
        with bench.running(OneMember, Redis) as stores:
            if isinstance(stores[-1], Redis):
                ours, theirs = measure(stores[0]) / count, measure(stores[-1]) / count
                table.add({"Data": title, "Elements": size, "Raftlab": f"{ours:,.0f} B",
                           "Redis": f"{theirs:,.0f} B", "Ratio": f"{ours / theirs:.2f}"})

    for title, (command, words, sizes) in VALUES.items():
        for size in sizes:
            keys = max(elements // size, 1)
            writes = writes_of(command, words, size, keys)
            add(title, f"{size:,}", keys, lambda store: bytes_of_data(store, writes))
    for title, greeting in CLIENTS.items():
        add(title, "", clients, lambda store: bytes_of_clients(store, greeting, clients))
