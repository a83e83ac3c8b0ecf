"""The runtime's part of bench/run: members as processes on loopback (docs/performance.md)."""
import contextlib
import json
import os
import pathlib
import re
import socket
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterator
from typing import Any

from tables import Report, Row, Table

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1]))
from tools.wire import Unavailable, Wire  # noqa: E402 (it needs the path above)

MIB = 1 << 20


class Member:
    """A process of runtime_member, or of examples/database.cpp."""

    def __init__(self, command: list[str], log: pathlib.Path) -> None:
        self.log = log
        with log.open("w") as errors:
            self.process = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                                            stderr=errors, text=True)

    def ask(self, order: str) -> Any:
        return json.loads(self.answer(order))

    def expect(self, order: str, expected: str = "done") -> None:
        if (answer := self.answer(order)) != expected:
            self.fail(f"'{order}' has given '{answer}'")

    def answer(self, order: str) -> str:
        assert self.process.stdin and self.process.stdout
        with contextlib.suppress(BrokenPipeError):
            os.write(self.process.stdin.fileno(), f"{order}\n".encode())
        answer = self.process.stdout.readline()
        if not answer:
            self.fail(f"a member has ended at the order '{order}'")
        return str(answer).strip()

    def fail(self, why: str) -> None:
        sys.exit(f"bench/run: {why}. The member has reported:\n{self.log.read_text()}")

    def wait_until(self, condition: Callable[[], bool], what: str) -> None:
        end = time.monotonic() + 300
        while not condition():
            if time.monotonic() > end:
                self.fail(f"five minutes have passed without {what}")
            time.sleep(0.05)

    def peak_bytes(self) -> int:
        status = pathlib.Path(f"/proc/{self.process.pid}/status").read_text()
        return 1024 * int(re.findall(r"VmHWM:\s*(\d+)", status)[0])

    def bytes_read_and_written(self) -> list[int]:
        counts = pathlib.Path(f"/proc/{self.process.pid}/io").read_text()
        return [int(count) for count in re.findall(r"[rw]char: (\d+)", counts)]


def reserve(stack: contextlib.ExitStack) -> str:
    port = stack.enter_context(socket.socket())
    port.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
    port.bind(("127.0.0.1", 0))
    return f"127.0.0.1:{port.getsockname()[1]}"


class Cluster:
    """Three founders, and an address for a fourth member."""

    def __init__(self, program: pathlib.Path, snapshot_after: int,
                 stack: contextlib.ExitStack, wire: Wire | None = None) -> None:
        self.wire = wire
        self.program, self.snapshot_after, self.stack = program, snapshot_after, stack
        # Beside the program, for the system's temporary folder may be in memory.
        self.folder = pathlib.Path(
            stack.enter_context(tempfile.TemporaryDirectory(dir=program.parent)))
        self.addresses = ([f"{host.address}:8001" for host in wire.hosts] if wire
                          else [reserve(stack) for _ in range(4)])
        self.members: list[Member] = []
        for _ in range(3):
            self.start(self.addresses[:3])
        for member in self.members:
            member.ask("writes")
        self.members.sort(key=lambda member: not member.ask("status")["leads"])
        self.leader = self.members[0]
        self.writes = 0

    def start(self, founders: list[str]) -> Member:
        data = self.folder / str(len(self.members))
        with self.wire.hosts[len(self.members)].inside() if self.wire else contextlib.nullcontext():
            member = Member([str(self.program), str(data), str(self.snapshot_after),
                             self.addresses[len(self.members)], *founders],
                            data.with_suffix(".log"))
        self.stack.enter_context(member.process)
        self.stack.callback(member.process.kill)
        self.members.append(member)
        return member

    def finish_load(self, at: Member) -> Any:
        """Returns the figures, if each member has applied exactly the acknowledged commands."""
        load = at.ask("finish")
        self.writes += load["commands"]
        if load["errors"] or any(one.ask("writes") != self.writes for one in self.members):
            at.fail("commands have failed, or the members' counts differ from the callers'")
        return load


