"""Rows of bench/server.py: transactions of many callers that share one connection."""
import statistics
import time

from server_bench import Bench, Figures, Scale, in_turns, median, ratio
from server_client import Client, encode
from server_contenders import Contender, Ours, Redis
from tables import Table

TRANSACTION = (encode("MULTI") + encode("INCR", "count") + encode("SET", "key", "value")
               + encode("EXEC"))
LINES = 6  # of its replies


def last_entry(store: Contender) -> int:
    return int(store.leader().info("raft").get("raft_last_applied", 0))


def call(store: Contender, callers: int, seconds: float) -> Figures:
    """Each caller begins its next transaction when the last has its reply."""
    first, lines, sent = last_entry(store), 0, 0
    with Client(store.leader().port) as client:
        start = time.monotonic()
        while lines < LINES * sent or not sent:
            if not sent or time.monotonic() < start + seconds:
                idle = callers - sent + lines // LINES
                client.socket.sendall(idle * TRANSACTION)
                sent += idle
            lines += client.receive().count(b"\n")
        rate = sent / (time.monotonic() - start)
    return {"rate": rate, "entries": 1000 * (last_entry(store) - first) / sent}


def transactions(bench: Bench, scale: Scale, table: Table) -> None:
    table.note = f"Each has INCR and SET; medians of {scale.rounds} rounds."
    with bench.running(Ours, Redis) as stores:
        for title, callers, seconds in (("100 callers on one connection", 100, scale.seconds),
                                        ("1,000 in one pipeline", 1000, 0)):
            results = in_turns(stores, scale.rounds, lambda store: call(store, callers, seconds))
            rates = {store.name: median(rounds, "rate") for store, rounds in zip(stores, results)}
            for store, rounds in zip(stores, results):
                entries = statistics.median(each["entries"] for each in rounds)
                table.add({"Workload": title, "Store": store.name,
                           "Transactions/s": f"{rates[store.name]:,.0f}",
                           "Ratio": ratio(store.name, rates),
                           "Entries for 1,000": f"{entries:,.0f}" if entries else ""})
