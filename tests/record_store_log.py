"""Records how a released server applies commands, for src/server/redis/recorded_log_test.cpp.

usage: record_store_log.py RAFTLAB-SERVER FOLDER

It runs the program as a cluster of one, and makes FOLDER, such as tests/released/store-log-5:

  entries.gz    the entries of the server's log that hold a payload: each one's index and bytes
  replies.gz    the bytes of each reply that the store gave its clients, in order
  snapshot.gz   the store's snapshot at the end, from a backup

Numbers and bytes have the encoding of raft/wire.h. The commands come from a seed. The times and
the seeds in the entries are the server's, so no two recordings are equal. It needs libfaketime,
and root for a disk that it can fill.
"""

import contextlib
import glob
import gzip
import hashlib
import io
import pathlib
import signal
import struct
import subprocess
import sys
import unittest

from support import programs
from support.process import isolate, until

programs.give("raftlab-server", sys.argv.pop(1) if sys.argv[1:] else sys.exit(__doc__))
from server.store_log import workloads  # noqa: E402
from server.support.servers import PATIENT, PROGRAM, ServerTest, encode  # noqa: E402

ONE_READ = 16000  # bytes that the server takes at once, and so as one request
FAKETIME = glob.glob("/usr/lib/*/faketime/libfaketimeMT.so.1")


def number_bytes(number: int) -> bytes:
    if number < 128:
        return bytes([number])
    return bytes([number & 127 | 128]) + number_bytes(number >> 7)


def sized(data: bytes) -> bytes:
    return number_bytes(len(data)) + data


def read_number(source: io.BytesIO) -> int:
    first = source.read(1)[0]
    return first if first < 128 else first & 127 | read_number(source) << 7


def writes_in(segment: bytes) -> list[bytes]:
    """The encoded writes of a log's file (src/library/wal/segment.cpp and log.cpp)."""
    writes = []
    offset = 64
    while segment[offset:offset + 8] == b"RECORD-B":
        end = offset + 112 + struct.unpack_from("<Q", segment, offset + 8)[0]
        offset += 112
        while offset < end:
            size = struct.unpack_from("<Q", segment, offset)[0]
            writes.append(segment[offset + 8:offset + 8 + size])
            offset += 8 + size
    return writes


def entries_in(write: bytes) -> dict[int, tuple[bytes, int]]:
    """The command and the type of each entry of a raft::Write, by index."""
    source = io.BytesIO(write[2:])
    _id, _term, has_vote = (read_number(source) for _ in range(3))
    if has_vote:
        read_number(source)
    first, count = read_number(source), read_number(source)
    if first == 0:  # it changes no entry, but may hold the log's commits
        return {}
    entries = {}
    for index in range(first, first + count):
        read_number(source)  # the term
        entries[index] = source.read(read_number(source)), read_number(source)
    return entries


