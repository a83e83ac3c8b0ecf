"""Processes of raftlab-server and of a real Redis, and a client that keeps the replies' types."""

import contextlib
import dataclasses
import os
import pathlib
import shutil
import signal
import socket
import subprocess

from support.process import PATIENCE, ProcessTest, until
from support.programs import compiler, program

PROGRAM = program("raftlab-server")
# With these flags, no request runs out of time on a busy machine.
PATIENT = ("--timeout", f"{PATIENCE}s")
# On a busy machine, too, the leader stays until it is killed.
STEADY = ("--election-timeout", "1s")


@dataclasses.dataclass(frozen=True)
class Reply:
    """`kind` is RESP's first character: one of `+-:$*` and, in RESP3, of `_#,(=!%~>`.

    `value` is an int for `:`, None for a null, a tuple of replies for an aggregate (a map's keys
    and values take turns), and bytes for all others.
    """

    kind: str
    value: object

    def plain(self):
        """Without the types: text, int, None, list or dict. An error begins with `-`."""
        if isinstance(self.value, tuple):
            items = [each.plain() for each in self.value]
            return dict(zip(items[::2], items[1::2])) if self.kind == "%" else items
        if isinstance(self.value, bytes):
            return ("-" if self.kind in "-!" else "") + self.value.decode(errors="surrogateescape")
        return self.value


def encode(*words):
    """A command as clients send it. A word is bytes, or anything that has a text."""
    words = [each if isinstance(each, bytes) else str(each).encode() for each in words]
    return b"*%d\r\n" % len(words) + b"".join(b"$%d\r\n%s\r\n" % (len(w), w) for w in words)


class Client:
    """One connection. A closed one raises ConnectionError. `tls` is an ssl.SSLContext."""

    def __init__(self, port, tls=None):
        self.socket = socket.create_connection(("127.0.0.1", port), PATIENCE)
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        if tls:
            self.socket = tls.wrap_socket(self.socket, server_hostname="127.0.0.1")
        self.input = self.socket.makefile("rb")

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.close()

    def close(self):
        self.input.close()
        self.socket.close()

    def send(self, data):
        self.socket.sendall(data)

    def read(self):
        """The next Reply."""
        line = self.input.readline()
        if not line.endswith(b"\r\n"):
            raise ConnectionError(f"the server has closed the connection, after {line!r}")
        kind, rest = chr(line[0]), line[1:-2]
        if kind == "_" or (kind in "$*" and rest == b"-1"):
            return Reply(kind, None)
        if kind == ":":
            return Reply(kind, int(rest))
        if kind in "*~>%":
            count = int(rest) * (2 if kind == "%" else 1)
            return Reply(kind, tuple(self.read() for _ in range(count)))
        if kind in "$=!":
            data = self.input.read(int(rest) + 2)
            if len(data) < int(rest) + 2:
                raise ConnectionError("the server has closed the connection within a string")
            assert data.endswith(b"\r\n"), f"a string ends in {data[-2:]!r}"
            return Reply(kind, data[:-2])
        assert kind in "+-#,(", f"this is no reply: {line!r}"
        return Reply(kind, rest)

    def typed(self, *words):
        """Sends a command and returns its Reply."""
        self.send(encode(*words))
        return self.read()

    def call(self, *words):
        """Sends a command and returns its plain reply."""
        return self.typed(*words).plain()


@dataclasses.dataclass
class Run:
    """One process of a server."""

    child: subprocess.Popen
    log: pathlib.Path
    asked_to_end: bool = False


class Server:
    """A server that may be ended and started again, on the same port and with the same data.

    `password` and `tls` are what its client needs.
    """

    def __init__(self, test, port, command):
        self.test = test
        self.port = port
        self.command = [*map(str, command)]
        self.password = None
        self.tls = None
        self.run = None

    def start(self, *more_flags):
        """Returns when the server has opened its folder and serves clients."""
        self.launch(*more_flags)
        until(self.serves, f"a server on port {self.port}")
        return self

    def launch(self, *more_flags):
        """Returns at once."""
        log = self.test.next_log()
        with log.open("w") as output:
            child = subprocess.Popen([*self.command, *map(str, more_flags)], cwd=self.test.folder,
                                     stdin=subprocess.DEVNULL, stdout=output, stderr=output)
        self.run = Run(child, log)
        self.test.processes.append(self.run)

    def serves(self):
        """A member also answers while it loads its data, so its log must say that it is done."""
        if not self.answers():
            return False
        return "serve" not in self.command or b"Listening for clients" in self.run.log.read_bytes()

    def answers(self):
        """Whether it answers the end of a connection, which needs neither TLS nor a password."""
        self.test.assertIsNone(self.run.child.poll(), "the server has ended")
        with (contextlib.suppress(OSError),
              socket.create_connection(("127.0.0.1", self.port), PATIENCE) as probe):
            probe.shutdown(socket.SHUT_WR)
            probe.recv(1)
            return True
        return False

    def running(self):
        return not self.run.asked_to_end

    def end(self, how):
        self.test.assertIsNone(self.run.child.poll(), "the server has ended before")
        self.run.asked_to_end = True
        self.run.child.send_signal(how)
        return self.run.child.wait(PATIENCE)

    def kill(self):
        self.end(signal.SIGKILL)

    def stop(self):
        """Ends it in good order, so that a sanitizer also looks for leaks."""
        self.test.assertEqual(self.end(signal.SIGTERM), 0)

    def connect(self):
        client = Client(self.port, self.tls)
        if self.password is not None:
            self.test.assertEqual(client.call("AUTH", self.password), "OK")
        return client

    def client(self):
        """A connection that is closed after the test."""
        return self.test.enterContext(self.connect())

    def call(self, *words):
        """The plain reply to one command, on a connection of its own."""
        try:
            with self.connect() as client:
                return client.call(*words)
        except ConnectionError:
            # A member that finds that it cannot serve closes the connections that it has then.
            if self.run is None or b"closes its clients'" not in self.run.log.read_bytes():
                raise
        with self.connect() as client:
            return client.call(*words)

    def info(self, section="raft"):
        """The fields of INFO, as text."""
        lines = self.call("INFO", section).splitlines()
        return dict(line.split(":", 1) for line in lines if ":" in line)


