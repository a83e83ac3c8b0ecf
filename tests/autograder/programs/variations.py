"""Correct Rafts that differ from the reference in every legal way. The grader must pass them all.

usage: variations.py NAME
       variations.py --list

Each program in the table combines variations that do not hide each other. The list shows the level
of each, and the options in which it differs from the plain Raft.
"""

import sys

from variations_host import serve
from variations_raft import Server

ALL_KEYS = ("role", "term", "votedFor", "log", "committed")


class Options:
    """The values here make a plain Raft at level 2."""

    # What it tells
    keys = ALL_KEYS  # the reported keys of the state; none at level 1
    only_changes = False  # the state has only the keys that changed
    declares_paper = False  # level 3
    bodies = "paper"  # or "string", "array", "capitals"
    first_index = 1
    replies = True
    debug = False  # own lines on both outputs, unknown types and keys

    # The process and its time
    reusable = True
    ordered = False  # whether the server counts votes, not voters
    clock = "wake"  # or without `wake`: "ticks" reads `now`, "counted ticks" does not
    strictly_after = False  # now > deadline
    fractions = False
    election = None  # own timeouts
    seeded = True
    queued = False  # input waits for the next `time`

    # Elections
    pre_vote = None  # or "own type", "extra key"
    pre_vote_role = "follower"  # or "candidate"
    sticky = False  # no vote while a leader is heard
    check_quorum = False  # a leader steps down within its term
    votes_for_leader = False
    silent = False  # no refusals

    # Replication
    no_op = None  # or "hidden", "applied as null", "applied as text"
    responses = "matchIndex"  # or "request number", "hints"
    batch = None  # the most entries in a request
    pipelines = False
    only_with_heartbeats = False
    forwards = False
    leader_stores = "first"  # or "after sending", "later" (in another step)
    commits_late = False
    commits_what_all_have = False

    # Restarts
    files = False
    # Without a no-op, "forget" applies nothing until the next command, and such a server may lead
    # while its followers know of more commits. "replay at once" applies from the beginning in its
    # first step. "store, then tell" and "tell, then store" go on where they were.
    restart = "forget"

    def __init__(self, **changes):
        unknown = [name for name in changes if not hasattr(Options, name)]
        assert not unknown, f"there are no options {unknown}"
        vars(self).update(changes)

    def level(self):
        if self.declares_paper and self.bodies == "paper":
            return 3
        return 2 if self.keys else 1


VARIATIONS = {
    # Level 1
    "bare": Options(
        keys=(), reusable=False, bodies="string", first_index=0, replies=False, clock="ticks"),
    "gaps": Options(
        keys=(), bodies="array", no_op="hidden", forwards=True, restart="store, then tell",
        election=(2000, 4000), pre_vote="own type", check_quorum=True),
    "slow": Options(
        keys=(), batch=1, only_with_heartbeats=True, commits_late=True, first_index=2,
        strictly_after=True),
    # Level 2
    "queued": Options(
        queued=True, clock="counted ticks", first_index=0, only_changes=True,
        commits_what_all_have=True),
    "queued-awkward": Options(
        queued=True, votes_for_leader=True, leader_stores="after sending", forwards=True,
        no_op="applied as null", restart="store, then tell", election=(30, 60), fractions=True),
    "pre-candidate": Options(
        pre_vote="own type", pre_vote_role="candidate", sticky=True, check_quorum=True,
        no_op="applied as text", first_index=2, pipelines=True, responses="hints"),
    "files": Options(
        files=True, restart="store, then tell", seeded=False, leader_stores="later",
        bodies="capitals", declares_paper=True),
    "role-and-term": Options(
        keys=("role", "term"), ordered=True, sticky=True, restart="tell, then store", debug=True),
    "no-role": Options(
        keys=("term", "votedFor", "log", "committed"), votes_for_leader=True, silent=True,
        commits_what_all_have=True, restart="replay at once"),
    "no-vote": Options(
        keys=("role", "term", "log"), only_changes=True, check_quorum=True, forwards=True,
        leader_stores="later", no_op="hidden", first_index=0),
    "no-term": Options(
        keys=("role", "votedFor", "committed"), no_op="applied as null", commits_late=True,
        election=(500, 550), fractions=True, strictly_after=True),
    "queued-quiet": Options(
        queued=True, clock="ticks", only_with_heartbeats=True, check_quorum=True),
    "shut-out": Options(silent=True, sticky=True, check_quorum=True),
    # Level 3
    "pipeline": Options(
        declares_paper=True, pipelines=True, batch=1, responses="request number",
        leader_stores="later", commits_what_all_have=True, forwards=True, first_index=0),
    "heartbeats": Options(
        declares_paper=True, batch=1, only_with_heartbeats=True, no_op="hidden", files=True,
        votes_for_leader=True, restart="replay at once"),
    "pre-vote-key": Options(
        declares_paper=True, pre_vote="extra key", pre_vote_role="candidate", responses="hints",
        leader_stores="after sending", batch=2),
    "pre-vote-type": Options(
        declares_paper=True, pre_vote="own type", sticky=True, check_quorum=True,
        votes_for_leader=True, no_op="applied as null", restart="tell, then store",
        election=(1000, 2000), only_changes=True),
    "messages-only": Options(
        declares_paper=True, keys=(), silent=True, leader_stores="after sending",
        commits_late=True, fractions=True),
}


def main(arguments):
    if arguments == ["--list"]:
        for name, options in VARIATIONS.items():
            changes = ", ".join(f"{key}={value!r}" for key, value in vars(options).items())
            print(f"{name:16}level {options.level()}  {changes}")
    elif len(arguments) == 1 and arguments[0] in VARIATIONS:
        serve(VARIATIONS[arguments[0]], Server)
    else:
        sys.exit(f"usage: variations.py --list | {' | '.join(VARIATIONS)}")


if __name__ == "__main__":
    main(sys.argv[1:])
