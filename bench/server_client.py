"""A client for what bench/server.py does besides its loads. It checks replies as bytes."""
import contextlib
import re
import socket
import sys
import threading
from collections.abc import Iterable

HOST = "127.0.0.1"
MASTER = "raftlab"  # the master's name at the Sentinels


def encode(*words: object) -> bytes:
    """A command, or a reply that is an array of strings."""
    texts = [str(word) for word in words]
    return "".join([f"*{len(texts)}\r\n", *(f"${len(t)}\r\n{t}\r\n" for t in texts)]).encode()


def integer(value: int) -> bytes:
    """Encodes an integer reply."""
    return b":%d\r\n" % value


def master_port(sentinels: list[int]) -> int | None:
    """From the first Sentinel that names a master."""
    for port in sentinels:
        with contextlib.suppress(ConnectionError), Client(port) as client:
            client.send("SENTINEL", "get-master-addr-by-name", MASTER)
            if client.input.readline() == b"*2\r\n":
                return int([client.line() for _ in range(4)][-1])
    return None


class Client(contextlib.AbstractContextManager["Client"]):
    """An error, or a reply that is not the expected one, ends the program."""

    def __init__(self, port: int) -> None:
        self.socket = socket.create_connection((HOST, port), 120)
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.input = self.socket.makefile("rb")

    def __exit__(self, *_: object) -> None:
        self.input.close()
        self.socket.close()

    def send(self, *words: object) -> None:
        self.socket.sendall(encode(*words))

    def line(self) -> bytes:
        line = self.input.readline()
        if not line or line.startswith(b"-"):
            sys.exit(f"bench/run: a server says {line!r}; expected: a reply that is no error")
        return line

    def call(self, *words: object) -> str:
        """For a reply that is a status, a number or a string of one line."""
        self.send(*words)
        line = self.line()
        return (self.line() if line.startswith(b"$") else line[1:]).decode().strip()

    def expect(self, reply: bytes) -> None:
        for wanted in reply.splitlines(keepends=True):
            if (line := self.line()) != wanted:
                sys.exit(f"bench/run: a server says {line!r}; expected: {wanted!r}")

    def exchange(self, commands: bytes, replies: int) -> int:
        """Reads so many replies of any kind, and returns the number of their lines."""
        sender = threading.Thread(target=self.socket.sendall, args=[commands])
        sender.start()
        lines = 0
        while replies > 0:
            line = self.line()
            lines, replies = lines + 1, replies - 1
            if line.startswith(b"*"):
                replies += max(int(line[1:]), 0)
            elif line.startswith(b"$") and line != b"$-1\r\n":
                lines += self.input.read(int(line[1:]) + 2).count(b"\n")
        sender.join()
        return lines

    def receive(self) -> bytes:
        """The next bytes of replies, past the buffer of line()."""
        replies = self.socket.recv(1 << 18)
        if not replies or (b"-" in replies and re.search(rb"(^|\n)-[A-Z]", replies)):
            sys.exit(f"bench/run: a server says {replies[:200]!r}; expected: no error")
        return replies

    def repeat(self, commands: bytes, lines: int) -> None:
        """For commands whose replies have so many lines each time. It is quicker than a server."""
        self.socket.sendall(commands)
        while lines > 0:
            lines -= self.receive().count(b"\n")
        if lines < 0:
            sys.exit(f"bench/run: {commands[:200]!r} has a longer reply than before")

    def pipeline(self, exchanges: Iterable[tuple[bytes, bytes]]) -> None:
        """Commands, each with its reply. It sends about 64 KiB of them at once."""
        commands, replies = bytearray(), bytearray()
        for command, reply in exchanges:
            if len(commands) > 1 << 16:
                self.socket.sendall(commands)
                self.expect(bytes(replies))
                commands, replies = bytearray(), bytearray()
            commands += command
            replies += reply
        self.socket.sendall(commands)
        self.expect(bytes(replies))
