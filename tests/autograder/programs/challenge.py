"""Programs that solve the challenge, and no more.

usage: challenge.py NAME [--level 1|2]
       challenge.py --list

The challenge has no log check in votes and no check of the previous entry. Its followers never
commit, and nothing is stored. `literal`, `whole-log` and `polling` are three ways to write that.
The stairs are the reference without those rules. Each stair adds one of them.
"""

import argparse
import random
import sys

import mistakes

sys.path.insert(0, str(mistakes.KIT))
import raftlab  # noqa: E402


class Literal(raftlab.Node):
    """The leader sends each entry once. A follower appends whatever its leader sends."""

    def on_start(self, stored):
        self.role, self.current_term, self.voted_for = "follower", 0, None
        self.log, self.commit_index = [], 0
        self.votes, self.copies = set(), {}
        self.reset_timer()

    def reset_timer(self):
        self.set_timer("election", random.randint(*self.election_timeout))

    def tell(self, to, kind, **keys):
        self.send(to, {"kind": kind, "term": self.current_term, **keys})

    def broadcast(self, kind, **keys):
        for peer in self.peers:
            self.tell(peer, kind, **keys)

    def on_timer(self, name):
        if name == "election":
            self.reset_timer()
            if self.role != "leader":
                self.role, self.voted_for, self.votes = "candidate", self.name, {self.name}
                self.current_term += 1
                self.broadcast("request_vote")
        elif name == "heartbeat" and self.role == "leader":
            self.replicate([])
            self.set_timer("heartbeat", self.heartbeat_interval)

    def on_command(self, command):
        if self.role == "leader":
            self.log.append({"term": self.current_term, "command": command})
            self.replicate(self.log[-1:])

    def replicate(self, entries):
        self.broadcast("append", entries=entries, index=len(self.log))

    def on_message(self, sender, message):
        if message["term"] > self.current_term:
            self.role, self.current_term, self.voted_for = "follower", message["term"], None
        if message["term"] == self.current_term:
            getattr(self, "on_" + message["kind"])(sender, message)
        elif message["kind"] in ("request_vote", "append"):
            self.tell(sender, "refusal")

    def on_refusal(self, sender, message):
        """A refusal carries only a term."""

    def on_request_vote(self, sender, message):
        if self.voted_for in (None, sender):
            self.voted_for = sender
            self.reset_timer()
            self.tell(sender, "vote")

    def on_vote(self, sender, message):
        self.votes.add(sender)
        if self.role == "candidate" and len(self.votes) > len(self.nodes) // 2:
            self.role, self.copies = "leader", {}
            self.on_timer("heartbeat")

    def on_append(self, sender, message):
        self.role = "follower"
        self.reset_timer()
        if message["entries"]:
            self.take(message["entries"])
            self.tell(sender, "acknowledgement", index=message["index"])

    def take(self, entries):
        self.log += entries

    def on_acknowledgement(self, sender, message):
        holders = self.copies.setdefault(message["index"], {self.name})
        holders.add(sender)
        if self.role == "leader" and len(holders) > len(self.nodes) // 2:
            for entry in self.log[self.commit_index:message["index"]]:
                self.commit_index += 1
                self.apply(self.commit_index, entry["command"])


class WholeLog(Literal):
    """Each request has the leader's whole log, which replaces the follower's."""

    def replicate(self, entries):
        super().replicate(self.log)

    def take(self, entries):
        self.log = entries


class Polling(Literal):
    """A server that draws its timeout once, and looks at the clock every 10 ms."""

    def on_start(self, stored):
        self.timeout = random.uniform(*self.election_timeout)
        super().on_start(stored)
        self.set_timer("poll", 10)

    def reset_timer(self):
        self.last_heard = self.now

    def on_timer(self, name):
        if name != "poll":
            super().on_timer(name)
            return
        self.set_timer("poll", 10)
        if self.now - self.last_heard > self.timeout:
            self.timeout = random.uniform(*self.election_timeout)
            super().on_timer("election")


FLAVOURS = {"literal": Literal, "whole-log": WholeLog, "polling": Polling}


def changes_of(*numbers):
    return tuple(change for number in numbers for change in mistakes.MISTAKES[number].changes)


# Each stair: the first rule that it lacks, the names that the grader may give it at level 2, and
# the changes that take this rule out. It also lacks the rules of all later stairs.
STAIRS = {
    "stair-0": ("the log check in votes", ("up to date",), changes_of("14")),
    "stair-1": ("the check of the previous entry", ("matching",), ((mistakes.PREVIOUS, "False"),)),
    "stair-2": ("the followers' commit", ("progress",), changes_of("31")),
    "stair-3": ("storage", ("stored",), changes_of("32b", "33")),
    "stair-4": ("Figure 8", ("own term",), changes_of("29")),
}


def main():
    parser = argparse.ArgumentParser(description="A program that solves the challenge.")
    parser.add_argument("name", nargs="?", choices=[*FLAVOURS, *STAIRS])
    parser.add_argument("--level", type=int, choices=(1, 2), default=2)
    parser.add_argument("--list", action="store_true")
    arguments = parser.parse_args()
    if arguments.list or arguments.name is None:
        for name, flavour in FLAVOURS.items():
            print(f"{name:11}{flavour.__doc__}")
        for name, (lacks, _, _) in STAIRS.items():
            print(f"{name:11}It lacks first: {lacks}.")
    elif arguments.name in FLAVOURS:
        flavour = FLAVOURS[arguments.name]
        if arguments.level == 1:
            flavour.report = lambda self: {}
        raftlab.run(flavour)
    else:
        stairs = list(STAIRS.values())[list(STAIRS).index(arguments.name):]
        changes = tuple(change for _, _, lacking in stairs for change in lacking)
        mistakes.run_with(changes + mistakes.LEVELS[arguments.level])


if __name__ == "__main__":
    main()
