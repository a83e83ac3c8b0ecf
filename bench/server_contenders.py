"""The stores that bench/server.py measures, as processes on loopback or on a slow network."""
import contextlib
import http.client
import itertools
import json
import os
import pathlib
import random
import re
import signal
import socket
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable
from typing import NoReturn, TypeVar

from server_client import HOST, MASTER, Client, master_port

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1]))
from tools.wire import Host, Wire  # noqa: E402 (it needs the path above)

T = TypeVar("T")


class Process:
    """A server in a folder of its own. Clients reach it at `port`, if they are beside it."""

    def __init__(self, folder: pathlib.Path, port: int, command: list[object],
                 host: Host | None) -> None:
        self.folder, self.port, self.host = folder, port, host
        self.command = [str(word) for word in command]
        folder.mkdir()
        self.start()

    def beside(self) -> contextlib.AbstractContextManager[None]:
        """The sockets and processes that are made in this block share its loopback."""
        return self.host.inside() if self.host else contextlib.nullcontext()

    def start(self) -> None:
        nothing: dict[str, str] = {}  # etcd and ours would take settings from the environment
        with self.beside(), (self.folder / "log").open("a") as log:
            self.child = subprocess.Popen(self.command, cwd=self.folder, env=nothing, stdout=log,
                                          stderr=log, stdin=subprocess.DEVNULL, process_group=0)

    def kill(self) -> None:
        """Signals the whole process group, since Redis forks."""
        if self.child.poll() is None:
            os.killpg(self.child.pid, signal.SIGKILL)
            self.child.wait()

    def freeze(self) -> None:
        os.killpg(self.child.pid, signal.SIGSTOP)
        os.waitid(os.P_PID, self.child.pid, os.WSTOPPED)

    def processor_seconds(self) -> float:
        return time.clock_gettime(~self.child.pid << 3 | 2)  # what clock_getcpuclockid(3) gives

    def resident_bytes(self, field: str = "VmRSS") -> int:
        status = pathlib.Path(f"/proc/{self.child.pid}/status").read_text()
        return 1024 * int(re.findall(field + r":\s*(\d+)", status)[0])

    def written_bytes(self) -> int:
        """Includes children that have ended, such as Redis's rewrites."""
        counts = pathlib.Path(f"/proc/{self.child.pid}/io").read_text()
        return int(re.findall(r"wchar: (\d+)", counts)[0])

    def info(self, section: str) -> dict[str, str]:
        """The fields of INFO."""
        with self.beside(), socket.create_connection((HOST, self.port), 30) as connection:
            connection.sendall(f"INFO {section}\r\n".encode())
            with connection.makefile("rb") as reply:
                head = reply.readline()
                if not head.startswith(b"$"):
                    raise ConnectionError(f"the reply to INFO is {head!r}")
                return dict(re.findall(r"(\w+):(.*)\r", reply.read(int(head[1:])).decode()))


