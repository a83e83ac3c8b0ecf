"""The server's part of bench/run: raftlab-server beside Redis and etcd (docs/performance.md)."""
import argparse
import functools
import pathlib
import signal
import time
from collections.abc import Callable

import server_cache
import server_commands
import server_distance
import server_failover
import server_footprints
import server_latency
import server_leases
import server_partition
import server_queues
import server_rates
import server_sustained
import server_system_calls
import server_tracking
import server_transactions
import server_types
import server_users
from server_bench import PEERS, Bench, Figures, Scale, add_memory
from server_contenders import Contender, Ours, Process, Redis
from server_rates import KEYS, LOADS
from tables import Report, Table


def await_snapshot(bench: Bench, store: Contender, member: Process) -> None:
    """Overwrites keys until a snapshot has all of them: slowly, so that little log follows it."""
    filled = int(member.info("raft")["raft_last_applied"])

    def is_saved() -> bool:
        bench.fill(store, KEYS)
        time.sleep(0.2)
        return int(member.info("raft")["raft_snapshot_index"]) >= filled

    store.until(is_saved, "a snapshot")
    store.restart(member)  # or the next start may still read the log from before the snapshot


def memory(bench: Bench, scale: Scale, table: Table) -> None:
    keys = scale.elements
    filled: Figures = {}
    restarted: Figures = {}
    for kind in (Ours, Redis):
        with bench.running(kind) as stores:
            for store in stores:
                bench.fill(store, keys)
                member = store.leader()
                filled[store.name] = member.resident_bytes()
                if kind is Ours:
                    await_snapshot(bench, store, member)
                store.restart(member)
                restarted[store.name] = member.resident_bytes()
    add_memory(table, f"{keys:,} keys, after writing", filled)
    add_memory(table, f"{keys:,} keys, after a restart", restarted)


def peak_memory(bench: Bench, scale: Scale, table: Table) -> None:
    keys = scale.elements * 13 // 10
    peaks: Figures = {}
    for kind in (Ours, Redis):
        with bench.running(kind) as stores:
            for store in stores:
                bench.call(store, store.leader().port, "fill", 64, 16, keys, 300,
                           "SET key:# " + 100 * "x", "+OK\r\n")
                store.leader()  # until the followers have all keys
                peaks[store.name] = max(member.resident_bytes("VmHWM") for member in store.members)
    add_memory(table, f"{keys:,} keys of 100 bytes, at the peak", peaks)


# By their names in --rows: the title, and the function that measures.
Tables = dict[str, tuple[str, Callable[[Bench, Scale, Table], None]]]
FAULT_ROWS: Tables = {
    "failover": ("Failover with default timers", server_failover.with_default_timers),
    "failover-load": ("Failover under load", server_failover.under_load),
    "failover-short": ("Failover with short timers", server_failover.with_short_timers),
    "cut-off": ("Failover in a partition", server_partition.cut_off),
}
QUEUE_ROWS: Tables = {
    "types64": ("Data types", server_types.rates),
    "sizes": ("Large values", server_types.sizes),
    "long-commands": ("Long commands", server_latency.long_commands),
    "script-sizes": ("Large scripts", server_queues.script_sizes),
    "blocked": ("Blocked clients", server_queues.blocked),
    "bullmq": ("BullMQ", server_queues.bullmq),
    "types-memory": ("Memory for hashes and lists", server_types.memory),
}
TABLES: Tables = {
    "commands": ("Commands beside Redis", server_commands.processor_times),
    "footprints": ("Memory beside Redis", server_footprints.footprints),
    "transactions": ("Pipelined transactions", server_transactions.transactions),
    **FAULT_ROWS,
    "round-trip1": ("Across zones", functools.partial(server_distance.apart, round_trip=0.001)),
    "round-trip60": ("Across regions", functools.partial(server_distance.apart, round_trip=0.06)),
    "memory": ("Memory for strings", memory),
    "peak-memory": ("Peak memory", peak_memory),
    "sustained": ("Sustained writes", server_sustained.sustained),
    "lease-reads": ("Lease reads", server_leases.on_loopback),
    "lease-reads60": ("Lease reads across regions", server_leases.across_regions),
    "tracking": ("Client-side caching", server_tracking.caching),
    "field-expiry": ("Expiring hash fields", server_tracking.field_expiry),
    "users": ("Users", server_users.rates),
    **QUEUE_ROWS,
    "hit-rate": ("Cache hit rate", server_cache.hit_rate),
    # Last, for a machine may forbid ptrace.
    "system-calls": ("System calls", server_system_calls.system_calls),
}
ROWS = [*LOADS, *TABLES]
GROUPS = {"throughput": list(LOADS), "faults": list(FAULT_ROWS), "queues": list(QUEUE_ROWS),
          "overwrites": ["sustained"]}


def add_arguments(parser: argparse.ArgumentParser) -> None:
    group = parser.add_argument_group("for the part server")
    groups = "; ".join(f"{name} stands for {', '.join(rows)}" for name, rows in GROUPS.items())
    group.add_argument("--rows", nargs="+", choices=[*ROWS, *GROUPS], default=ROWS,
                       help=f"default: all; {groups}")
    group.add_argument("--peers", nargs="*", choices=PEERS, default=PEERS, help="default: all")
    group.add_argument("--servers", nargs="+", type=pathlib.Path, metavar="PROGRAM",
                       help="builds of raftlab-server, in place of the one in the folder")


def measure_rows(bench: Bench, scale: Scale, names: list[str], report: Report) -> None:
    rows = {row for name in names for row in GROUPS.get(name, [name])}
    if loads := [load for name, load in LOADS.items() if name in rows]:
        with report.table("Throughput and latency", "--rows throughput") as table:
            server_rates.rates(bench, loads, scale, table)
            table.missing |= bench.missing | (LOADS.keys() - rows)
    for name, (title, fill) in TABLES.items():
        if name in rows:
            bench.missing.clear()
            with report.table(title, "--rows", name) as table:
                fill(bench, scale, table)
                table.missing |= bench.missing


def measure(folder: pathlib.Path, arguments: argparse.Namespace, report: Report) -> None:
    """`folder` has the benchmarks' programs."""
    servers = arguments.servers or [folder.parent / "raftlab-server"]
    for program in servers:
        if not program.exists():
            print(f"{program} is not built, so the server is not measured.")
            return
    signal.signal(signal.SIGTERM, signal.default_int_handler)  # so that the servers end, too
    print("Durable stores on loopback. They and their client share this machine and its disk.")
    bench = Bench(folder.resolve(), servers, arguments.peers)
    scale = Scale(arguments.rounds,
                  *((0.3, 100_000, 1) if arguments.quick else (1.25, 1_000_000, 7)))
    measure_rows(bench, scale, arguments.rows, report)
