"""Reserves ports on loopback, for all scripts that start servers."""

import contextlib
import socket
from collections.abc import Sequence

ABOVE = (0, 100, 1000)  # a member's ports for clients, for HTTP and for members
ATTEMPTS = 1000


def hold(holders: contextlib.ExitStack, port: int) -> int:
    """Linux gives the port of a bound socket to nobody who asks for any port, which is 0."""
    holder = holders.enter_context(socket.socket())
    holder.bind(("127.0.0.1", port))  # fails if another test has reserved it
    holder.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)  # a server may still listen there
    return int(holder.getsockname()[1])


def reserve(holders: contextlib.ExitStack, count: int, above: Sequence[int] = ABOVE) -> int:
    """Returns the first of `count` ports in a row. The row repeats at each distance in `above`.

    The ports stay reserved until `holders` closes, also while their server is down.
    """
    for _ in range(ATTEMPTS):
        with contextlib.suppress(OSError, OverflowError), contextlib.ExitStack() as attempt:
            first = hold(attempt, 0)
            for offset in {each + up for each in range(count) for up in above} - {0}:
                hold(attempt, first + offset)
            holders.enter_context(attempt.pop_all())
            return first
    raise OSError(f"found no {count} free ports in a row on 127.0.0.1")
