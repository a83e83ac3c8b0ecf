"""A row of bench/server.py: a Sentinel client's pause when its member is cut off."""
import contextlib
import math
import re
import socket
import threading
import time

from server_bench import Bench, Scale, add_pauses, in_turns
from server_client import HOST, master_port
from server_contenders import Ours, Process
from server_failover import PATIENCE, any_moment
from tables import Table


class Relayed(Ours):
    """A cluster connected through relays, which can hold back all bytes of one member."""

    def found(self) -> None:
        self.changed = threading.Condition()
        self.isolated: int | None = None
        self.peers = [self.reserve() for _ in range(3)]
        self.stack.callback(self.isolate, None)
        addresses = [f"{HOST}:{peer}" for peer in self.peers]
        for peer, address in zip(self.peers, addresses):
            behind = self.reserve()
            listener = self.stack.enter_context(socket.create_server((HOST, peer)))
            self.stack.callback(listener.shutdown, socket.SHUT_RDWR)  # which ends accept()
            threading.Thread(target=self.accept, args=(listener, behind), daemon=True).start()
            self.start_member(address, addresses, "--peer-listen", f"{HOST}:{behind}")

    def isolate(self, member: Process | None) -> None:
        with self.changed:
            self.isolated = self.peers[self.members.index(member)] if member else None
            self.changed.notify_all()

    def accept(self, listener: socket.socket, target: int) -> None:
        with contextlib.suppress(OSError):
            while True:
                dialer = listener.accept()[0]
                threading.Thread(target=self.relay, args=(dialer, target), daemon=True).start()

    def relay(self, dialer: socket.socket, target: int) -> None:
        with (contextlib.suppress(OSError), dialer,
              socket.create_connection((HOST, target)) as dialed):
            # The first address in a member's greeting is its own.
            own = re.findall(rb"127\.0\.0\.1:(\d{5})", dialer.recv(4096, socket.MSG_PEEK))[:1]
            ends = {dialer.getsockname()[1], *map(int, own)}
            back = threading.Thread(target=self.copy, args=(dialed, dialer, ends), daemon=True)
            back.start()
            self.copy(dialer, dialed, ends)
            back.join()

    def copy(self, source: socket.socket, sink: socket.socket, ends: set[int]) -> None:
        def hold() -> None:
            with self.changed:
                self.changed.wait_for(lambda: self.isolated not in ends)

        with contextlib.suppress(OSError):
            sink.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            while data := source.recv(65536):
                hold()
                sink.sendall(data)
        hold()
        with contextlib.suppress(OSError):
            sink.shutdown(socket.SHUT_WR)


def writes(connection: socket.socket, end: float) -> bool:
    """As stock clients do, it keeps its connection after an error, until the member closes it."""
    with contextlib.suppress(OSError):
        while time.monotonic() < end:
            connection.sendall(Ours.write)
            reply = connection.recv(4096)
            if not reply.startswith(b"-"):
                return reply.startswith(Ours.success)
            time.sleep(0.01)
    return False


def client_pause(store: Relayed) -> float:
    home = store.leader()
    sentinels = [home.port, *(each.port for each in store.members if each is not home)]
    with contextlib.ExitStack() as stack:
        connection = stack.enter_context(socket.create_connection((HOST, home.port), PATIENCE))
        if not writes(connection, time.monotonic() + PATIENCE):
            store.fail("the leader takes no write")
        any_moment()
        store.isolate(home)
        stack.callback(store.isolate, None)
        begin = time.monotonic()
        while not writes(connection, begin + PATIENCE):
            connection.close()
            if time.monotonic() > begin + PATIENCE:
                return math.inf
            time.sleep(0.01)
            if port := master_port(sentinels):
                connection = stack.enter_context(socket.create_connection((HOST, port), PATIENCE))
        if connection.getpeername()[1] == home.port:
            store.fail("the member that is cut off has taken a write")
    return time.monotonic() - begin


def cut_off(bench: Bench, scale: Scale, table: Table) -> None:
    with contextlib.ExitStack() as stack:
        stores = [Relayed(name, program, bench.folder, stack)
                  for name, (kind, program) in bench.entries.items() if kind is Ours]
        results = in_turns(stores, min(scale.faults, 3), client_pause)
    add_pauses(table, "a Sentinel client's member, the leader, is cut off",
               {store.name: each for store, each in zip(stores, results)})
