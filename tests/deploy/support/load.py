"""A client that writes and clients that compete for a lock, with a record of their replies."""

import contextlib
import itertools
import secrets
import threading
import time

from support import programs
from support.process import until

redis = programs.module("redis")
LEASE = 3  # seconds
LOCK = f"""if redis.call('set', KEYS[1], ARGV[1], 'nx', 'ex', {LEASE}) then
             return redis.call('incr', KEYS[2]) end"""


class Load(contextlib.AbstractContextManager):
    def __init__(self, writer, holders):
        """Each is a function that connects."""
        self.numbers = itertools.count()
        self.written = []
        self.held = []  # from when, until when, the fencing token, and by whom
        self.done = threading.Event()
        self.threads = [threading.Thread(target=self.repeat, args=each) for each in
                        [(self.write, writer), *((self.hold, each) for each in holders)]]
        for each in self.threads:
            each.start()

    def __exit__(self, *_):
        self.done.set()
        for each in self.threads:
            each.join()

    def repeat(self, step, connect):
        while not self.done.wait(0.1):
            with contextlib.suppress(redis.RedisError, OSError), connect() as client:
                while not self.done.wait(0.03):
                    step(client)

    def write(self, client):
        client.sadd("written", number := next(self.numbers))
        self.written.append(number)

    def hold(self, client):
        token, expiry = secrets.token_hex(), time.monotonic() + LEASE
        if fence := client.eval(LOCK, 2, "lock", "fence", token):
            began = time.monotonic()
            time.sleep(0.1)
            if began < expiry:
                self.held.append((began, min(expiry, time.monotonic()), fence,
                                  threading.get_ident()))
            client.execute_command("delex", "lock", "ifeq", token)

    def await_progress(self):
        writes, holds = len(self.written), len(self.held)
        until(lambda: len(self.written) > writes, "a write")
        until(lambda: len({each[3] for each in self.held[holds:]}) == len(self.threads) - 1,
              "each client to hold the lock")

    def conflicts(self):
        """The holders in a row whose times overlap, or whose tokens do not rise."""
        return [(one, other) for one, other in itertools.pairwise(sorted(self.held))
                if other[0] < one[1] or other[2] <= one[2]]


def lost(numbers, client):
    return set(numbers) - set(map(int, client.smembers("written")))
