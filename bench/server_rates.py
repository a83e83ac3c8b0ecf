"""Rows of bench/server.py: the rates of SET, GET and a lock's script."""
import concurrent.futures
import dataclasses

from server_bench import Bench, Figures, Scale, add_load, in_turns
from server_client import Client, encode
from server_contenders import Contender, Etcd, Ours, Redis, RedisWithReplicas
from tables import Table

KEYS = 10_000
TOKEN = "0123456789abcdef0123456789abcdef"
# How lock libraries extend a lock that their client holds.
LOCK_SCRIPT = ("if redis.call('GET', KEYS[1]) ~= ARGV[1] then return 0 end\n"
               "return redis.call('PEXPIRE', KEYS[1], ARGV[2])")
EVERY_KIND = (Ours, Redis, RedisWithReplicas, Etcd)
READERS = (Ours, Redis, Etcd)  # with replicas, Redis reads as it does alone


@dataclasses.dataclass(frozen=True)
class Load:
    title: str
    operation: str  # set, get or lock
    clients: int
    depth: int
    kinds: tuple[type[Contender], ...] = EVERY_KIND
    at_follower: bool = False
    writers: int = 0  # further clients that send SET meanwhile


LOADS = {
    "set1": Load("SET, 1 client", "set", 1, 1),
    "set64": Load("SET, 64 clients", "set", 64, 1),
    "set64x16": Load("SET, 64 clients, pipelines of 16", "set", 64, 16),
    "get1": Load("GET, 1 client", "get", 1, 1, READERS),
    "get64": Load("GET, 64 clients", "get", 64, 1, READERS),
    "get64x16": Load("GET, 64 clients, pipelines of 16", "get", 64, 16, READERS),
    "lock64x16": Load("lock script, 64 clients, pipelines of 16", "lock",
                      64, 16, (Ours, Redis, RedisWithReplicas)),
    "follower-set64": Load("SET at a follower, 64 clients", "set", 64, 1, (Ours, Etcd), True),
    "follower-get64": Load("GET at a follower, 64 clients", "get", 64, 1, (Ours, Etcd), True),
    "get-beside-set": Load("GET, 64 clients beside 64 that SET", "get", 64, 1, READERS, writers=64),
}


def take_locks(store: Contender) -> list[str]:
    """Returns the command that extends one of them, and its reply."""
    with Client(store.leader().port) as client:
        client.pipeline((encode("SET", f"lock:{10_000_000 + number}", TOKEN, "PX", 3_600_000),
                         b"+OK\r\n") for number in range(KEYS))
        name = client.call("SCRIPT", "LOAD", LOCK_SCRIPT)
    return [f"EVALSHA {name} 1 lock:# {TOKEN} 3600000", ":1\r\n"]


def measure(bench: Bench, store: Contender, load: Load, seconds: float) -> Figures:
    size = load.clients, load.depth, KEYS, seconds
    if load.operation == "lock":
        return bench.load(store, "repeat", *size, *take_locks(store))
    if load.writers == 0:
        return bench.load(store, load.operation, *size, at_follower=load.at_follower)
    port, before = store.leader().port, store.processor_seconds()
    with concurrent.futures.ThreadPoolExecutor() as threads:
        writes = threads.submit(bench.figures, store, port, "set", load.writers, 1, KEYS, seconds)
        figures = bench.figures(store, port, load.operation, *size)
    store.leader()  # the followers may still have work
    requests = figures["requests"] + writes.result()["requests"]
    return {**figures, "writes": writes.result()["rate"],
            "processor": (store.processor_seconds() - before) / requests}


def rates(bench: Bench, loads: list[Load], scale: Scale, table: Table) -> None:
    table.note = (f"{KEYS:,} keys with 256-byte values; medians of {scale.rounds} rounds"
                  f" of {scale.seconds:g} s. CPU time covers all members.")
    with bench.running(*EVERY_KIND) as all_stores:
        for store in all_stores:
            bench.fill(store, KEYS)
        for load in loads:
            stores = [store for store in all_stores if type(store) in load.kinds]
            results = in_turns(stores, scale.rounds,
                               lambda store: measure(bench, store, load, scale.seconds))
            add_load(table, load.title, {store.name: each for store, each in zip(stores, results)})
