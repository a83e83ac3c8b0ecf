"""A Raft with one mistake of a beginner's first hour, and what the grader must say about it.

usage: first_hour.py NAME [--level 1|2|3]
       first_hour.py --list

Most are changes of the reference, as in mistakes.py. Those whose name begins with `raw` change the
host of variations.py, which speaks the protocol without raftlab.py and gets ticks.
"""

import argparse
from pathlib import Path
from typing import NamedTuple

import mistakes


class Slip(NamedTuple):
    says: str  # a regular expression for the sentence and the advice, at levels 2 and 3
    changes: tuple


def slip(says, *changes):
    return Slip(says, changes)


TIMEOUT = "random.uniform(*self.election_timeout)"
ANSWER = "self.send(candidate, {"
APPLY = 'self.apply(self.last_applied, entry["command"])'
STOP_HEARTBEATS = '            self.cancel_timer("heartbeat")\n'
NO_ANSWER = "No server ever answers a message"
MILLISECONDS = "Times are milliseconds"
NOT_OFFERED = "which nobody offered"
REAL_CLOCK = "reads the real clock.*Use `now`"
STRAY = "does not lead, but sent .*Only a leader sends"
UNCOUNTED = "Their answers arrived, but n. did not become leader"


def real_clock(clock):
    return slip(
        REAL_CLOCK, ("import random\n", "import random\nimport time\n"),
        ('        if name == "election":\n',
         f'        if name == "election" and {clock} < self.deadline:\n'
         '            self.set_timer("election", 10)\n        elif name == "election":\n'),
        (f'self.set_timer("election", {TIMEOUT})',
         f'self.deadline = {clock} + random.uniform(0.15, 0.3)\n'
         '        self.set_timer("election", 10)'))


