"""The reference Raft with one known mistake in it.

usage: mistakes.py NUMBER [--level 1|2|3]
       mistakes.py --list

A mistake is a few exact replacements in the text of grading/python/reference.py. A number with a
letter is another way to make the same mistake. At level 2 the program does not declare its
messages. At level 1 it also tells no state.
"""

import argparse
import sys
from pathlib import Path
from typing import NamedTuple

KIT = Path(__file__).resolve().parents[3] / "grading" / "python"


class Mistake(NamedTuple):
    what: str
    rules: tuple  # the grader must name one of these
    section: str
    changes: tuple  # pairs of old and new text


def mistake(what, rules, section, *changes):
    return Mistake(what, tuple(rules.split(", ")), section, changes)


UP_TO_DATE = "theirs >= mine"
PREVIOUS = 'previous > len(self.log) or self.term_at(previous) != request["prevLogTerm"]'
MERGE = """\
            if index <= len(self.log) and self.term_at(index) != entry["term"]:
                del self.log[index - 1:]
"""
ACKNOWLEDGE = 'self.send(leader, {**response, "success": True, "matchIndex": verified})'
FOLLOWER_COMMITS = """\
        self.commit_index = max(self.commit_index, min(request["leaderCommit"], verified))
"""
STORE_VOTE = "self.voted_for = candidate\n            self.store_term_and_vote()\n"
SEND_VOTE = '"voteGranted": granted})\n'
STORE_ENTRIES = "        if entries:\n            self.store_log()\n"

MISTAKES = {
    "1": mistake(
        "the same timeout everywhere", "a leader", "5.2",
        ("random.uniform(*self.election_timeout)", "self.election_timeout[1]")),
    "2": mistake(
        "a candidate never tries again", "a leader", "5.2",
        ('if name == "election":', 'if name == "election" and self.role == "follower":')),
    "3": mistake(
        "the vote is kept in a new term", "a leader", "5.2",
        ("            self.voted_for = None\n", "")),
    "4": mistake(
        "heartbeats are too rare", "a leader", "5.6",
        ("self.heartbeat_interval", "self.election_timeout[1]")),
    "5": mistake(
        "a heartbeat does not reset the timer", "a leader", "5.2",
        ("self.become_follower()\n        self.reset_election_timer()\n",
         "self.become_follower()\n")),
    "6": mistake(
        "votedFor is not checked", "one vote", "5.2",
        ("and self.voted_for in (None, candidate)", "")),
    "7": mistake(
        "a heartbeat clears the vote", "one vote", "5.2",
        ("self.become_follower()\n        self.reset_election_timer()\n",
         "self.become_follower()\n        self.reset_election_timer()\n"
         "        self.voted_for = None\n        self.store_term_and_vote()\n")),
    "7b": mistake(
        "a candidate that loses clears its vote", "one vote", "5.2",
        ("self.become_follower()\n        self.reset_election_timer()\n",
         'if self.role == "candidate":\n'
         "            self.voted_for = None\n            self.store_term_and_vote()\n"
         "        self.become_follower()\n        self.reset_election_timer()\n")),
    "8": mistake(
        "a candidate does not record its own vote", "one vote, one leader", "5.2",
        ("self.voted_for = self.name", "self.voted_for = None")),
    "9": mistake(
        "votes are counted, not voters", "elected", "5.2",
        ("self.voters = set()", "self.votes = 0"),
        ("self.voters.add(voter)", "self.votes += 1"),
        ("len(self.voters)", "self.votes")),
    "10": mistake(
        "a late vote of an earlier term counts", "elected", "5.1",
        ('!= "candidate" or response["term"] < self.current_term:', '!= "candidate":')),
    "11": mistake(
        "half of the servers elect", "elected", "5.2",
        ("self.is_majority(len(self.voters))", "len(self.voters) >= len(self.nodes) / 2")),
    "12": mistake(
        "a leader adopts a newer term and stays leader", "one leader, elected", "5.1",
        ("            self.become_follower()\n\n",
         '            if self.role == "candidate":\n                self.become_follower()\n\n'),
        ("self.become_follower()\n        self.reset_election_timer()\n",
         'if self.role != "leader":\n'
         "            self.become_follower()\n            self.reset_election_timer()\n"),
        ("self.store_term_and_vote()\n            self.reset_election_timer()\n",
         'self.store_term_and_vote()\n            if self.role != "leader":\n'
         "                self.reset_election_timer()\n")),
    "13": mistake(
        "an old leader is obeyed", "old term, keeps", "5.1",
        ('        if request["term"] < self.current_term:\n'
         "            self.send(leader, refusal)\n            return\n", "")),
    "14": mistake("no log check in votes", "up to date", "5.4.1", ("and " + UP_TO_DATE, "")),
    "15": mistake(
        "only lengths are compared", "up to date", "5.4.1", (UP_TO_DATE, "theirs[1] >= mine[1]")),
    "16": mistake(
        "only last terms are compared", "up to date", "5.4.1",
        (UP_TO_DATE, "theirs[0] >= mine[0]")),
    "17": mistake(
        "term and length must both be no less", "progress", "5.4.1",
        (UP_TO_DATE, "theirs[0] >= mine[0] and theirs[1] >= mine[1]")),
    "18": mistake(
        "prevLogTerm is not checked", "success, commit", "5.3",
        (PREVIOUS, "previous > len(self.log)")),
    "19": mistake(
        "heartbeats skip the check of the previous entry", "success, commit", "5.3",
        (PREVIOUS, f'request["entries"] and ({PREVIOUS})')),
    "20": mistake("a conflicting entry is kept", "success, commit", "5.3", (MERGE, "")),
    "21": mistake(
        "a repeated request is appended again", "matching", "5.3",
        ("            if index > len(self.log):\n                self.log.append(entry)\n",
         "        self.log.extend(entries)\n")),
    "22": mistake(
        "each request cuts the log", "keeps", "5.3",
        ('self.merge(previous, request["entries"])',
         'self.log = self.log[:previous] + request["entries"]\n        self.store_log()')),
    "23": mistake(
        "a follower acknowledges its whole log", "success, majority", "5.3",
        ('"matchIndex": verified', '"matchIndex": len(self.log)')),
    "24": mistake(
        "a success counts for the leader's whole log", "majority", "5.3",
        ('max(self.match_index[peer], response["matchIndex"])', "len(self.log)"),
        ('max(self.next_index[peer], response["matchIndex"] + 1)', "len(self.log) + 1")),
    "25": mistake(
        "a success of an earlier term counts", "majority", "5.1",
        ('!= "leader" or response["term"] < self.current_term:', '!= "leader":')),
    "26": mistake(
        "nextIndex never goes back", "progress", "5.3",
        ("self.next_index[peer] = max(1, earlier)", "return")),
    "27": mistake(
        "one acknowledgement commits", "majority", "5.3",
        ("self.is_majority(copies)", "copies > 1")),
    "28": mistake(
        "entries are applied when appended", "majority", "5.3",
        ("self.log[self.last_applied:self.commit_index]", "self.log[self.last_applied:]")),
    "29": mistake(
        "copies of an old entry are counted", "own term", "5.4.2",
        (" and self.term_at(index) == self.current_term", "")),
    "30": mistake(
        "a follower commits to the end of its own log", "commit", "5.3",
        ('min(request["leaderCommit"], verified)', 'min(request["leaderCommit"], len(self.log))')),
    "31": mistake("followers never commit", "progress", "5.3", (FOLLOWER_COMMITS, "")),
    "32": mistake(
        "the vote is not stored", "stored", "Figure 2", (", votedFor=self.voted_for", "")),
    "32b": mistake(
        "neither term nor vote is stored", "stored", "Figure 2",
        ("self.store(currentTerm=self.current_term, votedFor=self.voted_for)", "pass")),
    "33": mistake(
        "the log is not stored", "stored first, durable", "Figure 2",
        ("self.store(log=self.log)", "pass")),
    "34": mistake(
        "a vote leaves before its store", "stored first", "Figure 2",
        (STORE_VOTE, "self.voted_for = candidate\n"),
        (SEND_VOTE, SEND_VOTE + "        if granted:\n            self.store_term_and_vote()\n")),
    "34b": mistake(
        "an acknowledgement leaves before its store", "stored first", "Figure 2",
        (STORE_ENTRIES, ""),
        (ACKNOWLEDGE,
         ACKNOWLEDGE + '\n        if request["entries"]:\n            self.store_log()')),
    "35": mistake(
        "a client is answered by index alone", "reply", "8",
        ('self.waiting.pop(self.last_applied, None) == entry["command"]:',
         "self.last_applied in self.waiting:"),
        ('self.reply(entry["command"])', "self.reply(self.waiting.pop(self.last_applied))")),
}

