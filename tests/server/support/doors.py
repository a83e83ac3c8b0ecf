"""A relay before a member's client port, which can hold back a write or its reply."""

import contextlib
import re
import socket
import threading

REQUESTS, REPLIES = "requests", "replies"


class Door:
    """Relays from `port` to the member. It watches for requests that match the pattern `marks`.

    While `holding` is set, that direction of such a connection stands still from the mark on.
    `held` has the marks that have come since.
    """

    def __init__(self, port, member, marks):
        self.port, self.member, self.marks = port, member, re.compile(marks)
        self.changed = threading.Condition()
        self.holding, self.held = None, set()
        self.listener, self.sockets = None, []

    def open(self):
        self.listener = socket.create_server(("127.0.0.1", self.port))
        threading.Thread(target=self.accept, args=(self.listener,), daemon=True).start()

    def close(self):
        """As the member's death does, it refuses new connections and drops what it holds."""
        with contextlib.suppress(OSError), self.listener:
            self.listener.shutdown(socket.SHUT_RDWR)  # which ends accept()
        self.break_connections()

    def break_connections(self):
        with self.changed:
            while self.sockets:
                with contextlib.suppress(OSError):
                    self.sockets.pop().shutdown(socket.SHUT_RDWR)

    def hold(self, direction):
        with self.changed:
            self.holding, self.held = direction, set()
            self.changed.notify_all()

    def release(self):
        self.hold(None)

    def accept(self, listener):
        with contextlib.suppress(OSError):
            while True:
                threading.Thread(target=self.serve, args=listener.accept()[:1], daemon=True).start()

    def serve(self, client):
        with (contextlib.suppress(OSError), client,
              socket.create_connection(("127.0.0.1", self.member.port)) as member):
            with self.changed:
                self.sockets += [client, member]
            marks = set()
            back = threading.Thread(target=self.copy, args=(member, client, REPLIES, marks),
                                    daemon=True)
            back.start()
            self.copy(client, member, REQUESTS, marks)
            back.join()

    def copy(self, source, sink, direction, marks):
        with contextlib.suppress(OSError):
            sink.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            while data := source.recv(65536):
                self.await_passage(data, direction, marks)
                sink.sendall(data)
        with contextlib.suppress(OSError):
            sink.shutdown(socket.SHUT_WR)

    def await_passage(self, data, direction, marks):
        """Both directions of a connection share `marks`."""
        with self.changed:
            if direction == REQUESTS and self.holding:
                found = {each.decode() for each in self.marks.findall(data)}
                marks |= found
                self.held |= found
            self.changed.wait_for(lambda: self.holding != direction or not marks & self.held)
