"""The Raft of reference.py, with the mistake that the argument names."""

import sys

import raftlab
import reference


class Fragile(reference.Raft):
    """It ends at its first timeout, which fails each test."""

    def on_timer(self, name):
        raise RuntimeError("a timer")


class Impatient(reference.Raft):
    """A leader's heartbeats are far too frequent, which earns only a note."""

    def set_timer(self, name, after):
        super().set_timer(name, 2 if name == "heartbeat" else after)


if __name__ == "__main__":
    raftlab.run(Fragile if sys.argv[1] == "fragile" else Impatient, messages="paper")