FREE_MESSAGES = (', messages="paper"', "")
NO_STATE = ("    # All servers\n", "    def report(self):\n        return {}\n\n")
LEVELS = {1: (FREE_MESSAGES, NO_STATE), 2: (FREE_MESSAGES,), 3: ()}


def source_with(changes, name="reference.py"):
    """Returns the text of the reference after the changes. Each must fit exactly one place."""
    source = (KIT / name).read_text(encoding="utf-8")
    for old, new in changes:
        if source.count(old) != 1:
            sys.exit(f"mistakes.py: {name} has this text {source.count(old)} times, "
                     f"not once. Adapt the mistake.\n{old}")
        source = source.replace(old, new)
    return source


def run_with(changes, name="reference.py"):
    sys.path.insert(0, str(KIT))
    code = compile(source_with(changes, name), "the changed reference", "exec")
    exec(code, {"__name__": "__main__"})


def main():
    parser = argparse.ArgumentParser(description="The reference Raft with one known mistake.")
    parser.add_argument("number", nargs="?", choices=[*MISTAKES, "none"])
    parser.add_argument("--level", type=int, choices=LEVELS, default=3)
    parser.add_argument("--list", action="store_true")
    arguments = parser.parse_args()
    if arguments.list or arguments.number is None:
        for number, it in MISTAKES.items():
            print(f"{number:4}{it.what:50}{', '.join(it.rules):24}{it.section}")
        return
    changes = () if arguments.number == "none" else MISTAKES[arguments.number].changes
    run_with(changes + LEVELS[arguments.level])


if __name__ == "__main__":
    main()
