"""The database's part of bench/run: examples/database.cpp on loopback (docs/performance.md)."""
import concurrent.futures
import contextlib
import pathlib
import re
import tempfile
import threading
import time

from runtime import MIB, Member, reserve
from tables import Report, Row

COMMAND_BYTES = 16_000
COMMAND_MEBIBYTES = 240  # per measurement: three times the most that a log may hold


class Cluster:
    """Three founders, and an address for a fourth member."""

    def __init__(self, program: pathlib.Path, stack: contextlib.ExitStack) -> None:
        self.program, self.stack = program, stack
        self.folder = pathlib.Path(
            stack.enter_context(tempfile.TemporaryDirectory(dir=program.parent)))
        self.addresses = [reserve(stack) for _ in range(4)]
        self.members = [self.start(place, "cluster") for place in range(3)]
        self.first = self.members[0]
        self.first.expect("CREATE TABLE bulk(bytes); CREATE TABLE later(bytes);"
                          " CREATE TABLE hot(bytes)")
        self.mebibytes = self.rows = 0

    def start(self, place: int, mode: str) -> Member:
        member = Member([str(self.program), str(self.folder / str(place)), self.addresses[place],
                         mode, *self.addresses[:3]], self.folder / f"{place}.log")
        self.stack.enter_context(member.process)
        self.stack.callback(member.process.kill)
        return member

    def fill(self, mebibytes: int) -> None:
        for _ in range(self.mebibytes, mebibytes):  # a row fills a page of 4 KiB
            self.first.expect("WITH n(i) AS (VALUES(1) UNION ALL SELECT i + 1 FROM n WHERE i < 256)"
                              " INSERT INTO bulk SELECT zeroblob(4000) FROM n")
        self.mebibytes = mebibytes

    def add_row(self) -> None:
        self.first.expect(f"INSERT INTO later VALUES('{100 * 'x'}')")
        self.rows += 1

    def await_rows(self, member: Member) -> None:
        member.wait_until(lambda: member.answer("SELECT count(*) FROM later") == str(self.rows),
                          "all rows")

    def snapshot(self, members: list[Member]) -> None:
        for member in members:
            self.await_rows(member)
            member.expect(".snapshot")

    def directory_bytes(self) -> int:
        """The size of the largest data directory, without the store."""
        def size(file: pathlib.Path) -> int:
            with contextlib.suppress(FileNotFoundError):
                return 0 if file.name.startswith("state.db") else file.stat().st_size
            return 0
        return max(sum(map(size, (self.folder / str(place)).iterdir()))
                   for place in range(len(self.members)))

    def terms(self) -> set[str]:
        return {term for member in self.members
                for term in re.findall(r"leads term (\d+)", member.log.read_text())}


def bytes_beside_apply(member: Member) -> int:
    """What a member has written, except on its loop, where SQLite applies and commits."""
    return sum(int(re.findall(r"wchar: (\d+)", (thread / "io").read_text())[0])
               for thread in pathlib.Path(f"/proc/{member.process.pid}/task").iterdir()
               if (thread / "comm").read_text().strip() != "raft loop")


def overwrite(cluster: Cluster) -> tuple[float, int]:
    """Returns the bytes written for each byte of commands, and the largest directory meanwhile."""
    cluster.snapshot(cluster.members)
    before = [bytes_beside_apply(member) for member in cluster.members]
    sent = largest = 0
    for number in range(COMMAND_MEBIBYTES * MIB // COMMAND_BYTES):
        value = str(number).ljust(COMMAND_BYTES, ".")
        command = f"REPLACE INTO hot(rowid, bytes) VALUES({number % 100}, '{value}')"
        cluster.first.expect(command)
        sent += len(command)
        if number % 50 == 0:
            largest = max(largest, cluster.directory_bytes())
    written = max(bytes_beside_apply(member) - start
                  for member, start in zip(cluster.members, before))
    return written / sent, largest


def restart(cluster: Cluster, title: str, missed: int) -> Row:
    cluster.snapshot(cluster.members)
    victim = cluster.members.pop()
    victim.process.kill()
    victim.process.wait()
    cluster.await_rows(cluster.first)
    for _ in range(missed):
        cluster.add_row()
    if missed:
        cluster.snapshot(cluster.members)
    cluster.members.append(cluster.start(2, "cluster"))
    cluster.await_rows(cluster.members[2])
    read, written = (count / MIB for count in cluster.members[2].bytes_read_and_written())
    share = 100 * max(read, written) / cluster.mebibytes
    return {"Restart": title, "Read": f"{read:.1f} MiB", "Written": f"{written:.1f} MiB",
            "Share of the store": f"{share:.1f}%"}


def join_under_load(cluster: Cluster) -> Row:
    terms, rows, has_joined = cluster.terms(), cluster.rows, threading.Event()

    def write() -> None:
        while not has_joined.is_set():
            cluster.add_row()
    begin = time.monotonic()
    with concurrent.futures.ThreadPoolExecutor(1) as pool:
        writer = pool.submit(write)
        try:
            joiner = cluster.start(3, "join")
            cluster.members.append(joiner)
            joiner.wait_until(lambda: joiner.answer("SELECT 1") == "1", "a read at the joiner")
        finally:
            has_joined.set()
        writer.result()
    seconds = time.monotonic() - begin
    cluster.await_rows(joiner)
    joiner.expect("SELECT count(*) FROM bulk", str(256 * cluster.mebibytes))
    if cluster.terms() != terms:
        cluster.first.fail("there has been an election")
    peak = max(member.peak_bytes() for member in cluster.members) / MIB
    joiner.wait_until(lambda: cluster.directory_bytes() < 300 * MIB, "the end of the copies")
    return {"A fourth member joins in": f"{seconds:.0f} s",
            "Commands/s meanwhile": f"{(cluster.rows - rows) / seconds:,.0f}",
            "Peak RSS of any member": f"{peak:.0f} MiB",
            "Data directory afterwards": f"{cluster.directory_bytes() / MIB:.0f} MiB"}


def measure(program: pathlib.Path, quick: bool, report: Report) -> None:
    if not program.exists():
        print("The example with SQLite is not built, so it is not measured.")
        return
    with report.table("Replicated SQLite") as table, contextlib.ExitStack() as stack:
        cluster = Cluster(program, stack)
        for mebibytes in (50, 256) if quick else (200, 2048):
            cluster.fill(mebibytes)
            factor, largest = overwrite(cluster)
            table.add({"Store": f"{mebibytes:,} MiB",
                       "Bytes written per byte of commands": f"{factor:.2f}",
                       "Data directory without the store, at most": f"{largest / MIB:.0f} MiB"})
        table.add(join_under_load(cluster))
        cluster.members.pop()  # the member runs on, and keeps the majority
        table.add(restart(cluster, "after a kill", 0))
        table.add(restart(cluster, "after missing 1,000 commands and a snapshot", 1000))
