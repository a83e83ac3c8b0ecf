"""A row of bench/server.py: steady writes to a large data set, and the restarts after them."""
import concurrent.futures
import contextlib
import socket
import statistics
import time

from server_bench import Bench, Figures, Scale, in_turns, median, rate_range, ratio
from server_client import HOST, Client, encode
from server_contenders import Contender, Ours, Process, Redis
from tables import Table

VALUE_BYTES = 1000
PASSES = 3
MIB = 1 << 20


class UncompressedRedis(Redis):
    """The values repeat one character, so compression would make its rewrites nearly free."""

    flags = ("--rdbcompression", "no")


def write_all(bench: Bench, store: Contender, port: int, keys: int, passes: int) -> None:
    for _ in range(passes):
        bench.call(store, port, "fill", 32, 16, keys, 600, "SET key:# " + VALUE_BYTES * "x",
                   "+OK\r\n")


def term(member: Process) -> int:
    return int(member.info("raft").get("raft_term", 0))


def overwrite(bench: Bench, store: Contender, keys: int) -> Figures:
    member = store.leader()
    first_term, written, begin = term(member), member.written_bytes(), time.monotonic()
    waits: list[float] = []
    sizes = []
    with Client(member.port) as probe, concurrent.futures.ThreadPoolExecutor(1) as pool:
        load = pool.submit(write_all, bench, store, member.port, keys, PASSES)
        while not waits or not concurrent.futures.wait([load], 0.01).done:
            asked = time.monotonic()
            probe.call("SET", "probe", 1)
            waits.append(time.monotonic() - asked)
            sizes.append(member.resident_bytes() / MIB)
        load.result()
    return {"rate": PASSES * keys / (time.monotonic() - begin), "wait": max(waits),
            "written": (member.written_bytes() - written) / (PASSES * keys * VALUE_BYTES),
            "rss": statistics.median(sizes), "peak": max(sizes),
            "elections": term(member) - first_term}


def first_answer(store: Contender, member: Process) -> float:
    """When the member first returns the probe's value."""
    def attempt() -> float | None:
        with socket.create_connection((HOST, member.port), 120) as connection:
            connection.sendall(encode("GET", "probe"))
            return time.monotonic() if connection.recv(64) == b"$1\r\n1\r\n" else None

    return store.until(attempt, "an answer to GET", pause=0.01)


def restart(store: Contender, how: str) -> Figures:
    for member in store.members:
        if how == "kill":
            member.kill()
        else:
            member.child.terminate()
    for member in store.members:
        member.child.wait(120)
    begin = time.monotonic()
    for member in store.members:
        member.start()
    with concurrent.futures.ThreadPoolExecutor(len(store.members)) as pool:
        seconds = list(pool.map(lambda each: first_answer(store, each) - begin, store.members))
    return {f"{how} first": min(seconds), f"{how} mean": statistics.mean(seconds),
            f"{how} peak": max(each.resident_bytes("VmHWM") for each in store.members) / MIB}


def one_round(bench: Bench, name: str, keys: int) -> Figures:
    kind, program = bench.entries[name]
    if kind is Redis:
        kind = UncompressedRedis
    with contextlib.ExitStack() as stack:
        store = kind(name, program, bench.folder, stack)
        write_all(bench, store, store.leader().port, keys, 1)
        figures = overwrite(bench, store, keys) | restart(store, "kill") | restart(store, "stop")
    return figures


def add_writes(table: Table, results: dict[str, list[Figures]]) -> None:
    rates = {name: median(rounds, "rate") for name, rounds in results.items()}
    sizes = {name: median(rounds, "rss") for name, rounds in results.items()}
    for name, rounds in results.items():
        table.add({"Store": name, "SETs/s": f"{rates[name]:,.0f}", "Ratio": ratio(name, rates),
                   "Range": rate_range(rounds),
                   "Bytes written per byte": f"{median(rounds, 'written'):.2f}",
                   "Median RSS": f"{sizes[name]:,.0f} MiB", "RSS ratio": ratio(name, sizes),
                   "Peak RSS": f"{median(rounds, 'peak'):,.0f} MiB",
                   "Longest wait": f"{median(rounds, 'wait') * 1e3:,.0f} ms",
                   "Elections": str(sum(each["elections"] for each in rounds))})


def add_restarts(table: Table, title: str, how: str, results: dict[str, list[Figures]]) -> None:
    firsts = {name: median(rounds, f"{how} first") for name, rounds in results.items()}
    for name, rounds in results.items():
        table.add({"Restart after": title, "Store": name, "First GET": f"{firsts[name]:.2f} s",
                   "Ratio": ratio(name, firsts),
                   "Mean of members": f"{median(rounds, f'{how} mean'):.2f} s",
                   "Peak RSS": f"{median(rounds, f'{how} peak'):,.0f} MiB"})


def sustained(bench: Bench, scale: Scale, table: Table) -> None:
    keys = scale.elements * 3 // 10
    table.note = (f"{keys:,} values of {VALUE_BYTES:,} bytes are overwritten {PASSES} times."
                  f" Medians of {scale.rounds} rounds; elections are their total.")
    table.missing |= {"redis"} - bench.entries.keys()
    names = [name for name, (kind, _) in bench.entries.items() if kind in (Ours, Redis)]
    rounds = in_turns(names, scale.rounds, lambda name: one_round(bench, name, keys))
    results = dict(zip(names, rounds))
    add_writes(table, results)
    add_restarts(table, "`kill -9`", "kill", results)
    add_restarts(table, "a clean stop", "stop", results)
