"""A cluster of raftlab-server in which a member can be cut off, while its clients reach it."""

import contextlib
import re
import socket
import threading

from server.support.servers import Cluster


def host_and_port(address):
    host, port = address.split(":")
    return host, int(port)


class Network:
    """Relays connections on loopback, until the test ends."""

    def __init__(self, test):
        self.test = test
        self.changed = threading.Condition()
        self.isolated = None  # the address of a member

    def isolate(self, address):
        with self.changed:
            self.isolated = address
            self.changed.notify_all()

    @contextlib.contextmanager
    def cutting_off(self, member):
        """No byte passes between it and the others within this block, and nobody is told."""
        self.isolate(member.peer)
        try:
            yield
        finally:
            self.isolate(None)

    def relay(self, address, target):
        listener = self.test.enterContext(socket.create_server(host_and_port(address)))
        self.test.addCleanup(listener.shutdown, socket.SHUT_RDWR)  # which ends accept()
        threading.Thread(target=self.accept, args=(listener, address, target), daemon=True).start()

    def accept(self, listener, *addresses):
        with contextlib.suppress(OSError):
            while True:
                dialer = listener.accept()[0]
                threading.Thread(target=self.serve, args=(dialer, *addresses), daemon=True).start()

    def serve(self, dialer, address, target):
        with (contextlib.suppress(OSError), dialer,
              socket.create_connection(host_and_port(target)) as dialed):
            # The first address in a member's greeting is its own.
            own = re.search(rb"127\.0\.0\.1:\d{5}", dialer.recv(4096, socket.MSG_PEEK))
            ends = {address, own[0].decode()} if own else {address}
            back = threading.Thread(target=self.copy, args=(dialed, dialer, ends), daemon=True)
            back.start()
            self.copy(dialer, dialed, ends)
            back.join()

    def copy(self, source, sink, ends):
        with contextlib.suppress(OSError):
            sink.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            while data := source.recv(65536):
                with self.changed:
                    self.changed.wait_for(lambda: self.isolated not in ends)
                sink.sendall(data)
        with contextlib.suppress(OSError):
            sink.shutdown(socket.SHUT_WR)

    def cluster(self, password=None):
        """Three members that have not started. Each has the port `http`."""
        test, flags = self.test, ()
        if password:
            (test.folder / "password").write_text(password + "\n", "utf-8")
            (test.folder / "password").chmod(0o600)
            flags = ("--password-file", test.folder / "password")
        peers, cluster = sorted(test.address() for _ in range(3)), Cluster()
        for peer in peers:
            behind, http = test.address(), test.port()
            self.relay(peer, behind)
            member = test.member("--cluster", ",".join(peers), "--peer-listen", behind,
                                 "--http", f"127.0.0.1:{http}", *flags, peer=peer)
            member.password, member.http = password, http
            cluster.append(member)
        return cluster