@contextlib.contextmanager
def running(program: pathlib.Path, snapshot_after: int) -> Iterator[Cluster]:
    with contextlib.ExitStack() as stack:
        yield Cluster(program, snapshot_after, stack)


def bare_syncs(folder: pathlib.Path, seconds: float) -> float:
    """How often in a second one thread overwrites 16 bytes and syncs them."""
    with tempfile.TemporaryFile(dir=folder, buffering=0) as file:
        file.write(bytes(MIB))
        os.fsync(file.fileno())
        count, begin = 0, time.monotonic()
        while time.monotonic() < begin + seconds:
            os.pwrite(file.fileno(), b"x" * 16, count * 16 % MIB)
            os.fdatasync(file.fileno())
            count += 1
        return count / (time.monotonic() - begin)


def rates(program: pathlib.Path, seconds: float, table: Table) -> None:
    with running(program, 64 * MIB) as cluster:
        cluster.leader.ask("grow 1")
        syncs = bare_syncs(cluster.folder, seconds)
        table.note = ("Durable commands of 16 bytes. A bare `write` and `fdatasync` runs"
                      f" {syncs:,.0f} times a second.")
        for title, order, member in (
                ("1 waiting thread at the leader", "threads 1", 0),
                ("1 waiting thread at a follower", "threads 1", 1),
                ("256 waiting threads at the leader", "threads 256", 0),
                ("256 outstanding callbacks at the leader", "callbacks 256", 0),
                ("256 outstanding callbacks at a follower", "callbacks 256", 1)):
            cluster.members[member].ask(order)
            time.sleep(seconds)
            load = cluster.finish_load(cluster.members[member])
            rate = load["commands"] / load["seconds"]
            table.add({"Callers": title, "ops/s": f"{rate:,.0f}",
                       "p50": f"{load['median'] / 1000:.2f} ms",
                       "p99": f"{load['p99'] / 1000:.2f} ms"})


