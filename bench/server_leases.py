"""Rows of bench/server.py: GET at the leader, with and without --lease-reads."""
import contextlib

from server_bench import Bench, Scale, add_load, in_turns
from server_contenders import Contender, Ours, Redis
from server_rates import KEYS, LOADS, measure
from tables import Table
from tools.wire import Unavailable  # server_contenders has put it on the path


class OursWithLeases(Ours):
    flags = ("--lease-reads",)


def compare(bench: Bench, scale: Scale, table: Table, loads: list[str],
            *kinds: type[Contender], round_trip: float = 0) -> None:
    """Only the first build gets the flag, since the others may lack it."""
    seconds = scale.seconds / len(loads)
    table.note = f"Medians of {scale.rounds} rounds of {seconds:g} s."
    with contextlib.ExitStack() as stack:
        stores = [OursWithLeases("raftlab+leases", bench.entries["raftlab"][1], bench.folder,
                                 stack, round_trip=round_trip),
                  *bench.start(stack, *kinds, round_trip=round_trip)]
        for store in stores:
            bench.fill(store, KEYS)
        if wire := stores[0].wire:
            table.note += f" A round trip takes {wire.measured_round_trip() * 1e3:.2f} ms."
        for load in (LOADS[name] for name in loads):
            rounds = in_turns(stores, scale.rounds,
                              lambda store: measure(bench, store, load, seconds))
            add_load(table, load.title, {store.name: each for store, each in zip(stores, rounds)})


def on_loopback(bench: Bench, scale: Scale, table: Table) -> None:
    compare(bench, scale, table, ["get1", "get64"], Ours, Redis)


def across_regions(bench: Bench, scale: Scale, table: Table) -> None:
    try:
        compare(bench, scale, table, ["get1"], Ours, round_trip=0.06)
    except Unavailable as why:
        table.note = f"This is not measured, since {why}"
        table.missing.add("network namespaces")
