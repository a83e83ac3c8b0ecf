"""Rows of bench/server.py: the time from a leader's death or freeze to the next write."""
import concurrent.futures
import contextlib
import math
import random
import selectors
import socket
import subprocess
import time
from collections.abc import Callable, Iterator

from server_bench import Bench, Scale, add_pauses, in_turns
from server_client import HOST
from server_contenders import Contender, Etcd, Ours, Process, RedisWithSentinel
from server_rates import KEYS
from tables import Table

PATIENCE = 45  # seconds; after a split vote, Sentinel by default tries again in six minutes
WRITERS = 20  # at each member
Fault = Callable[[Process], None]
FAULTS: dict[str, Fault] = {"kill -9": Process.kill, "SIGSTOP": Process.freeze}


def await_write(store: Contender, survivors: list[Process], begin: float) -> float:
    """Begins write after write, for etcd holds one for seconds that has gone to a dead leader.
    They become rarer, or they would be a load of their own."""
    with selectors.DefaultSelector() as selector:
        waiting: list[socket.socket] = []

        def close(connection: socket.socket) -> None:
            waiting.remove(connection)
            selector.unregister(connection)
            connection.close()

        due = 0.0
        try:
            while (passed := time.monotonic() - begin) < PATIENCE:
                if passed >= due:
                    due = passed + min(max(passed / 50, 0.001), 0.05)
                    if port := store.writable_port(survivors):
                        with store.beside(port):
                            waiting.append(socket.create_connection((HOST, port), 5))
                        selector.register(waiting[-1], selectors.EVENT_READ, waiting[-1])
                        waiting[-1].sendall(store.write)
                if len(waiting) > 100:
                    close(waiting[0])
                for key, _ in selector.select(begin + due - time.monotonic()):
                    with contextlib.suppress(ConnectionError):
                        if key.data.recv(4096).startswith(store.success):
                            return time.monotonic() - begin
                    close(key.data)
            return math.inf
        finally:
            while waiting:
                close(waiting[0])


def pause(store: Contender, leader: Process, fault: Fault) -> float:
    begin = time.monotonic()
    fault(leader)
    return await_write(store, [each for each in store.members if each is not leader], begin)


def any_moment() -> None:
    """Between two heartbeats."""
    time.sleep(0.3 + 0.1 * random.random())


def idle_pause(store: Contender, fault: Fault) -> float:
    any_moment()
    leader = store.leader()
    seconds = pause(store, leader, fault)
    store.restart(leader)
    return seconds


@contextlib.contextmanager
def writers(bench: Bench, store: Contender) -> Iterator[None]:
    with contextlib.ExitStack() as stack:
        loads = []
        for member in store.members:
            command = bench.command(store, member.port, "set", WRITERS, 1, KEYS, PATIENCE)
            loads.append(stack.enter_context(subprocess.Popen(
                command, stdout=subprocess.DEVNULL, stderr=subprocess.PIPE, text=True)))
            stack.callback(loads[-1].kill)
        any_moment()
        for load in loads:
            if load.poll() is not None:
                store.fail(f"the load has failed: {load.communicate()[1].strip().rstrip('.')}")
        yield


def loaded_pause(bench: Bench, store: Contender) -> float:
    with writers(bench, store):
        # leader() would wait until all members have applied the same.
        leader = store.until(lambda: [each for each in store.members
                                      if each.info("raft")["raft_role"] == "leader"], "a leader")[0]
        seconds = pause(store, leader, Process.kill)
    store.restart(leader)
    return seconds


def sentinel_pauses(bench: Bench, count: int,
                    short_timers: bool) -> dict[Fault, dict[str, list[float]]]:
    """Each fault gets a new cluster. They all wait at the same time, mostly idle."""
    def measure(store: Contender, fault: Fault) -> float:
        time.sleep(random.random())  # between two pings
        return pause(store, store.leader(), fault)

    results: dict[Fault, dict[str, list[float]]] = {fault: {} for fault in FAULTS.values()}
    with (concurrent.futures.ThreadPoolExecutor(count * len(FAULTS)) as threads,
          contextlib.ExitStack() as stack):
        cases = [(store, fault) for fault in FAULTS.values() for _ in range(count)
                 for store in bench.start(stack, RedisWithSentinel, short_timers=short_timers)]
        for store, _ in cases:
            store.leader()
        for (store, fault), seconds in zip(cases, threads.map(lambda case: measure(*case), cases)):
            results[fault].setdefault(store.name, []).append(seconds)
    return results


def idle(bench: Bench, scale: Scale, table: Table, short_timers: bool) -> None:
    sentinel = sentinel_pauses(bench, min(scale.faults, 3), short_timers)
    with bench.running(Ours, Etcd, short_timers=short_timers) as stores:
        for name, fault in FAULTS.items():
            results = in_turns(stores, scale.faults, lambda store: idle_pause(store, fault))
            add_pauses(table, f"`{name}` of the idle leader",
                       {store.name: each for store, each in zip(stores, results)} | sentinel[fault])


def with_default_timers(bench: Bench, scale: Scale, table: Table) -> None:
    idle(bench, scale, table, short_timers=False)


def with_short_timers(bench: Bench, scale: Scale, table: Table) -> None:
    idle(bench, scale, table, short_timers=True)


def under_load(bench: Bench, scale: Scale, table: Table) -> None:
    with bench.running(Ours) as stores:
        results = in_turns(stores, scale.faults, lambda store: loaded_pause(bench, store))
    add_pauses(table, f"`kill -9` of the leader, with {WRITERS} writers per member",
               {store.name: each for store, each in zip(stores, results)})
