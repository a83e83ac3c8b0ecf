"""A reference with one mistake that makes another server, or a later step, look wrong.

usage: blame.py NAME [--level 2|3]

Each mistake names its file, a test that shows it (with flags), and a pattern for the failure.
"""

import argparse

import mistakes

PLAIN, PARTS = "reference.py", "reference_parts.py"
WIN = '        self.cancel_timer("election")\n'
SUCCESS = 'success = request["term"] == self.current_term'
SNAPSHOT = '"term": self.current_term, "snapshot": self.snapshot}'
ON_MESSAGE = "        super().on_message(sender, message)\n"

MISTAKES: dict[str, tuple] = {
    # Requests
    "prev-term-not-refetched": (
        PLAIN, "conflict", "`prevLogTerm` .*, but its own entry .* A leader takes `prevLogTerm`",
        (WIN, WIN + "        self.prev = dict.fromkeys(self.peers, self.term_at(len(self.log)))\n"),
        ('"prevLogTerm": self.term_at(previous)', '"prevLogTerm": self.prev[peer]'),
        ('response["matchIndex"] + 1)\n', 'response["matchIndex"] + 1)\n'
         "            self.prev[peer] = self.term_at(self.next_index[peer] - 1)\n")),
    "entries-begin-too-early": (
        PLAIN, "catch-up", "`entries` that put .* A leader sends its own entries",
        ("self.log[previous:previous + most]", "self.log[max(0, previous - 1):previous + most]")),
    "entries-begin-too-late": (
        PLAIN, "catch-up", "`entries` that put 'x=.' at index .*, but it is entry",
        ("self.log[previous:previous + most]", "self.log[previous + 1:previous + most]")),
    "leader-commit-is-the-length": (
        PLAIN, "catch-up", "`leaderCommit` .*, but had committed",
        ('"leaderCommit": self.commit_index', '"leaderCommit": len(self.log)')),
    "leader-commit-stays-0": (
        PLAIN, "catch-up", "`leaderCommit` 0, but had committed",
        ('"leaderCommit": self.commit_index', '"leaderCommit": 0')),
    "last-index-is-the-commit-index": (
        PLAIN, "restart", "`lastLogIndex` .*, but its own log .* A candidate tells",
        ('"lastLogIndex": len(self.log)', '"lastLogIndex": self.commit_index')),
    "snapshot-sent-in-its-own-term": (
        PARTS, "late-snapshot --strict", "InstallSnapshot with `term` .*, but was in term",
        (SNAPSHOT, SNAPSHOT.replace("current_term", "snapshot_term"))),
    "snapshot-claims-the-present-term": (
        PARTS, "snapshot", "InstallSnapshot with the last term .*, but its own entry",
        (SNAPSHOT, SNAPSHOT.replace("self.snapshot",
                                    '{**self.snapshot, "term": self.current_term}'))),
    # Responses
    "match-index-lags": (
        PLAIN, "command", "`matchIndex` .*, but the request ended with entry",
        ('"matchIndex": verified', '"matchIndex": previous')),
    "success-is-never-sent": (
        PLAIN, "command", "A follower acknowledges each request", (mistakes.ACKNOWLEDGE, "pass")),
    "vote-has-the-last-term": (
        PLAIN, "election", "RequestVoteResponse with `term` 0, but was in term",
        ('"term": self.current_term, "voteGranted"', '"term": mine[0], "voteGranted"')),
    "term-of-a-snapshot-is-not-adopted": (
        PARTS, "long-conflict", "and stayed in term .* adopts a newer term",
        (ON_MESSAGE, '        if message["type"] != "InstallSnapshot":\n    ' + ON_MESSAGE),
        (SUCCESS, SUCCESS.replace("==", ">="))),
    "term-of-a-snapshot-is-ignored": (
        PARTS, "long-conflict", "and stayed in term .* adopts a newer term",
        (ON_MESSAGE, '        if message["type"] != "InstallSnapshot":\n    ' + ON_MESSAGE)),
    # An unusual field that has no part in the failure
    "deletes-beside-a-wrong-leader-id": (
        PLAIN, "disorder", "^n. deleted entry .*Delete only",
        ('"leaderId": self.name', '"leaderId": peer'),
        (' and self.term_at(index) != entry["term"]:', ":")),
    "never-refuses-beside-a-low-leader-commit": (
        PLAIN, "conflict", "^(?!.*leaderCommit)",
        ('"leaderCommit": self.commit_index',
         '"leaderCommit": min(self.commit_index, self.match_index[peer])'),
        ("self.send(leader, refusal)\n            return\n        self.merge",
         "return\n        self.merge")),
    # What a server does with its own log
    "new-leader-cuts-its-log": (
        PLAIN, "partitions", "the leader of term .* deleted its entry .*Leader Append-Only",
        ('self.role = "leader"\n',
         'self.role = "leader"\n        del self.log[self.commit_index:]\n')),
    "snapshot-of-old-term-obeyed": (
        PARTS, "snapshot", "installed a snapshot that .* Refuse requests of older terms",
        (SUCCESS, "success = True")),
    "snapshot-is-matched-one-entry-late": (
        PARTS, "late-snapshot", "got a snapshot, and deleted entry",
        ("matches = self.term_at(index)", "matches = self.term_at(index + 1)")),
}


def main() -> None:
    parser = argparse.ArgumentParser(description="A reference with one known mistake.")
    parser.add_argument("name", choices=MISTAKES)
    parser.add_argument("--level", type=int, choices=(2, 3), default=3)
    arguments = parser.parse_args()
    file, _, _, *changes = MISTAKES[arguments.name]
    mistakes.run_with((*changes, *mistakes.LEVELS[arguments.level]), file)


if __name__ == "__main__":
    main()
