"""Rows of bench/server.py: long scripts, waiting workers, and the jobs of BullMQ."""
import contextlib
import pathlib
import resource
import runpy
import shutil
import subprocess
import time

from server_bench import Bench, Figures, Scale, add_sizes, in_turns, median, rate_range, ratio
from server_client import Client, encode, integer
from server_contenders import Contender, Ours, Redis
from tables import Table

ROOT = pathlib.Path(__file__).resolve().parent.parent
BLOCKED = 1000


def long_script() -> str:
    """30 KB of code. Without arguments, it returns at once."""
    script = "if #ARGV == 0 then return 1 end\n"
    while (size := len(script)) < 30_000:
        script += (f"if redis.call('HGET', KEYS[1], 'field{size}') == ARGV[1] then\n"
                   f"  redis.call('ZADD', KEYS[2], {size}, ARGV[2] .. ':{size}')\nend\n")
    return script


def script_sizes(bench: Bench, scale: Scale, table: Table) -> None:
    def measure(case: tuple[Contender, str]) -> Figures:
        store, script = case
        with Client(store.leader().port) as client:
            name = client.call("SCRIPT", "LOAD", script)
        return bench.load(store, "repeat", 8, 16, 1, scale.seconds, f"EVALSHA {name} 0", ":1\r\n")

    table.note = ("A script of one line, and one of 30 KB that returns at once. 8 clients with"
                  f" pipelines of 16; medians of {scale.rounds} rounds of {scale.seconds:g} s.")
    with bench.running(Ours, Redis) as stores:
        cases = [(store, script) for store in stores for script in ("return 1", long_script())]
        results = in_turns(cases, scale.rounds, measure)
    for store, short, long in zip(stores, results[::2], results[1::2]):
        add_sizes(table, "EVALSHA", store.name, short, long)


def idle(stores: list[Contender], seconds: float) -> list[Figures]:
    """For each store: the new entries, and the share of a core of its leader and of all."""
    def counters(store: Contender) -> Figures:
        leader = store.leader()
        return {"entries": int(leader.info("raft").get("raft_commit_index", 0)),
                "leader": leader.processor_seconds() / seconds,
                "all": store.processor_seconds() / seconds}

    before = [counters(store) for store in stores]
    time.sleep(seconds)
    return [{name: figure - earlier[name] for name, figure in counters(store).items()}
            for store, earlier in zip(stores, before)]


def block(store: Contender, stack: contextlib.ExitStack) -> list[Client]:
    leader = store.leader()
    clients = [stack.enter_context(Client(leader.port)) for _ in range(BLOCKED)]
    for number, client in enumerate(clients):
        client.send("BRPOP", f"queue:{number}", 0)
    store.until(lambda: leader.info("clients")["blocked_clients"] == str(BLOCKED),
                f"{BLOCKED} blocked clients")
    return clients


def wake(store: Contender, clients: list[Client]) -> None:
    with Client(store.leader().port) as producer:
        producer.pipeline((encode("LPUSH", f"queue:{number}", number), integer(1))
                          for number in range(len(clients)))
    for number, client in enumerate(clients):
        client.expect(encode(f"queue:{number}", number))


def blocked(bench: Bench, scale: Scale, table: Table) -> None:
    seconds = scale.seconds * 8
    table.note = f"Each client waits at the leader in BRPOP of its own key, for {seconds:g} s."
    most_files = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
    resource.setrlimit(resource.RLIMIT_NOFILE, (most_files, most_files))
    with bench.running(Ours, Redis) as stores, contextlib.ExitStack() as stack:
        without = idle(stores, seconds)
        clients = [block(store, stack) for store in stores]
        waiting = idle(stores, seconds)
        for store, its_clients in zip(stores, clients):
            wake(store, its_clients)
    for store, one, other in zip(stores, without, waiting):
        for count, figures in ((0, one), (BLOCKED, other)):
            table.add({"Store": store.name, "Blocked clients": f"{count:,}",
                       "Leader's share of a core": f"{figures['leader']:.1%}",
                       "All members' share": f"{figures['all']:.1%}",
                       "Log entries": str(figures["entries"]) if isinstance(store, Ours) else ""})


def install_bullmq(packages: pathlib.Path) -> str | None:
    """Installs the version that the tests use. Returns what went wrong."""
    if not (shutil.which("node") and shutil.which("npm")):
        return "Node or npm is missing (Debian: apt-get install npm)"
    install = runpy.run_path(str(ROOT / "tests/page/run.py"))["install"]
    wrong: str | None = install(packages, ROOT / "tests/server/clients")
    return wrong


def bullmq(bench: Bench, scale: Scale, table: Table) -> None:
    def measure(store: Contender) -> Figures:
        command = ["node", ROOT / "bench/server_bullmq.mjs", packages, store.leader().port, jobs]
        done = subprocess.run([str(word) for word in command], capture_output=True, text=True)
        if done.returncode != 0:
            store.fail(f"BullMQ has failed: {done.stderr.strip()}")
        return {"rate": jobs / float(done.stdout)}

    packages, jobs = bench.folder / "client_packages", scale.elements // 200
    if (wrong := install_bullmq(packages)) is not None:
        print(f"BullMQ is left out: {wrong}")
        return
    table.note = (f"BullMQ adds and completes {jobs:,} empty jobs, 64 at a time; medians of"
                  f" {scale.rounds} rounds.")
    with bench.running(Ours, Redis) as stores:
        results = in_turns(stores, scale.rounds, measure)
    medians = {store.name: median(rounds, "rate") for store, rounds in zip(stores, results)}
    for (name, rate), rounds in zip(medians.items(), results):
        table.add({"Store": name, "Jobs/s": f"{rate:,.0f}", "Ratio": ratio(name, medians),
                   "Range": rate_range(rounds)})
