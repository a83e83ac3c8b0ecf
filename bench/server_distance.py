"""Rows of bench/server.py: writes and failover when the members are a round trip apart."""
import os
import pathlib
import statistics
import tempfile
import time

from server_bench import Bench, Figures, Scale, add_load, add_pauses, in_turns, median
from server_contenders import Contender, Etcd, Ours, Process
from server_failover import idle_pause
from server_rates import LOADS, Load, measure
from tables import Table
from tools.wire import Unavailable  # server_contenders has put it on the path

LEAST_ROUND_TRIPS = 20  # in a round, or it would have too few writes for a median


def measured_sync(folder: pathlib.Path) -> float:
    """In seconds. It overwrites, as both stores do in the space that they have set aside."""
    seconds = []
    with tempfile.TemporaryFile(dir=folder, buffering=0) as file:
        file.write(bytes(1 << 16))
        os.fsync(file.fileno())
        for number in range(101):
            begin = time.monotonic()
            os.pwrite(file.fileno(), 512 * b"x", 512 * number)
            os.fdatasync(file.fileno())
            seconds.append(time.monotonic() - begin)
    return statistics.median(seconds)


def add_multiples(table: Table, title: str, seconds: Figures, unit: float) -> None:
    table.add({"Median": title} | {name: f"{each / unit:.2f}" for name, each in seconds.items()})


def writes(bench: Bench, stores: list[Contender], scale: Scale, round_trip: float,
           table: Table) -> None:
    seconds = max(scale.seconds, LEAST_ROUND_TRIPS * round_trip)

    def row(load: Load) -> dict[str, list[Figures]]:
        rounds = in_turns(stores, scale.rounds, lambda store: measure(bench, store, load, seconds))
        results = {store.name: each for store, each in zip(stores, rounds)}
        add_load(table, load.title, results)
        return results

    sync = measured_sync(bench.folder)
    table.note = (f"A round trip takes {round_trip * 1e3:.2f} ms, and a sync {sync * 1e3:.2f} ms."
                  f" Medians of {scale.rounds} rounds of {seconds:.3g} s.")
    latencies = {name: median(rounds, "median") for name, rounds in row(LOADS["set1"]).items()}
    row(LOADS["set64"])
    row(LOADS["set64x16"])
    add_multiples(table, "SET, 1 client, in round trips plus syncs", latencies, round_trip + sync)


def failover(stores: list[Contender], scale: Scale, round_trip: float, table: Table) -> None:
    pauses = in_turns(stores, scale.faults, lambda store: idle_pause(store, Process.kill))
    results = {store.name: each for store, each in zip(stores, pauses)}
    add_multiples(table, "failover, in round trips",
                  {name: statistics.median(each) for name, each in results.items()}, round_trip)
    add_pauses(table, "`kill -9` of the idle leader", results)


def apart(bench: Bench, scale: Scale, table: Table, round_trip: float) -> None:
    try:
        with bench.running(Ours, Etcd, round_trip=round_trip) as stores:
            assert stores[0].wire
            measured = stores[0].wire.measured_round_trip()
            writes(bench, stores, scale, measured, table)
            failover(stores, scale, measured, table)
    except Unavailable as why:
        table.note = f"This is not measured, since {why}"
        table.missing.add("network namespaces")
