"""The part `growth` of bench/run: each subcommand and library call, at the usual size and at ten
times that. The baseline of a large job is ten small ones."""
import contextlib
import json
import os
import pathlib
import random
import re
import shlex
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterator

import runtime
from server_bench import Bench
from server_contenders import OneMember, Redis
from tables import Report, Table

ROOT = pathlib.Path(__file__).resolve().parents[1]
# By what grows: its usual amount, and the jobs. N stands for the amount.
TOOLS = {
    ("simulated seconds", 2): [
        "run busy.yaml -q", "run busy.yaml", "run busy.yaml --json", "run busy.yaml --html o.html",
        "run busy.yaml --svg 1s..1100ms", "run busy.yaml --mermaid 1s..1010ms",
        "why busy.yaml 'there is a leader'"],
    ("seeds", 200): [
        "run challenge --seeds 1..N -q", "measure crash.yaml --seeds 1..N --csv o.csv",
        "measure --merge o.csv", "hunt --seeds 1..N --out found-N", "report found-N"],
    ("seeds", 1): [f"grade --topic challenge --seeds 1..N -- python3 {ROOT}/grading/python/"
                   "reference.py"],
    ("moves", 100): ["play < writes.txt", "play < faults.txt"],
    ("operations", 2000): ["check registers.jsonl", "check lost-append.jsonl"],
}
UNSIZED = ["--version", "help", "list", "show minority-leader", "solution", "demo",
           "explore --terms 1"]
LIBRARIES = {("entries", 20_000): ["core_work --entries N"],
             ("simulated seconds", 20): ["sim_work --servers 3 --clients 4 --seconds N"],
             ("operations", 2000): ["linearizability_work --shape registers --clients 10"
                                    " --operations N --search raftlab"]}
STORE = ["admin --server {member} status", "admin --server {member} backup a.backup",
         "inspect a.backup", "export a.backup redis://{redis}", "import redis://{redis} b.backup",
         "restore --data restored a.backup", "inspect {data}", "rewind --data {data} c.backup"]

Event = dict[str, object]
Cost = float  # seconds


def cost_of(program: pathlib.Path, job: str, folder: pathlib.Path) -> Cost:
    """The processor time. Only `check` may find that not all is well."""
    with (folder / "errors").open("w+") as errors:
        child = subprocess.Popen(f"exec {shlex.quote(str(program))} {job}", shell=True, cwd=folder,
                                 env=os.environ | {"RAFTLAB_SCENARIOS": str(ROOT / "scenarios")},
                                 stdout=subprocess.DEVNULL, stderr=errors)
        _, status, usage = os.wait4(child.pid, 0)
        child.returncode = os.waitstatus_to_exitcode(status)
    if child.returncode != int("lost-append" in job):
        sys.exit(f"bench/run: {program.name} {job} has failed:\n{(folder / 'errors').read_text()}")
    return float(usage.ru_utime + usage.ru_stime)


