"""A row of bench/server.py: the system calls of all members for one client's request."""
import re
import shutil
import signal
import subprocess

from server_bench import Bench, Figures, Scale, in_turns, median, ratio
from server_contenders import Contender, Ours
from tables import Table

KEYS = 100


def count(bench: Bench, store: Contender, operation: str, seconds: float) -> Figures:
    """For one request, by name, and their `total`."""
    port, table = store.leader().port, store.folder / "calls"
    command = ["strace", "-c", "-f", "-U", "calls,name", "-o", str(table),
               *(f"--attach={member.child.pid}" for member in store.members)]
    with subprocess.Popen(command, stderr=subprocess.PIPE, text=True) as strace:
        try:
            assert strace.stderr
            for _ in store.members:
                if " attached" not in (line := strace.stderr.readline()):
                    store.fail(f"strace cannot attach ({line.strip()}); allow ptrace,"
                               " or leave system-calls out of --rows")
            requests = bench.figures(store, port, operation, 1, 1, KEYS, seconds)["requests"]
        finally:
            strace.send_signal(signal.SIGINT)
            strace.communicate()
    return {name: int(calls) / requests
            for calls, name in re.findall(r"^ *(\d+) (\w+)$", table.read_text(), re.M)}


def system_calls(bench: Bench, scale: Scale, table: Table) -> None:
    if not shutil.which("strace"):
        print("System calls are left out: strace is missing (Debian: apt-get install strace)")
        return
    with bench.running(Ours) as stores:
        for store in stores:
            bench.fill(store, KEYS)
        for operation in ("set", "get"):
            results = in_turns(stores, min(scale.rounds, 3),
                               lambda store: count(bench, store, operation, scale.seconds))
            totals = {store.name: median(rounds, "total") for store, rounds in zip(stores, results)}
            for (name, total), rounds in zip(totals.items(), results):
                calls = {call: median(rounds, call) for call in sorted(rounds[0])
                         if call != "total" and all(call in each for each in rounds)}
                parts = ", ".join(f"{n:.1f} {call}" for call, n in calls.items() if n >= 0.1)
                table.add({"Request": f"{operation.upper()}, 1 client", "Store": name,
                           "Calls of all members": f"{total:.1f}", "Ratio": ratio(name, totals),
                           "By name": parts})
