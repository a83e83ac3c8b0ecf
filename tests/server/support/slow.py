"""What the tests of slow disks and of slow networks share. Their members log in JSON."""

import contextlib
import itertools
import json
import threading
import time

from support.process import until

JSON_LOG = ("--log-format", "json")


def within(seconds, condition, what):
    """Like until(), with a limit that is part of the verdict. Returns the time that it took."""
    begin = time.monotonic()
    until(lambda: condition() or time.monotonic() > begin + seconds, what)
    took = time.monotonic() - begin
    assert took <= seconds, f"waited {seconds:.1f} s in vain for {what}"
    return took


def events(member, name, **fields):
    """Those in the log of its last run that have this name and these fields."""
    lines = member.run.log.read_text("utf-8").split("\n")[:-1]  # the last may be incomplete
    return [event for event in map(json.loads, lines)
            if event.items() >= {"event": name, **fields}.items()]


def term(members):
    return max(int(each.info()["raft_term"]) for each in members)


class Writers(contextlib.AbstractContextManager):
    """A client at each member writes again and again. Together they fail over without delay.

    `times` tells when each write was confirmed.
    """

    def __init__(self, members, value="value"):
        self.value, self.times = value, []
        self.is_over = threading.Event()
        self.threads = [threading.Thread(target=self.write, args=(each,)) for each in members]
        self.begin = time.monotonic()
        for thread in self.threads:
            thread.start()

    def __exit__(self, *_):
        self.is_over.set()
        for thread in self.threads:
            thread.join()

    def write(self, member):
        while not self.is_over.wait(0.01):
            with contextlib.suppress(OSError), member.connect() as client:
                while client.call("SET", "key", self.value) == "OK":
                    self.times.append(time.monotonic())
                    if self.is_over.wait(0.01):
                        return

    def await_write(self):
        count = len(self.times)
        until(lambda: len(self.times) > count, "a write")

    def longest_pause(self):
        times = sorted([self.begin, *self.times, time.monotonic()])
        return max(later - earlier for earlier, later in itertools.pairwise(times))
