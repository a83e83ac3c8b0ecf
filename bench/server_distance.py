"""Rows of bench/server.py: writes and failover when the members are a round trip apart."""
import os
import pathlib
import statistics
import tempfile
import time

from server_bench import Bench, Figures, Scale, in_turns, median, print_load, print_pauses
from server_contenders import Contender, Etcd, Ours, Process
from server_failover import idle_pause
from server_rates import LOADS, Load, measure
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


def print_multiples(title: str, seconds: Figures, unit: float) -> None:
    print(f"  {title}:", ", ".join(f"{name} {each / unit:.2f}" for name, each in seconds.items()),
          flush=True)


def writes(bench: Bench, stores: list[Contender], scale: Scale, round_trip: float) -> None:
    seconds = max(scale.seconds, LEAST_ROUND_TRIPS * round_trip)

    def row(load: Load) -> dict[str, list[Figures]]:
        rounds = in_turns(stores, scale.rounds, lambda store: measure(bench, store, load, seconds))
        results = {store.name: each for store, each in zip(stores, rounds)}
        print_load(load.title, results)
        return results

    sync = measured_sync(bench.folder)
    print(f"A sync takes {sync * 1e3:.2f} ms. Medians of {scale.rounds} rounds of {seconds:.3g} s.")
    latencies = {name: median(rounds, "median") for name, rounds in row(LOADS["set1"]).items()}
    print_multiples("as a multiple of a round trip plus a sync", latencies, round_trip + sync)
    row(LOADS["set64"])
    row(LOADS["set64x16"])


def failover(stores: list[Contender], scale: Scale, round_trip: float) -> None:
    pauses = in_turns(stores, scale.faults, lambda store: idle_pause(store, Process.kill))
    results = {store.name: each for store, each in zip(stores, pauses)}
    print_pauses("From kill -9 of the leader to the next write, idle, with default timers", results)
    print_multiples("in round trips",
                    {name: statistics.median(each) for name, each in results.items()}, round_trip)


def apart(bench: Bench, scale: Scale, round_trip: float) -> None:
    title = f"Members at a round trip of {round_trip * 1e3:g} ms"
    try:
        with bench.running(Ours, Etcd, round_trip=round_trip) as stores:
            assert stores[0].wire
            measured = stores[0].wire.measured_round_trip()
            print(f"{title}, measured as {measured * 1e3:.2f} ms. Clients are beside their member."
                  " A router in Python shares this machine, too.", flush=True)
            writes(bench, stores, scale, measured)
            failover(stores, scale, measured)
    except Unavailable as why:
        print(f"{title} are not measured, since {why}", flush=True)