def large_state(program: pathlib.Path, mebibytes: int, table: Table) -> None:
    with running(program, mebibytes * MIB // 64) as cluster:
        leader, members = cluster.leader, cluster.members
        leader.ask(f"grow {mebibytes}")
        for member in members:
            member.ask("writes")
            member.ask("probe")
        term = leader.ask("status")["term"]
        leader.ask("callbacks 256")
        leader.wait_until(lambda: all(one.ask("status")["snapshotIndex"] for one in members),
                          "a snapshot at each member")
        cluster.start([]).ask("probe")
        begin = time.monotonic()
        leader.ask(f"add {cluster.addresses[3]}")
        seconds = time.monotonic() - begin
        load = cluster.finish_load(leader)
        if any(member.ask("status")["term"] != term for member in members):
            leader.fail("there has been an election")
        table.note = (f"Each member saves a snapshot of {mebibytes:,} MiB, and a fourth joins in"
                      f" {seconds:.1f} s. Meanwhile, 256 callbacks complete"
                      f" {load['commands'] / load['seconds']:,.0f} commands a second.")
        for name, member in zip(("leader", "follower 1", "follower 2", "new member"), members):
            table.add(costs(name, member, mebibytes))


def costs(name: str, member: Member, mebibytes: int) -> Row:
    status = member.ask("status")
    ratio = member.peak_bytes() / (mebibytes * MIB)
    pause, work = status["pause"] / 1000, status["work"] / 1000
    return {"Member": name, "Peak RSS / state": f"{ratio:.2f}",
            "Longest pause": f"{pause:.1f} ms", "Longest CPU time": f"{work:.1f} ms"}


def far_standby(program: pathlib.Path, rounds: int, table: Table) -> None:
    with contextlib.ExitStack() as stack:
        def cluster() -> Cluster:
            wire = Wire(stack, 0.06, 4)
            wire.colocate(wire.hosts[:3])
            made = Cluster(program, 64 * MIB, stack, wire)
            made.leader.ask("grow 1")
            return made

        plain, extended = cluster(), cluster()
        standby = extended.start(["standby"])
        extended.leader.ask(f"add {extended.addresses[3]}")
        calls = (("`propose` at the leader, without a standby", plain.leader, "time-write"),
                 ("`propose` at the leader, with the standby", extended.leader, "time-write"),
                 ("`read` at the standby", standby, "time-read"),
                 ("`readLocal` at the standby, at most 1 s old", standby, "time-local"))
        results = [[member.ask(order) for _, member, order in calls] for _ in range(rounds)]
        table.note = ("Three voters are side by side, and a standby is 60 ms away. One thread"
                      f" calls. Medians of {rounds} alternating rounds.")
        for (title, _, _), micros in zip(calls, zip(*results)):
            table.add({"Call": title, "p50": f"{statistics.median(micros) / 1000:.2f} ms"})


def far_transfer(program: pathlib.Path, mebibytes: int, table: Table) -> None:
    round_trip = 0.06
    with contextlib.ExitStack() as stack:
        wire = Wire(stack, round_trip, 4)
        wire.colocate(wire.hosts[:3])
        for host in wire.hosts:  # with small packets, the router would be the limit
            host.run("ip link set wire mtu 65000")
        cluster = Cluster(program, 2 * mebibytes * MIB, stack, wire)
        cluster.leader.ask(f"grow {mebibytes}")
        cluster.leader.ask("snapshot")
        before = cluster.leader.peak_bytes()
        standby = cluster.start(["standby"])
        cluster.leader.ask(f"begin-add {cluster.addresses[3]}")
        begin = time.monotonic()
        standby.wait_until(lambda: standby.bytes_read_and_written()[1] > mebibytes * MIB // 2,
                           "half of the snapshot")
        middle = time.monotonic()
        standby.wait_until(lambda: bool(standby.ask("status")["snapshotIndex"]), "a snapshot")
        rate = mebibytes / (time.monotonic() - begin)
        late_rate = mebibytes / 2 / (time.monotonic() - middle)
        standby.ask("writes")
        table.note = ("A new standby is 60 ms away. The time is from its addition until it has"
                      " the snapshot on disk.")
        table.add({"State": f"{mebibytes:,} MiB", "MiB/s": f"{rate:.0f}",
                   "MiB per round trip, second half": f"{late_rate * round_trip:.1f}",
                   "Leader's extra RSS": f"{(cluster.leader.peak_bytes() - before) / MIB:.0f} MiB",
                   "Standby's RSS - state": f"{standby.peak_bytes() / MIB - mebibytes:.0f} MiB"})


def long_reads(program: pathlib.Path, rounds: int, table: Table) -> None:
    with running(program, 64 * MIB) as cluster:
        cluster.leader.ask("grow 32")
        calls = [(call, threads) for call in ("read", "view") for threads in (1, 2)]
        results = [[cluster.leader.ask(f"scan-{call} {threads}") for call, threads in calls]
                   for _ in range(rounds)]
        table.note = f"Each read sums 32 MiB. Medians of {rounds} alternating rounds."
        for (call, threads), counts in zip(calls, zip(*results)):
            table.add({"Call": f"`{call}`", "Threads": str(threads),
                       "Reads/s": f"{statistics.median(counts):,.0f}"})


def measure(program: pathlib.Path, quick: bool, report: Report) -> None:
    if not program.exists():
        print("The runtime is not built, so it is not measured.")
        return
    with report.table("Runtime throughput") as table:
        rates(program, 1 if quick else 5, table)
    with report.table("Runtime with a large state") as table:
        large_state(program, 100 if quick else 1024, table)
    with report.table("A standby in another region") as table:
        try:
            far_standby(program, 1 if quick else 7, table)
        except Unavailable as why:
            table.note = f"This is not measured, since {why}"
    with report.table("A snapshot for another region") as table:
        try:
            far_transfer(program, 100 if quick else 1024, table)
        except Unavailable as why:
            table.note = f"This is not measured, since {why}"
    with report.table("Long reads") as table:
        long_reads(program, 1 if quick else 5, table)
