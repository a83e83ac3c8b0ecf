"""A row of bench/server.py: how long a command on a large value holds up another client."""
import concurrent.futures
import functools
import threading
import time

from server_bench import Bench, Figures, Scale, in_turns, median
from server_client import Client, encode, integer
from server_contenders import Contender, Ours, Redis
from server_types import element, fill
from tables import Table

AFTERMATH = 0.5  # seconds in which a server may still free a value


@functools.cache
def replies(count: int) -> dict[str, bytes]:
    """Each command's reply, in order. PING shows how long the other client waits anyway."""
    elements = encode(*map(element, range(count)))
    return {"PING": b"+PONG\r\n", "SMEMBERS set": elements, "LRANGE list 0 -1": elements,
            "DEL set": integer(1), "DEL list": integer(1)}


def longest_wait(port: int, is_over: threading.Event) -> float:
    longest = 0.0
    with Client(port) as client:
        while not is_over.wait(0.001):
            begin = time.monotonic()
            client.pipeline([(b"GET nothing\r\n", b"$-1\r\n")])
            longest = max(longest, time.monotonic() - begin)
    return longest


def term(store: Contender) -> int:
    return int(store.leader().info("raft")["raft_term"]) if isinstance(store, Ours) else 0


def observe(store: Contender, command: str, expected: bytes) -> Figures:
    term_before, port, is_over = term(store), store.leader().port, threading.Event()
    # The other client's thread must not wait for this one, so the reply is only copied for now.
    rest = bytearray(len(expected) - expected.index(b"\n") - 1)
    with Client(port) as client, concurrent.futures.ThreadPoolExecutor() as threads:
        other = threads.submit(longest_wait, port, is_over)
        try:
            time.sleep(0.05)
            begin = time.monotonic()
            client.send(*command.split())
            head = client.line()
            client.input.readinto(rest)
            seconds = time.monotonic() - begin
            time.sleep(AFTERMATH)
        finally:
            is_over.set()
    reply = head + rest
    is_unordered = command.startswith("SMEMBERS")
    if reply != expected and not (is_unordered and set(reply.split()) == set(expected.split())):
        store.fail(f"the reply to {command} is wrong; it begins with {reply[:50]!r}")
    return {f"{command} time": seconds, f"{command} wait": other.result(),
            f"{command} elections": term(store) - term_before}


def long_commands(bench: Bench, scale: Scale, table: Table) -> None:
    def measure(store: Contender) -> Figures:
        fill(store, "SADD", "set", scale.elements)
        fill(store, "RPUSH", "list", scale.elements)
        store.settle()  # or a snapshot would hold the values, and DEL would free nothing
        return {name: figure for command, reply in replies(scale.elements).items()
                for name, figure in observe(store, command, reply).items()}

    count = min(scale.rounds, 3)
    table.note = (f"A set and a list of {scale.elements:,} elements; medians of {count} rounds."
                  f" Another client keeps sending GET until {AFTERMATH} s after the reply.")
    with bench.running(Ours, Redis) as stores:
        results = in_turns(stores, count, measure)
    for command in replies(scale.elements):
        for store, rounds in zip(stores, results):
            elections = sum(each[f"{command} elections"] for each in rounds)
            wait = f"{command} wait"
            table.add({"Command": f"`{command}`", "Store": store.name,
                       "Duration": f"{median(rounds, f'{command} time') * 1e3:.1f} ms",
                       "Other client's longest wait": f"{median(rounds, wait) * 1e3:.1f} ms",
                       "In the worst round": f"{max(each[wait] for each in rounds) * 1e3:.1f} ms",
                       "Elections": str(elections) if isinstance(store, Ours) else ""})
