"""A row of bench/server.py: SET as a user with a key pattern, and as `default`."""
import contextlib

from server_bench import Bench, Scale, add_load, in_turns
from server_client import Client
from server_contenders import Ours
from server_rates import KEYS, LOADS
from tables import Table

RULES = "+@all", "~key:*"
LOGINS: dict[str, list[str]] = {
    "raftlab, a user": ["as", "bench", "secret"], "raftlab, default": []}


def rates(bench: Bench, scale: Scale, table: Table) -> None:
    """Only the first build is measured, since the others may lack users."""
    table.note = (f"One cluster; the user has `{' '.join(RULES)}`. Medians of {scale.rounds} rounds"
                  f" of {scale.seconds:g} s.")
    with contextlib.ExitStack() as stack:
        store = Ours("raftlab", bench.entries["raftlab"][1], bench.folder, stack)
        bench.fill(store, KEYS)
        with Client(store.leader().port) as client:
            client.call("ACL", "SETUSER", "bench", "on", ">secret", *RULES)
        for load in (LOADS["set64"], LOADS["set64x16"]):
            work = load.operation, load.clients, load.depth, KEYS, scale.seconds
            rounds = in_turns(list(LOGINS.values()), scale.rounds,
                              lambda login: bench.load(store, *login, *work))
            add_load(table, load.title, dict(zip(LOGINS, rounds)))
