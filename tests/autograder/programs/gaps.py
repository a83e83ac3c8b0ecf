"""The reference Raft at level 2, with one mistake that most tests miss.

usage: gaps.py NAME

Each mistake names the rule that it breaks, the test that aims at it, and words of the failure.
"""

import sys

import mistakes

MERGE = "        for index, entry in enumerate(entries, start=previous + 1):\n"
APPEND = '        self.log.append({"term": self.current_term, "command": command})\n'

GAPS = {
    "leader-log-not-stored": (
        "durable", "counted-copy", "A leader stores its own entries",
        ("        self.store_log()\n        self.waiting[", "        self.waiting[")),
    "leader-stores-after-it-confirms": (
        "durable", "counted-copy", "A leader stores its own entries",
        ("        self.store_log()\n        self.waiting[", "        self.waiting["),
        ("index\n        self.apply_committed()\n",
         "index\n        applied = self.last_applied\n        self.apply_committed()\n"
         "        if self.last_applied > applied:\n            self.store_log()\n")),
    "each-response-gets-a-request": (
        "progress", "stable-leader", "answer each other without end",
        ("if self.next_index[peer] <= len(self.log):", "if True:")),
    "same-length-not-stored": (
        "durable", "counted-copy", "Store each change of the log",
        (MERGE, "        length = len(self.log)\n" + MERGE),
        ("        if entries:\n", "        if len(self.log) != length:\n")),
    "conflict-by-command": (
        "commit", "equal-commands", "is committed there",
        ('self.term_at(index) != entry["term"]',
         'self.log[index - 1]["command"] != entry["command"]')),
    "equal-entries-are-one": (
        "majority", "equal-commands", "is known to have",
        ("            if index > len(self.log):\n", "            if entry not in self.log:\n")),
    "half-commits": (
        "majority", "minority", "2 of 4 servers",
        ("self.is_majority(copies)", "2 * copies >= len(self.nodes)")),
    "heartbeat-commits-nothing": (
        "last command", "last-command", "has not committed it",
        (mistakes.FOLLOWER_COMMITS,
         '        if request["entries"]:\n    ' + mistakes.FOLLOWER_COMMITS)),
    "only-commands-bring-entries": (
        "last command", "last-command", "It lacks entries",
        ("        if self.next_index[peer] <= len(self.log):\n",
         '        if not response["success"] or self.moved:\n'),
        ('        if response["success"]:\n',
         '        self.moved = response.get("matchIndex", 0) > self.match_index[peer]\n'
         '        if response["success"]:\n')),
    "an-old-candidate-gets-a-vote": (
        "old term", "old-messages", "voted for the candidate",
        ('request["term"] == self.current_term', "True")),
    "followers-append-commands": (
        "matching", "partitions", "Only the leader appends",
        ('        if self.role != "leader":\n            return\n' + APPEND,
         APPEND + '        if self.role != "leader":\n            return\n')),
    "a-command-waits-for-the-next": (
        "last command", "last-command", "until a further command",
        ("self.term_at(index) == self.current", "self.term_at(index - 1) == self.current")),
    "the-first-entry-is-never-applied": (
        "agreement", "log-check", "nobody has applied the earlier",
        ("self.last_applied = 0", "self.last_applied = 1")),
}

if __name__ == "__main__":
    mistakes.run_with((*GAPS[sys.argv[1]][3:], mistakes.FREE_MESSAGES))
