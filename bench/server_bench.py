"""What the rows of bench/server.py share: the stores, the load, the rounds and their figures."""
import contextlib
import dataclasses
import json
import pathlib
import re
import shutil
import statistics
import subprocess
from collections.abc import Callable, Iterator
from typing import TypeVar

from server_contenders import Contender, Etcd, Ours, Redis, RedisWithReplicas, RedisWithSentinel
from tables import Table

PEERS: dict[str, tuple[type[Contender], str, str]] = {
    # name: its kind, its program, and Debian's package
    "redis": (Redis, "redis-server", "redis-tools"),
    "redis+replicas": (RedisWithReplicas, "redis-server", "redis-tools"),
    "redis+sentinel": (RedisWithSentinel, "redis-server", "redis-tools"),
    "etcd": (Etcd, "etcd", "etcd-server"),
}
Figures = dict[str, float]
T = TypeVar("T")
R = TypeVar("R")


@dataclasses.dataclass(frozen=True)
class Scale:
    rounds: int
    seconds: float  # per round
    elements: int  # in a large value
    faults: int  # per kind and store


class Bench:
    """`folder` has server_load. It also gets the data, for /tmp may be in memory."""

    def __init__(self, folder: pathlib.Path, servers: list[pathlib.Path], peers: list[str]) -> None:
        self.folder = folder
        self.entries: dict[str, tuple[type[Contender], str]] = {}
        self.missing: set[str] = set()  # the absent peers that start() was asked for
        for number, server in enumerate(servers, 1):
            self.enter("raftlab" if number == 1 else f"raftlab-{number}", Ours,
                       str(server.resolve()))
        for name in peers:
            kind, command, package = PEERS[name]
            if program := self.find(command):
                self.enter(name, kind, program)
            else:
                print(f"  {name:14} is left out: {command} is missing"
                      f" (Debian: apt-get install {package})")

    def find(self, command: str) -> str | None:
        program, other = shutil.which(command), shutil.which("redis-check-rdb")
        if program or command != "redis-server" or not other:
            return program
        # Debian's redis-tools has the server's program. It goes by the name that it is given.
        link = self.folder / command
        link.unlink(missing_ok=True)
        link.symlink_to(other)
        return str(link)

    def enter(self, name: str, kind: type[Contender], program: str) -> None:
        self.entries[name] = kind, program
        said = subprocess.run([program, "--version"], capture_output=True, text=True).stdout
        version = re.findall(r"\d+\.\d+\.\d+", said)[:1]
        print(f"  {name:14} {' '.join([program, *version])}: {kind.__doc__}", flush=True)

    def start(self, stack: contextlib.ExitStack, *kinds: type[Contender],
              short_timers: bool = False, round_trip: float = 0) -> list[Contender]:
        self.missing.update(name for name, (kind, _, _) in PEERS.items()
                            if kind in kinds and name not in self.entries)
        return [kind(name, program, self.folder, stack, short_timers, round_trip)
                for name, (entered, program) in self.entries.items() for kind in kinds
                if entered is (Ours if issubclass(kind, Ours) else kind)]

    @contextlib.contextmanager
    def running(self, *kinds: type[Contender], short_timers: bool = False,
                round_trip: float = 0) -> Iterator[list[Contender]]:
        with contextlib.ExitStack() as stack:
            stores = self.start(stack, *kinds, short_timers=short_timers, round_trip=round_trip)
            for store in stores:
                store.leader()
            yield stores

    def command(self, store: Contender, port: int, *work: object) -> list[str]:
        return [str(word) for word in (self.folder / "server_load", store.protocol, port, *work)]

    def call(self, store: Contender, port: int, *work: object) -> str:
        with store.beside(port):
            done = subprocess.run(self.command(store, port, *work), capture_output=True, text=True)
        if done.returncode != 0:
            store.fail(f"the load has failed: {done.stderr.strip().rstrip('.')}")
        return done.stdout

    def fill(self, store: Contender, keys: int) -> None:
        self.call(store, store.leader().port, "fill", 64, 16, keys, 300)

    def figures(self, store: Contender, port: int, *work: object) -> Figures:
        figures: Figures = json.loads(self.call(store, port, *work))
        return figures

    def load(self, store: Contender, *work: object, at_follower: bool = False) -> Figures:
        member = store.follower() if at_follower else store.leader()
        before = store.processor_seconds()
        figures = self.figures(store, member.port, *work)
        store.leader()  # the followers may still have work
        figures["processor"] = (store.processor_seconds() - before) / figures["requests"]
        return figures


def ratio(name: str, figures: Figures, form: str = ".2f") -> str:
    """The first figure, which is ours, divided by that of `name`."""
    ours = next(iter(figures))
    return "" if name == ours else f"{figures[ours] / figures[name]:{form}}"


def in_turns(cases: list[T], rounds: int, measure: Callable[[T], R]) -> list[list[R]]:
    """The rounds of each case. Each round begins with another one."""
    results: list[list[R]] = [[] for _ in cases]
    for number in range(rounds):
        for step in range(len(cases)):
            index = (number + step) % len(cases)
            results[index].append(measure(cases[index]))
    return results


def median(rounds: list[Figures], figure: str) -> float:
    return statistics.median(each[figure] for each in rounds)


def rate_range(rounds: list[Figures]) -> str:
    rates = [each["rate"] for each in rounds]
    return f"{min(rates):,.0f} to {max(rates):,.0f}"


def add_load(table: Table, title: str, results: dict[str, list[Figures]]) -> None:
    rates = {name: median(rounds, "rate") for name, rounds in results.items()}
    for name, rounds in results.items():
        writes = {"SETs/s": f"{median(rounds, 'writes'):,.0f}"} if "writes" in rounds[0] else {}
        table.add({"Workload": title, "Store": name, "ops/s": f"{rates[name]:,.0f}",
                   "Ratio": ratio(name, rates), "Range": rate_range(rounds),
                   "p50": f"{median(rounds, 'median') * 1e3:.2f} ms",
                   "p99": f"{median(rounds, 'p99') * 1e3:.2f} ms",
                   "CPU/op": f"{median(rounds, 'processor') * 1e6:.1f} µs", **writes})


def add_pauses(table: Table, title: str, results: dict[str, list[float]]) -> None:
    medians = {name: statistics.median(seconds) for name, seconds in results.items()}
    for name, seconds in results.items():
        table.add({"Fault": title, "Store": name, "Median pause": f"{medians[name] * 1e3:,.0f} ms",
                   "Ratio": ratio(name, medians, "#.3g"), "Worst": f"{max(seconds) * 1e3:,.0f} ms",
                   "Trials": str(len(seconds))})


def add_sizes(table: Table, title: str, name: str, small: list[Figures],
              large: list[Figures]) -> None:
    rate = median(small, "rate"), median(large, "rate")
    time = median(small, "processor"), median(large, "processor")
    table.add({"Workload": title, "Store": name,
               "Small, ops/s": f"{rate[0]:,.0f}", "Large, ops/s": f"{rate[1]:,.0f}",
               "Time, large/small": f"{rate[0] / rate[1]:.2f}",
               "CPU/op": f"{time[0] * 1e6:.1f} and {time[1] * 1e6:.1f} µs",
               "CPU, large/small": f"{time[1] / time[0]:.2f}"})


def add_memory(table: Table, title: str, sizes: Figures) -> None:
    for name, size in sizes.items():
        table.add({"Data": title, "Store": name, "RSS": f"{size / (1 << 20):,.1f} MiB",
                   "Ratio": ratio(name, sizes)})
