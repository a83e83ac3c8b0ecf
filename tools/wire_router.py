"""Carries IP packets between the hosts of wire.py, which starts it: DELAY DESCRIPTOR...

A host's number is the place of its TUN device among the descriptors. Each line of the input is a
JSON list with the name of a method of Router and its arguments, and is answered with one byte.
"""

import dataclasses
import heapq
import itertools
import json
import os
import select
import socket
import struct
import sys
import time

QUEUE_SECONDS = 0.2  # a line drops a packet that would wait longer, as a router does
TCP = 6
SYN, RST, ACK = 0x02, 0x04, 0x10
# In a packet without IP options. Linux sends none unless it is asked to.
PROTOCOL, TCP_FLAGS = 9, 33
SOURCE, TARGET, PORTS, ACKNOWLEDGED = slice(12, 16), slice(16, 20), slice(20, 24), slice(28, 32)
Connection = frozenset[bytes]


@dataclasses.dataclass
class Line:
    bits: float  # a second
    free_at: float = 0

    def departure(self, now: float, size: int) -> float | None:
        """When the packet's last bit has left, or None if the queue is full."""
        if self.free_at > now + QUEUE_SECONDS:
            return None
        self.free_at = max(self.free_at, now) + 8 * size / self.bits
        return self.free_at


def checksum(data: bytes) -> bytes:
    return (-int.from_bytes(data, "big") % 0xffff).to_bytes(2, "big")


def connection_of(packet: bytes) -> Connection:
    """Returns a key that is equal for both directions."""
    return frozenset((packet[SOURCE] + packet[PORTS][:2], packet[TARGET] + packet[PORTS][2:]))


def reset_for(packet: bytes) -> bytes:
    """What a firewall answers to a packet of a connection that it has forgotten."""
    addresses, ports = packet[TARGET] + packet[SOURCE], packet[PORTS][2:] + packet[PORTS][:2]
    ip = struct.pack("!BxH4xBB", 0x45, 40, 64, TCP)
    tcp = ports + packet[ACKNOWLEDGED] + struct.pack("!4xBB2x", 5 << 4, RST)
    return (ip + checksum(ip + addresses) + addresses
            + tcp + checksum(addresses + struct.pack("!HH", TCP, 20) + tcp) + bytes(2))


class Router:
    def __init__(self, delay: float, devices: list[int]) -> None:
        self.delay, self.devices = delay, devices
        self.hosts: dict[bytes, int] = {}  # by their addresses
        self.lines: dict[tuple[int, int], Line] = {}
        self.near: list[int] = []  # hosts without a delay between them
        self.lost: set[tuple[int, int]] = set()
        self.connections: dict[Connection, tuple[int, int]] = {}  # the hosts of each
        self.under_way: list[tuple[float, int, int, bytes]] = []  # a heap, by the time of arrival
        self.order = itertools.count()

    def route(self, host: int, address: str) -> None:
        self.hosts = {known: other for known, other in self.hosts.items() if other != host}
        self.hosts[socket.inet_aton(address)] = host

    def limit(self, pairs: list[list[int]], bits: float) -> None:
        self.lines |= dict.fromkeys(((source, target) for source, target in pairs), Line(bits))

    def colocate(self, hosts: list[int]) -> None:
        self.near = hosts

    def lose(self, pairs: list[list[int]]) -> None:
        self.lost = {(source, target) for source, target in pairs}

    def reset(self, host: int) -> None:
        self.connections = {each: ends for each, ends in self.connections.items()
                            if host not in ends}

    def is_forgotten(self, packet: bytes, ends: tuple[int, int]) -> bool:
        if packet[PROTOCOL] != TCP or packet[TCP_FLAGS] & RST:
            return False
        if packet[TCP_FLAGS] & (SYN | ACK) == SYN:
            self.connections[connection_of(packet)] = ends
        return connection_of(packet) not in self.connections

    def take(self, source: int, packet: bytes) -> None:
        target = self.hosts.get(packet[TARGET]) if packet[0] == 0x45 else None
        if target is None or (source, target) in self.lost:
            return
        now, line = time.monotonic(), self.lines.get((source, target))
        delay = 0 if source in self.near and target in self.near else self.delay
        if self.is_forgotten(packet, (source, target)):
            self.send(now + delay, source, reset_for(packet))
        elif departure := line.departure(now, len(packet)) if line else now:
            self.send(departure + delay, target, packet)

    def send(self, arrival: float, target: int, packet: bytes) -> None:
        heapq.heappush(self.under_way, (arrival, next(self.order), target, packet))

    def deliver(self) -> float | None:
        """Returns the seconds until the next packet is due."""
        while self.under_way:
            if (wait := self.under_way[0][0] - time.monotonic()) > 0:
                return wait
            _, _, target, packet = heapq.heappop(self.under_way)
            os.write(self.devices[target], packet)
        return None

    def serve(self) -> None:
        while True:
            # Unlike poll, select can wait for less than a millisecond.
            for ready in select.select([0, *self.devices], [], [], self.deliver())[0]:
                if ready != 0:
                    self.take(self.devices.index(ready), os.read(ready, 1 << 16))
                elif line := sys.stdin.readline():
                    name, *arguments = json.loads(line)
                    getattr(self, name)(*arguments)
                    os.write(1, b"\n")
                else:
                    return


if __name__ == "__main__":
    Router(float(sys.argv[1]), [int(word) for word in sys.argv[2:]]).serve()