class Contender:
    """A store that runs until `stack` closes. Its data is in a new folder below `parent`.

    With `round_trip`, its members are so many seconds apart. Only ours and etcd can do that.
    """

    protocol = "resp"  # for server_load
    write = b"SET key value\r\n"
    success = b"+OK"  # how the reply to `write` begins
    short_timers: tuple[str, ...] = ()  # the settings that shorten the timers
    flags: tuple[str, ...] = ()  # further arguments of each server

    def __init__(self, name: str, program: str, parent: pathlib.Path,
                 stack: contextlib.ExitStack, short_timers: bool = False,
                 round_trip: float = 0) -> None:
        self.wire = Wire(stack, round_trip) if round_trip else None
        self.wire_ports = itertools.count(7001)
        self.timers = self.short_timers if short_timers else ()
        self.name, self.program, self.stack = name, program, stack
        self.folder = pathlib.Path(stack.enter_context(tempfile.TemporaryDirectory(dir=parent)))
        self.members: list[Process] = []
        self.found()

    def found(self) -> None:
        raise NotImplementedError

    def agreed_leader(self) -> Process | None:
        raise NotImplementedError

    def leader(self) -> Process:
        """Waits until all members are ready and follow it."""
        return self.until(self.agreed_leader, "a leader")

    def follower(self) -> Process:
        leader = self.leader()
        return next(member for member in self.members if member is not leader)

    def writable_port(self, survivors: list[Process]) -> int | None:
        """Where a client tries to write when the leader has failed."""
        return random.choice(survivors).port

    def restart(self, member: Process) -> None:
        member.kill()
        member.start()
        self.leader()

    def settle(self) -> None:
        """Returns when no snapshot or rewrite is in progress, or due for the writes so far."""

    def reserve(self) -> int:
        """A free port. Only a server that asks for it by its number gets it from now on."""
        if self.wire:  # nothing else runs on its hosts
            return next(self.wire_ports)
        holder = self.stack.enter_context(socket.socket())
        holder.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        holder.bind((HOST, 0))
        return int(holder.getsockname()[1])

    def peer_addresses(self) -> list[str]:
        """For three members, in the order in which they will start."""
        hosts = [host.address for host in self.wire.hosts] if self.wire else 3 * [HOST]
        return [f"{host}:{self.reserve()}" for host in hosts]

    def beside(self, port: int) -> contextlib.AbstractContextManager[None]:
        """For the clients of the member that has this port."""
        return next(member for member in self.members if member.port == port).beside()

    def start(self, port: int, *arguments: object) -> None:
        host = self.wire.hosts[len(self.members)] if self.wire else None
        self.members.append(
            Process(self.folder / str(port), port, [self.program, *arguments, *self.flags], host))
        self.stack.callback(self.members[-1].kill)

    def until(self, attempt: Callable[[], T | None], what: str, pause: float = 0.05) -> T:
        end = time.monotonic() + 120
        while time.monotonic() < end:
            if any(member.child.poll() is not None for member in self.members):
                self.fail("a server has ended")
            with contextlib.suppress(OSError, http.client.HTTPException):
                if result := attempt():
                    return result
            time.sleep(pause)
        self.fail(f"two minutes have passed without {what}")

    def fail(self, why: str) -> NoReturn:
        logs = [(member.folder / "log").read_text(errors="replace") for member in self.members]
        sys.exit(f"bench/run: {self.name}: {why}. Its servers have last reported:\n"
                 + "\n".join(log[-1000:] for log in logs))

    def processor_seconds(self) -> float:
        return sum(member.processor_seconds() for member in self.members)


class Ours(Contender):
    """three members; the load goes to the leader"""

    short_timers = ("--election-timeout", "100ms")

    def found(self) -> None:
        peers = self.peer_addresses()
        for peer in peers:
            self.start_member(peer, peers, *self.timers, *(["--insecure"] if self.wire else []))

    def start_member(self, peer: str, peers: list[str], *flags: str) -> None:
        port = self.reserve()
        self.start(port, "serve", "--data", "data", "--listen", f"{HOST}:{port}",
                   "--peer", peer, "--cluster", ",".join(peers), *flags)

    def agreed_leader(self) -> Process | None:
        infos = [member.info("raft") for member in self.members]
        views = {(info["raft_leader"], info["raft_last_applied"]) for info in infos}
        leaders = [member for member, info in zip(self.members, infos)
                   if info["raft_role"] == "leader"]
        is_latest = all(info.get("raft_version") == info.get("raft_known_version")
                        for info in infos)
        return leaders[0] if leaders and len(views) == 1 and is_latest else None

    def settle(self) -> None:
        self.leader()
        for member in self.members:
            with member.beside(), Client(member.port) as client:
                client.call("RAFT", "SNAPSHOT")


class OneMember(Ours):
    def peer_addresses(self) -> list[str]:
        return super().peer_addresses()[:1]