def state_in(backup: bytes) -> bytes:
    """The blocks of a backup, without their checksums (src/library/wal/backup_file.cpp)."""
    block, size = struct.unpack_from("<QQ", backup, 48)
    blocks = backup[-(size + 8 * -(-size // block)):]
    return b"".join(blocks[at:at + block + 8][:-8] for at in range(0, len(blocks), block + 8))


def keep_log(server: object) -> pathlib.Path:
    """Links the log's files into another folder, and returns that.

    A snapshot deletes them. One is due after two seconds of applying, as on a slow machine.
    A start may replace the last file with a copy of the same name.
    """
    kept = server.data.with_name("kept")
    kept.mkdir(exist_ok=True)
    for segment in server.data.glob("log-*"):
        with contextlib.suppress(FileExistsError, FileNotFoundError):
            (kept / f"{segment.name}.{segment.stat().st_ino}").hardlink_to(segment)
    return kept


class CopyingInput:
    """Keeps the bytes that a Client reads."""

    def __init__(self, source: io.BufferedReader) -> None:
        self.source, self.close, self.copy = source, source.close, b""

    def read(self, size: int) -> bytes:
        self.copy += (data := self.source.read(size))
        return data

    def readline(self) -> bytes:
        self.copy += (data := self.source.readline())
        return data


class Connection:
    """A client whose commands all go through the log. It appends their replies to `replies`."""

    def __init__(self, server: object, replies: list[bytes], protocol: int = 2) -> None:
        self.server, self.client = server, server.client()
        self.client.input = CopyingInput(self.client.input)
        self.replies = replies
        self.client.call("HELLO", protocol)

    def accepts(self, words: list) -> bool:
        """Whether the session would pass this command on."""
        reply = self.client.call("COMMAND", "GETKEYS", *words)
        return not str(reply).startswith(("-ERR Invalid command", "-ERR Invalid number"))

    def send(self, commands: list[list]) -> None:
        data = b"".join(encode(*words) for words in commands)
        keep_log(self.server)
        self.client.send(data)

    def record_reply(self) -> object:
        self.client.input.copy = b""
        reply = self.client.read()
        self.replies.append(self.client.input.copy)
        return reply.plain()

    def write(self, *words: object) -> object:
        """Requires a command that may write, since others need no entry."""
        self.send([words])
        return self.record_reply()

    def pipeline(self, *commands: list) -> list:
        """A write goes first and last, so that each part of a cut pipeline needs an entry."""
        commands = [["INCR", "n"], *commands, ["INCR", "n"]]
        assert sum(len(encode(*words)) for words in commands) <= ONE_READ
        self.send(commands)
        return [self.record_reply() for _ in commands][1:-1]

    def queue(self, *commands: list) -> None:
        """Adds a write that needs no memory, since a search alone needs no entry."""
        commands = [*commands, ["DEL", "nothing"]]
        self.send([["MULTI"], *commands])
        for expected in ["OK"] + ["QUEUED"] * len(commands):
            assert self.client.read().plain() == expected, commands

    def transaction(self, *commands: list) -> None:
        self.queue(*commands)
        self.write("EXEC")


class Recorder(ServerTest):
    def start(self, *flags: object) -> list[Connection]:
        """Returns a connection in each protocol."""
        self.server.start(*flags)
        version = flags[1] if "--max-version" in flags else self.server.info()["raft_known_version"]
        until(lambda: self.server.info()["raft_version"] == str(version), f"version {version}")
        connections = [Connection(self.server, self.replies, protocol) for protocol in (2, 3)]
        connections[0].write("INCR", "starts")
        return connections

    def kill(self) -> None:
        """Takes the entries from the files. At a clean stop, a snapshot may replace them."""
        self.server.kill()
        for segment in sorted(keep_log(self.server).iterdir()):
            for write in writes_in(segment.read_bytes()):
                self.entries |= entries_in(write)
            segment.unlink()
        self.assertEqual(sorted(self.entries), list(range(1, len(self.entries) + 1)))

    def run_with_a_clock_ahead(self) -> None:
        plain = self.server.command
        self.server.command = ["env", f"LD_PRELOAD={FAKETIME[0]}", "FAKETIME=+8h",
                               "FAKETIME_DONT_FAKE_MONOTONIC=1", "FAKETIME_FORCE_MONOTONIC_FIX=0",
                               *plain]
        workloads.while_the_time_is_ahead(*self.start())
        keep_log(self.server)
        self.server.stop()  # libfaketime cleans up only after a clean stop
        self.server.command = plain

    def crowd_an_entry(self, commands: list[list]) -> None:
        """Transactions of many clients arrive at once. Their order must change no reply."""
        connections = [Connection(self.server, self.replies) for _ in range(12)]
        for each in connections:
            each.queue(*commands)
        self.server.run.child.send_signal(signal.SIGSTOP)
        for each in connections:
            each.send([["EXEC"]])
        self.server.run.child.send_signal(signal.SIGCONT)
        self.assertEqual(len({str(each.record_reply()) for each in connections}), 1)

    def backup(self) -> bytes:
        file = self.folder / "backup"
        subprocess.run([PROGRAM, "admin", "--server", f"127.0.0.1:{self.server.port}", "backup",
                        file], check=True, stdout=subprocess.DEVNULL)
        return state_in(file.read_bytes())

    def test_record(self) -> None:
        subprocess.run(["mount", "-t", "tmpfs", "-o", "size=1g", "tmpfs", self.folder], check=True)
        self.addCleanup(subprocess.run, ["umount", "--lazy", self.folder], check=True)
        self.server, self.replies, self.entries = self.member(*PATIENT), [], {}
        for flags, work in workloads.PHASES:
            work(*self.start(*flags))
            self.kill()
        self.run_with_a_clock_ahead()
        workloads.set_the_time_back(*self.start())
        self.kill()
        connections = self.start()
        workloads.pass_the_budgets(connections[0], self.crowd_an_entry)
        workloads.leave_a_state(*connections)
        snapshot = self.backup()
        self.kill()
        entries = [number_bytes(index) + sized(command)
                   for index, (command, kind) in sorted(self.entries.items()) if kind == 0]
        save({"entries.gz": b"".join(entries), "replies.gz": b"".join(map(sized, self.replies)),
              "snapshot.gz": snapshot})
        print(f"{len(entries)} entries, {len(self.replies)} replies")


def save(files: dict[str, bytes]) -> None:
    FOLDER.mkdir()
    sums = ""
    for name, data in files.items():
        packed = gzip.compress(data, mtime=0)
        (FOLDER / name).write_bytes(packed)
        sums += f"{hashlib.sha256(packed).hexdigest()}  {name}\n"
    (FOLDER / "SHA256SUMS").write_text(sums, "utf-8")


if __name__ == "__main__":
    if len(sys.argv) != 2 or pathlib.Path(sys.argv[1]).exists():
        sys.exit(f"{__doc__}\nFOLDER must not exist yet.")
    if not FAKETIME:
        sys.exit("libfaketime is missing (Debian: apt-get install libfaketime)")
    if not isolate():
        sys.exit("It cannot make a mount namespace: run it as root.")
    FOLDER = pathlib.Path(sys.argv.pop())
    sys.setrecursionlimit(5000)  # for a reply that is nested as deeply as a script may
    unittest.main()