def history(operations: int, appends: bool) -> Iterator[Event]:
    """Five clients at a time on one key, of which a few time out. The last read lacks an append."""
    def call(process: int, function: str, value: object, end: str = "ok") -> list[Event]:
        return [{"process": process, "type": kind, "f": function, "key": "k", "value": value}
                for kind in ("invoke", end)]

    chance, values, last = random.Random(1), [], ""
    yield from call(0, "put", "")
    for first in range(0, operations, 5):
        batch = [call(first + n, "append" if appends else "put", f"[{first + n}]",
                      "info" if (first + n) % (operations // 12) == 7 else "ok") for n in range(5)]
        yield from (events[0] for events in batch)
        chance.shuffle(batch)
        values += [last := str(events[1]["value"]) for events in batch]
        yield from (events[1] for events in batch)
    yield from call(operations, "get", "".join(values[:20] + values[25:]) if appends else last)


def write_inputs(folder: pathlib.Path, amount: int) -> None:
    """Each file reads `amount` in its own way."""
    moves = ["stop leader", "SetX=1", "start all", "isolate leader", "heal"]
    files = {
        "busy.yaml": f"servers: 5\nclients: 4\nuntil: {amount} s\n",
        "crash.yaml": "servers: 5\nsteps:\n  - at: 1 s\n    crash: leader\nmeasure:\n"
                      "  downtime: {from: leader crashes, until: there is a leader}\n",
        "writes.txt": "".join(f"SetX={number}\n" for number in range(amount)),
        "faults.txt": "".join(f"{moves[number % len(moves)]}\n" for number in range(amount))}
    if amount >= 100:
        for name, appends in (("registers.jsonl", False), ("lost-append.jsonl", True)):
            files[name] = "".join(json.dumps(each) + "\n" for each in history(amount, appends))
    for name, text in files.items():
        (folder / name).write_text(text, "utf-8")


def add_row(table: Table, job: str, size: str, usual: Cost, large: Cost | None = None) -> None:
    def shown(cost: Cost | None) -> str:
        return f"{cost * 1e3:,.2f} ms" if cost else ""

    table.add({"Job": f"`{job.replace(f'{ROOT}/', '')}`", "Usual size": size, "Usual": shown(usual),
               "Ten times": shown(large),
               "Growth": f"{large / usual:.1f}" if large else ""})


def add_jobs(table: Table, groups: dict[tuple[str, int], list[str]], folder: pathlib.Path,
             run: Callable[[str], Cost]) -> None:
    for (unit, usual), jobs in groups.items():
        costs = []
        for amount in (usual, 10 * usual):
            write_inputs(folder, amount)
            costs.append([run(re.sub(r"\bN\b", str(amount), job)) for job in jobs])
        for job, small, large in zip(jobs, *costs):
            add_row(table, job, f"{usual:,} {unit}", small, large)


def store_costs(bench: Bench, server: pathlib.Path, keys: int) -> dict[str, Cost]:
    with bench.running(OneMember, Redis) as (store, redis):
        member = store.leader()
        bench.fill(store, keys)
        words = {"member": f"127.0.0.1:{member.port}", "data": member.folder / "data",
                 "redis": f"127.0.0.1:{redis.leader().port}"}
        costs = {}
        for job in STORE:
            if "{data}" in job:
                member.kill()
            costs[job] = cost_of(server, job.format(**words), store.folder)
        store.restart(member)
        return costs | {"serve": member.processor_seconds()}


def replica_costs(program: pathlib.Path, mebibytes: int) -> dict[str, Cost]:
    """These are times by the clock, at the leader of three."""
    with runtime.running(program, 1 << 30) as cluster:
        cluster.leader.ask(f"grow {mebibytes}")
        costs = {call: max(cluster.leader.ask(order), 1) / 1e6 for call, order in (
            ("propose()", "time-write"), ("read()", "time-read"), ("readLocal()", "time-local"))}
        cluster.start([])
        for call, order in (("view()", "scan-view 1"), ("snapshot()", "snapshot"),
                            ("add()", f"add {cluster.addresses[3]}")):
            start = time.monotonic()
            count = cluster.leader.ask(order) or 1
            costs[call] = (time.monotonic() - start) / count
        return costs


def measure(folder: pathlib.Path, report: Report) -> None:
    """`folder` has the benchmarks' programs."""
    folder = folder.resolve()
    raftlab, server = folder.parent / "raftlab", folder.parent / "raftlab-server"
    with report.table("Growth of the tools") as table, contextlib.ExitStack() as stack:
        table.note = ("Processor time of one run; for `Replica`, the time by the"
                      " clock. Growth is 10 if the time follows the size.")
        work = pathlib.Path(stack.enter_context(tempfile.TemporaryDirectory(dir=folder)))
        for job in UNSIZED:
            add_row(table, job, "", cost_of(raftlab, job, work))
        add_jobs(table, TOOLS, work, lambda job: cost_of(raftlab, job, work))
        add_jobs(table, LIBRARIES, work,
                 lambda job: cost_of(folder / job.split()[0], job.partition(" ")[2], work))
        small, large = (replica_costs(folder / "runtime_member", size) for size in (10, 100))
        for call in small:
            add_row(table, f"Replica::{call}", "10 MiB", small[call], large[call])
        bench = Bench(folder, [server], ["redis"])
        if "redis" not in bench.entries:
            return table.missing.add("redis")
        small, large = (store_costs(bench, server, keys) for keys in (20_000, 200_000))
        for job in small:
            add_row(table, job.format(member="…", data="data", redis="…"), "20,000 keys",
                    small[job], large[job])
