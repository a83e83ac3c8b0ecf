"""The reference Raft with one departure that costs only time or traffic. Each gets a note.

usage: departures.py NAME

Each departure names the rule of its note, a test that shows it, and words of the note.
"""

import sys

import mistakes

FOLLOW = "        self.become_follower()\n        self.reset_election_timer()\n"
VOTE = "            self.store_term_and_vote()\n            self.reset_election_timer()\n"
STALE = '        if request["term"] < self.current_term:\n'
MERGE = '        self.merge(previous, request["entries"])\n'
WIN = '        self.cancel_timer("election")\n        self.send_heartbeats()\n'

DEPARTURES = {
    "refusal-resets-the-timer": (
        "timer", "timers", "only stale requests",
        (VOTE, '            self.store_term_and_vote()\n        if self.role != "leader":\n'
               "            self.reset_election_timer()\n")),
    "old-leader-resets-the-timer": (
        "timer", "timers", "only stale requests",
        (STALE, STALE + '            if self.role != "leader":\n'
                        "                self.reset_election_timer()\n")),
    "vote-resets-no-timer": (
        "timer", "timers", "A granted vote resets",
        (VOTE, "            self.store_term_and_vote()\n")),
    "refused-heartbeat-resets-no-timer": (
        "timer", "timers", "even one that is refused",
        (FOLLOW, "        self.become_follower()\n"),
        (MERGE, "        self.reset_election_timer()\n" + MERGE)),
    "candidate-stays": (
        "steps down", "timers", "is still a candidate",
        (FOLLOW, "        self.reset_election_timer()\n")),
    "candidate-stays-unless-it-fits": (
        "steps down", "timers", "is still a candidate",
        (FOLLOW, ""), (MERGE, FOLLOW + MERGE),
        ("        previous = request[", '        if self.role == "follower":\n'
         "            self.reset_election_timer()\n        previous = request[")),
    "candidate-stays-at-a-conflict": (
        "steps down", "timers", "is still a candidate",
        (FOLLOW, '        if self.term_at(request["prevLogIndex"]) in (0, request["prevLogTerm"]):'
                 "\n    " + FOLLOW)),
    "candidate-stays-at-a-gap-before-entries": (
        "steps down", "timers", "is still a candidate",
        (FOLLOW, '        if not request["entries"] or request["prevLogIndex"] <= len(self.log):'
                 "\n    " + FOLLOW)),
    "terms-of-responses-are-ignored": (
        "steps down", "timers", "is still in term",
        ('if message["term"] > self.current_term:',
         'if message["term"] > self.current_term and "Response" not in message["type"]:')),
    "first-heartbeat-is-late": (
        "first heartbeat", "timers", "sent nothing for",
        (WIN, '        self.cancel_timer("election")\n'
              '        self.set_timer("heartbeat", self.heartbeat_interval)\n')),
    "a-repeated-request-is-refused": (
        "same vote", "disorder", "refused a copy",
        ("self.voted_for in (None, candidate)", "self.voted_for is None")),
    "commit-index-falls": (
        "commit grows", "old-messages", "lowered its commit index",
        ('max(self.commit_index, min(request["leaderCommit"], verified))',
         'min(request["leaderCommit"], verified)')),
    "whole-log-every-time": (
        "traffic", "traffic", "bytes at first",
        ("previous = self.next_index[peer] - 1", "previous, most = 0, len(self.log)")),
    "a-heartbeat-every-5-ms": (
        "traffic", "traffic", "messages in 600 ms", ("self.heartbeat_interval)", "5)")),
}

if __name__ == "__main__":
    mistakes.run_with(DEPARTURES[sys.argv[1]][3:])