class Redis(Contender):
    """one server, appendfsync always"""

    replicas = 0

    def found(self) -> None:
        for _ in range(1 + self.replicas):
            port = self.reserve()
            primary = ["--replicaof", HOST, self.members[0].port] if self.members else []
            self.start(port, "--bind", HOST, "--port", port, "--save", "", "--appendonly", "yes",
                       "--appendfsync", "always", "--repl-diskless-sync-delay", 0, *primary)

    def agreed_leader(self) -> Process | None:
        info = self.members[0].info("default")
        online = sum("state=online" in value for value in info.values())
        return self.members[0] if info["loading"] == "0" and online == self.replicas else None

    def settle(self) -> None:
        time.sleep(0.2)  # Redis decides on a rewrite ten times a second
        self.until(lambda: all(member.info("persistence")["aof_rewrite_in_progress"] == "0"
                               for member in self.members), "the end of a rewrite")


class RedisWithReplicas(Redis):
    """two replicas, appendfsync always; WAIT for one of them follows a client's writes"""

    protocol = "resp+wait"
    replicas = 2


class RedisWithSentinel(Redis):
    """two replicas, appendfsync always, and three Sentinels with a quorum of two"""

    replicas = 2
    short_timers = (f"sentinel down-after-milliseconds {MASTER} 500",
                    f"sentinel failover-timeout {MASTER} 3000")

    def found(self) -> None:
        super().found()
        # A Sentinel asks for the replicas at its start, and then only every ten seconds.
        master = self.until(super().agreed_leader, "replicas")
        for _ in range(3):
            port = self.reserve()
            settings = self.folder / f"{port}.conf"
            settings.write_text("\n".join([f"sentinel monitor {MASTER} {HOST} {master.port} 2",
                                           *self.timers, ""]))
            self.start(port, settings, "--sentinel", "--bind", HOST, "--port", port)
        self.sentinels = self.members[-3:]

    def agreed_leader(self) -> Process | None:
        ready = f"status=ok,address={HOST}:{self.members[0].port},slaves=2,sentinels=3"
        is_watched = all(ready in each.info("sentinel")["master0"] for each in self.sentinels)
        return super().agreed_leader() if is_watched else None

    def writable_port(self, survivors: list[Process]) -> int | None:
        port = master_port([random.choice(self.sentinels).port])
        return port if any(member.port == port for member in survivors) else None


class Etcd(Contender):
    """three members; the load goes to the leader, and reads are linearizable"""

    protocol = "grpc"
    body = b'{"key": "aw==", "value": "dg=="}'
    write = (b"POST /v3/kv/put HTTP/1.1\r\nHost: localhost\r\nContent-Length: %d\r\n\r\n%s"
             % (len(body), body))
    success = b"HTTP/1.1 200"
    short_timers = ("--election-timeout", "100", "--heartbeat-interval", "10")

    def found(self) -> None:
        peers = {self.reserve(): f"http://{peer}" for peer in self.peer_addresses()}
        for port, peer in peers.items():
            clients = f"http://{HOST}:{port}"
            self.start(port, "--name", port, "--data-dir", "data",
                       "--logger", "zap", "--log-level", "error", *self.timers,
                       "--listen-client-urls", clients, "--advertise-client-urls", clients,
                       "--listen-peer-urls", peer, "--initial-advertise-peer-urls", peer,
                       "--initial-cluster", ",".join(f"{n}={url}" for n, url in peers.items()))

    def agreed_leader(self) -> Process | None:
        leaders, members = set(), {}
        for member in self.members:
            connection = http.client.HTTPConnection(HOST, member.port, 5)
            with member.beside(), contextlib.closing(connection):
                connection.request("POST", "/v3/maintenance/status", "{}")
                status = json.load(connection.getresponse())
            leaders.add(status.get("leader"))
            members[status.get("header", {}).get("member_id", "")] = member
        return members.get(leaders.pop()) if len(leaders) == 1 else None