class Cluster(list):
    """A list of members, each a Server with the address `peer` and the folder `data`."""

    def running(self):
        return [each for each in self if each.running()]

    def leader(self):
        """Waits until all members that run follow one of them."""
        def agreed():
            members = self.running()
            infos = [each.info() for each in members]
            views = {(each["raft_term"], each["raft_leader"]) for each in infos}
            return len(views) == 1 and [member for member, info in zip(members, infos)
                                        if info["raft_role"] == "leader"]
        return until(agreed, "a leader")[0]

    def followers(self):
        leader = self.leader()
        return [each for each in self.running() if each is not leader]


class ServerTest(ProcessTest):
    """A test fails if one of its servers ends unasked, or if a sanitizer reports."""

    def tearDown(self):
        ended = [(each.child.args, each.child.returncode) for each in self.processes
                 if isinstance(each, Run) and not each.asked_to_end
                 and each.child.poll() is not None]
        super().tearDown()
        self.assertEqual(ended, [], "servers have ended unasked")

    def member(self, *flags, peer=None, alone=True):
        """A member that has not started. With `alone`, --cluster is its own by default."""
        port, peer = self.port(), peer or self.address()
        data = self.folder / f"data-{port}"
        if alone and not {"--cluster", "--join", "--wait-for-add"} & set(flags):
            flags = ("--cluster", peer, *flags)
        member = Server(self, port, [PROGRAM, "serve", "--data", data, "--peer", peer,
                                     "--listen", f"127.0.0.1:{port}", *flags])
        member.peer, member.data = peer, data
        return member

    def cluster(self, *flags, size=3, password=None):
        """A new cluster that has a leader. Each member gets the flags."""
        if password is not None:
            (self.folder / "password").write_text(password + "\n", "utf-8")
            (self.folder / "password").chmod(0o600)
            flags = ("--password-file", self.folder / "password", *flags)
        # Founders are numbered in the order of their addresses.
        peers = sorted(self.address() for _ in range(size))
        cluster = Cluster(self.member("--cluster", ",".join(peers), *flags, peer=peer)
                          for peer in peers)
        for member in cluster:
            member.password = password
            member.start()
        cluster.leader()
        return cluster

    def single(self, *flags, password=None):
        """The leader of a new cluster of one."""
        return self.cluster(*flags, size=1, password=password)[0]

    def preload(self, member, source):
        """The functions of this C++ take the place of the C library's at the member's starts."""
        library = self.folder / "preloaded.so"
        subprocess.run([compiler(), "-shared", "-fPIC", "-xc++", "-", "-o", library],
                       input=source, text=True, check=True)
        member.command = ["env", f"LD_PRELOAD={library}", *member.command]

    def redis(self, *flags, path=None):
        """A real Redis that keeps nothing on disk."""
        path = path or shutil.which("redis-server")
        if not path:
            # Debian's redis-tools has the server's program. It goes by the name that it is given.
            path = self.folder / "redis-server"
            if not path.exists():
                path.symlink_to(needs("redis-check-rdb", "redis-tools"))
        port = self.port()
        return Server(self, port, [path, "--bind", "127.0.0.1", "--port", port, "--save", "",
                                   *flags]).start()


@contextlib.contextmanager
def paused(*members):
    """Pauses the members' processes within this block."""
    for each in members:
        each.run.child.send_signal(signal.SIGSTOP)
        os.waitid(os.P_PID, each.run.child.pid, os.WSTOPPED | os.WEXITED | os.WNOWAIT)
    try:
        yield
    finally:
        for each in members:
            each.run.child.send_signal(signal.SIGCONT)


def listens(port):
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) == 0


def needs(name, package):
    """The path of a program without which the test fails."""
    path = shutil.which(name)
    assert path, f"{name} is missing (Debian: apt-get install {package})"
    return path
