"""Rows of bench/server.py: client-side caching, and hash fields that expire."""
import random
import sys
import time

from server_bench import Bench, Figures, Scale, in_turns, median, rate_range
from server_client import Client, encode, integer
from server_contenders import Contender, Ours, Redis
from tables import Table

KEYS = 200
READS_PER_WRITE = 99


class CachingClient(Client):
    """It takes invalidations while it waits for a reply."""

    def __init__(self, port: int, caches: bool) -> None:
        super().__init__(port)
        self.caches = caches
        self.cache: dict[str, str] = {}
        self.send("HELLO", 3)
        self.send("CLIENT", "TRACKING", "ON" if caches else "OFF")
        while self.line() != b"+OK\r\n":
            pass

    def line(self) -> bytes:
        read = super().line
        while (line := read()).startswith(b">"):
            read(), read()  # the word "invalidate"
            for _ in range(int(read()[1:])):
                read()
                self.cache.pop(read().decode().strip(), None)
        return line

    def get(self, key: str) -> str:
        value = self.cache.get(key) or self.call("GET", key)
        if self.caches:
            self.cache[key] = value
        return value


def read_and_write(store: Contender, caches: bool, seconds: float) -> Figures:
    keys = [f"key:{number}" for number in range(KEYS)]
    chance = random.Random(1)
    client = CachingClient(store.leader().port, caches)
    with client:
        client.call("MSET", *(word for key in keys for word in (key, 1)))
        reads, start = 0, time.monotonic()
        while (elapsed := time.monotonic() - start) < seconds:
            for key in chance.choices(keys, k=READS_PER_WRITE):
                client.get(key)
            reads += READS_PER_WRITE
            client.call("INCR", chance.choice(keys))
        if any(client.call("GET", key) != client.get(key) for key in keys):
            sys.exit(f"bench/run: the cache of a client of {store.name} is stale")
    return {"rate": reads / elapsed}


def caching(bench: Bench, scale: Scale, table: Table) -> None:
    table.note = f"Medians of {scale.rounds} rounds of {scale.seconds / 2:g} s."
    with bench.running(Ours, Redis) as stores:
        cases = [(store, caches) for store in stores for caches in (False, True)]
        rounds = in_turns(cases, scale.rounds,
                          lambda case: read_and_write(*case, scale.seconds / 2))
    for store, plain, cached in zip(stores, rounds[::2], rounds[1::2]):
        table.add({"Store": store.name, "GETs/s": f"{median(plain, 'rate'):,.0f}",
                   "With a cache": f"{median(cached, 'rate'):,.0f}", "Range": rate_range(cached),
                   "Gain": f"{median(cached, 'rate') / median(plain, 'rate'):.1f}"})


def expire_at_once(store: Contender, fields: int) -> None:
    """Returns when the fields are freed."""
    with Client(store.leader().port) as client:
        client.call("HSET", "hash", "kept", 1)
        used = store.leader().info("memory")["used_memory"]
        deadline = int(time.time() * 1000) + fields // 50
        client.pipeline((encode("HSETEX", "hash", "PXAT", deadline, "FIELDS", 100,
                                *(word for n in range(first, first + 100) for word in (n, 1))),
                         integer(1)) for first in range(0, fields, 100))
        store.until(lambda: store.leader().info("memory")["used_memory"] == used, "freeing", 0.2)


def field_expiry(bench: Bench, scale: Scale, table: Table) -> None:
    with bench.running(Ours) as (store, *_):
        for fields in (scale.elements // 10, scale.elements):
            term, seconds = int(store.leader().info("raft")["raft_term"]), store.processor_seconds()
            expire_at_once(store, fields)
            table.add({"Fields": f"{fields:,}",
                       "CPU time": f"{store.processor_seconds() - seconds:.2f} s",
                       "Elections": str(int(store.leader().info("raft")["raft_term"]) - term)})