SLIPS = {
    # Messages
    "ignores-messages": slip(NO_ANSWER, ("def on_message", "def on_mesage")),
    "wrong-request-type": slip(NO_ANSWER, ('== "RequestVote":', '== "request_vote":')),
    "answers-itself": slip("sent only to itself", (ANSWER, "self.send(self.name, {")),
    "answers-another": slip(
        "An answer goes to the sender",
        (ANSWER, "self.send([peer for peer in self.peers if peer != candidate][0], {")),
    "asks-itself": slip(
        "only to themselves", ('self.send(peer, {\n                "type": "RequestVote"',
                               'self.send(self.name, {\n                "type": "RequestVote"')),
    # Votes and terms
    "wrong-response-type": slip(UNCOUNTED, ('== "RequestVoteResponse":', '== "VoteResponse":')),
    "own-vote-uncounted": slip(UNCOUNTED, ("        self.count_vote(self.name)\n", "")),
    "counts-refusals": slip(
        "An answer counts only if", ('if response["voteGranted"]:', "if response:")),
    "equal-logs-refused": slip("Their logs are equal", (mistakes.UP_TO_DATE, "theirs > mine")),
    "never-a-candidate": slip("says that it is a follower", ('self.role = "candidate"', "pass")),
    "no-new-term": slip("new term", ("        self.current_term += 1\n", "")),
    "term-not-adopted": slip(
        "sees a newer term", ('if message["term"] > self.current_term:', "if False:")),
    "yields-to-its-own-term": slip(
        "voted for itself and for",
        ('message["term"] > self.current_term', 'message["term"] >= self.current_term')),
    # Timers
    "timeout-in-seconds": slip(MILLISECONDS, (TIMEOUT, "random.uniform(0.15, 0.3)")),
    "timeout-of-minutes": slip("woken only after.*" + MILLISECONDS, (TIMEOUT, "1000 * " + TIMEOUT)),
    "same-random-numbers": slip(
        "together.*other numbers on each server",
        ('        self.role = "follower"\n        self.commit',
         '        random.seed(42)\n        self.role = "follower"\n        self.commit')),
    "wrong-timer-name": slip("was woken once", ('name == "election"', 'name == "timeout"')),
    "candidate-without-timer": slip(
        "has been a candidate",
        ("self.voters = set()\n        self.reset_election_timer()", "self.voters = set()")),
    "deposed-without-timer": slip(
        "never stood for election again.*steps down starts its election timer",
        (STOP_HEARTBEATS + "            self.reset_election_timer()\n", STOP_HEARTBEATS)),
    "leader-times-out": slip(
        "started a new election itself", ('        self.cancel_timer("election")\n', "")),
    "one-heartbeat": slip(
        "heard nothing from leader",
        ('        self.set_timer("heartbeat", self.heartbeat_interval)\n', "")),
    "wall-clock": real_clock("time.time()"),
    "monotonic-clock": real_clock("time.monotonic()"),
    "timer-thread": slip(
        REAL_CLOCK, ("import random\n", "import random\nimport threading\n"),
        (f'self.set_timer("election", {TIMEOUT})',
         'if self.role == "follower":\n'
         f"            timer = threading.Timer({TIMEOUT} / 1000, self.become_candidate)\n"
         "            timer.daemon = True\n            timer.start()")),
    # Heartbeats from a server that does not lead
    "deposed-keeps-sending": slip(STRAY, (STOP_HEARTBEATS, "")),
    "all-send-heartbeats": slip(
        STRAY, ("by index\n", "by index\n        self.next_index = dict.fromkeys(self.peers, 1)\n"
                '        self.set_timer("heartbeat", 50)\n')),
    # Commands
    "applies-the-entry": slip(
        r'applied \{"term":\d+,"command":"x=\d+"\} .*' + NOT_OFFERED,
        (APPLY, "self.apply(self.last_applied, entry)")),
    "applies-the-index": slip(
        NOT_OFFERED, (APPLY, "self.apply(self.last_applied, self.last_applied)")),
    "applies-bytes": slip(
        NOT_OFFERED, (APPLY, 'self.apply(self.last_applied, str(entry["command"].encode()))')),
    "never-applies": slip("It has committed new entries", (APPLY, "pass")),
    "never-appends": slip("commands are not in its log", ("def on_command", "def on_comand")),
    "never-commits": slip("has committed no new one", ("self.commit_index = index", "pass")),
    "sends-no-entries": slip(
        "entries behind(?!.*refus)", ("MOST_ENTRIES = 8", "MOST_ENTRIES = 0"),
        ("if self.next_index[peer] <= len(self.log):", "if False:")),
    # The raw protocol
    "raw-ignores-messages": slip(
        NO_ANSWER, ('server.receive(line["from"], self.unwrap(line["body"]))', "pass")),
    "raw-seconds": slip(MILLISECONDS, ("self.now + after", "self.now + after / 1000")),
    "raw-wall-clock": slip(
        REAL_CLOCK, ('self.now = line["now"]', "self.now = __import__('time').time() * 1000")),
    "raw-wall-clock-wake": slip(
        REAL_CLOCK, ("self.now + after", "__import__('time').time() * 1000 + after"),
        ('self.options.clock != "wake"', "False")),
}


def run_raw(changes, level):
    import variations
    source = Path(__file__).with_name("variations_host.py").read_text(encoding="utf-8")
    for old, new in changes:
        assert source.count(old) == 1, old
        source = source.replace(old, new)
    host = {}
    exec(compile(source, "the changed host", "exec"), host)
    keys = variations.ALL_KEYS if level > 1 else ()
    host["serve"](variations.Options(clock="ticks", keys=keys, declares_paper=level == 3),
                  variations.Server)


def main():
    parser = argparse.ArgumentParser(description="A Raft with a beginner's mistake.")
    parser.add_argument("name", nargs="?", choices=SLIPS)
    parser.add_argument("--level", type=int, choices=mistakes.LEVELS, default=3)
    parser.add_argument("--list", action="store_true")
    arguments = parser.parse_args()
    if arguments.list or arguments.name is None:
        print("\n".join(SLIPS))
    elif arguments.name.startswith("raw"):
        run_raw(SLIPS[arguments.name].changes, arguments.level)
    else:
        mistakes.run_with(SLIPS[arguments.name].changes + mistakes.LEVELS[arguments.level])


if __name__ == "__main__":
    main()
