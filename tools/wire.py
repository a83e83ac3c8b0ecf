"""A slow network between real processes, for the server's tests and benchmarks. It needs root.

Each host is a network namespace with loopback and one TUN device, and wire_router.py carries the IP
packets between these. Not every kernel has netem, and a TCP relay would hide refused connections.
A client that is made inside a host reaches that host's servers on loopback, without any delay.
"""

import contextlib
import ctypes
import fcntl
import itertools
import json
import os
import pathlib
import socket
import statistics
import struct
import subprocess
import sys
import time
from collections.abc import Iterator, Sequence

NEW_NETWORK = 0x40000000
SET_INTERFACE, TUN_WITHOUT_HEADER = 0x400454ca, 0x1001
OWN_NETWORK = "/proc/thread-self/ns/net"
ROUTER = pathlib.Path(__file__).with_name("wire_router.py")
LIBC = ctypes.CDLL(None, use_errno=True)


class Unavailable(Exception):
    """This process may not make namespaces or TUN devices, or it lacks the program ip."""


def checked(result: int) -> None:
    if result != 0:
        raise OSError(ctypes.get_errno(), os.strerror(ctypes.get_errno()))


@contextlib.contextmanager
def returning() -> Iterator[None]:
    """After this block, the thread is in its present network again."""
    with open(OWN_NETWORK, "rb") as own:
        checked(LIBC.setns(own.fileno(), NEW_NETWORK))  # fails before it is too late to return
        try:
            yield
        finally:
            checked(LIBC.setns(own.fileno(), NEW_NETWORK))


class Host:
    """The host exists until `stack` closes."""

    def __init__(self, stack: contextlib.ExitStack, number: int, address: str) -> None:
        self.number, self.address = number, address
        with returning():
            checked(LIBC.unshare(NEW_NETWORK))
            self.network = stack.enter_context(open(OWN_NETWORK, "rb"))
            self.device = stack.enter_context(open("/dev/net/tun", "r+b", buffering=0))
            fcntl.ioctl(self.device, SET_INTERFACE,
                        struct.pack("16sH22x", b"wire", TUN_WITHOUT_HEADER))
        self.run("ip link set lo up")
        self.run("ip link set wire up")
        self.run(f"ip address add {address}/24 dev wire")

    @contextlib.contextmanager
    def inside(self) -> Iterator[None]:
        """The sockets and processes that this thread makes in the block belong to this host."""
        with returning():
            checked(LIBC.setns(self.network.fileno(), NEW_NETWORK))
            yield

    def run(self, command: str) -> None:
        with self.inside():
            subprocess.run(command.split(), stdout=subprocess.DEVNULL, check=True)

    def datagram_socket(self) -> socket.socket:
        with self.inside():
            made = socket.socket(type=socket.SOCK_DGRAM)
        made.bind((self.address, 0))
        made.settimeout(10)
        return made


class Wire:
    """Hosts that reach each other, and nothing else, until `stack` closes."""

    def __init__(self, stack: contextlib.ExitStack, round_trip: float, size: int = 3) -> None:
        self.addresses = (f"10.0.0.{last}" for last in itertools.count(1))
        try:
            self.hosts = [Host(stack, number, next(self.addresses)) for number in range(size)]
        except (OSError, subprocess.CalledProcessError) as error:
            raise Unavailable("a slow network needs the right to make namespaces, /dev/net/tun"
                              f" and the program ip: {error}") from error
        devices = [host.device.fileno() for host in self.hosts]
        # As a process, it never waits for the caller's threads. It ends with its input.
        self.router = stack.enter_context(subprocess.Popen(
            [sys.executable, ROUTER, str(round_trip / 2), *map(str, devices)], pass_fds=devices,
            stdin=subprocess.PIPE, stdout=subprocess.PIPE, bufsize=0, start_new_session=True))
        for host in self.hosts:
            self.tell("route", host.number, host.address)

    def tell(self, *order: object) -> None:
        """Calls a method of the router, and waits until that is done."""
        assert self.router.stdin and self.router.stdout
        self.router.stdin.write(json.dumps(order).encode() + b"\n")
        if not self.router.stdout.read(1):
            raise RuntimeError("the router has ended")

    def colocate(self, hosts: Sequence[Host]) -> None:
        """Packets between these have no delay."""
        self.tell("colocate", [host.number for host in hosts])

    def limit(self, sources: Sequence[Host], targets: Sequence[Host], bits: float) -> None:
        """All packets from the sources to the targets share one line of so many bits a second."""
        self.tell("limit", pairs(sources, targets), bits)

    @contextlib.contextmanager
    def outage(self, these: Sequence[Host], those: Sequence[Host]) -> Iterator[None]:
        """Within this block, the packets between these and those are lost, and nobody is told."""
        self.tell("lose", pairs(these, those) + pairs(those, these))
        try:
            yield
        finally:
            self.tell("lose", [])

    def reset(self, host: Host) -> None:
        """Both ends of each TCP connection of this host get a reset, when they next send."""
        self.tell("reset", host.number)

    def move(self, host: Host) -> None:
        """Gives it a new address. Packets for the old one are lost."""
        host.run(f"ip address del {host.address}/24 dev wire")
        host.address = next(self.addresses)
        host.run(f"ip address add {host.address}/24 dev wire")
        self.tell("route", host.number, host.address)

    def measured_round_trip(self) -> float:
        """In seconds. It includes the time that the router takes."""
        seconds = []
        with self.hosts[0].datagram_socket() as here, self.hosts[1].datagram_socket() as there:
            for _ in range(11):
                begin = time.monotonic()
                here.sendto(b"?", there.getsockname())
                there.sendto(*there.recvfrom(1))
                here.recv(1)
                seconds.append(time.monotonic() - begin)
        return statistics.median(seconds)


def pairs(sources: Sequence[Host], targets: Sequence[Host]) -> list[tuple[int, int]]:
    return [(source.number, target.number) for source in sources for target in targets]
