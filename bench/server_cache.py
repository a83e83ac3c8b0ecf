"""A row of bench/server.py: the hit rate of a cache that evicts."""
import itertools
import random
import time

from server_bench import Bench, Scale, ratio
from server_client import Client, encode
from server_contenders import Contender, Ours, Redis
from tables import Table

SKEW = 0.99  # as in YCSB
BATCH = 50
VALUE = 256 * "x"
# Redis's LRU clock counts seconds. Without a pause, all its keys would seem equally recent.
PAUSE_SECONDS = 0.01


def limit_data(store: Contender, client: Client, size: int) -> None:
    """Redis also counts what it needs without any data."""
    if isinstance(store, Ours):
        client.call("CONFIG", "SET", "maxmemory-databases", 0)
    empty = int(store.leader().info("memory")["used_memory"])
    client.call("CONFIG", "SET", "maxmemory", empty + size, "maxmemory-policy", "allkeys-lru")


def look_up(client: Client, keys: list[str]) -> int:
    """Writes the keys that are missing, and returns the number of hits."""
    client.socket.sendall(b"".join(encode("GET", key) for key in keys))
    missing = []
    for key in keys:
        if client.line() == b"$-1\r\n":
            missing.append(key)
        else:
            client.line()
    client.pipeline((encode("SET", key, VALUE), b"+OK\r\n") for key in missing)
    time.sleep(PAUSE_SECONDS)
    return len(keys) - len(missing)


def hit_rate(bench: Bench, scale: Scale, table: Table) -> None:
    count, size = scale.elements // 10, 4 * scale.elements
    keys = [f"page:{number:08}" for number in range(count)]
    weights = list(itertools.accumulate(rank ** -SKEW for rank in range(1, count + 1)))
    draw = random.Random(1)
    batches = [draw.choices(keys, cum_weights=weights, k=BATCH) for _ in range(2 * count // BATCH)]
    table.note = f"`allkeys-lru` with {size:,} bytes for {count:,} keys, and a Zipf skew of {SKEW}."
    rates = {}
    with bench.running(Ours, Redis) as stores:
        for store in stores:
            with Client(store.leader().port) as client:
                limit_data(store, client, size)
                hits = [look_up(client, batch) for batch in batches]
                rates[store.name] = sum(hits[len(hits) // 2:]) / count  # the first half warms up
                table.add({"Store": store.name, "Hit rate": f"{rates[store.name]:.1%}",
                           "Ratio": ratio(store.name, rates),
                           "Keys held": f"{int(client.call('DBSIZE')):,}"})
