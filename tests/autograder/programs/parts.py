"""The reference with snapshots and clients, with one known mistake in it.

usage: parts.py NAME [--level 1|2|3]

Each mistake names the rule that it breaks, a test that aims at it, and words of the sentence.
"""

import argparse

import mistakes

INSTALL = "            self.compact(snapshot, self.log[index:] if matches else [])\n"
CONFIRMED = 'if self.is_majority(len(read["confirmed"])):'
IS_NEW = 'request["id"] > self.last_ids.get(request["client"], 0)'

MISTAKES = {
    # Snapshots
    "late-snapshot-is-installed": (
        "snapshot", "late-snapshot", "snapshot up to",
        ("if success and index > self.commit_index:", "if success:")),
    "snapshot-discards-all": (
        "snapshot", "late-snapshot", "and deleted entry",
        ("self.log[index:] if matches else []", "[]")),
    "snapshot-keeps-a-conflict": (
        "snapshot", "long-conflict", "and kept an entry",
        ("self.log[index:] if matches else []", "self.log[index:]")),
    "snapshot-shares-the-live-state": (
        "snapshot", "snapshot", "the commands up to that index leave",
        ('"values": dict(self.values)', '"values": self.values')),
    "restore-forgets-the-values": (
        "snapshot", "snapshot", "the commands up to that index leave",
        ('dict(snapshot["values"]), dict', "self.values, dict"),
        ('self.restored(snapshot["index"], self.values)',
         'self.restored(snapshot["index"], snapshot["values"])')),
    "snapshot-of-the-whole-log": (
        "snapshot", "snapshot", "has a snapshot up to entry",
        ("index = self.last_applied\n", "index = len(self.log)\n")),
    "snapshot-has-the-present-term": (
        "snapshot", "snapshot-restart", "no log has had",
        ('"term": self.term_at(index), "values"', '"term": self.current_term + 1, "values"')),
    "installed-snapshot-is-not-stored": (
        "stored first", "snapshot-restart", "and restarted with",
        (INSTALL, "            self.log = Log(index, self.log[index:] if matches else [])\n")),
    "log-is-cut-before-the-snapshot-is-stored": (
        "snapshot", "snapshot-restart", "between two `store` lines",
        ("self.store(snapshot=snapshot, log=rest)",
         "self.store(log=rest)\n        self.store(snapshot=snapshot)")),
    "only-leaders-take-snapshots": (
        "size", "long-log", "stores",
        ("if self.last_applied >= self.snapshot_index + SNAPSHOT_AFTER:",
         'if self.role == "leader" and self.last_applied >= self.snapshot_index + 10:')),
    # Clients
    "leader-reads-alone": (
        "fresh read", "deposed-read", "is a deposed leader", (CONFIRMED, "if True:")),
    "old-confirmations-count": (
        "fresh read", "deposed-read", "is a deposed leader",
        ('and message["read"] in self.reads:', "and self.reads:"),
        ('self.reads[message["read"]]["confirmed"].add(sender)',
         'for read in self.reads.values():\n                read["confirmed"].add(sender)')),
    "new-leader-reads-at-once": (
        "fresh read", "read", "had not yet committed an entry of its term",
        ("if self.term_at(self.commit_index) != self.current_term:", "if False:"),
        ("self.append(None)", "pass")),
    "followers-read": (
        "fresh read", "read", "before the read began",
        ('        if self.role != "leader":\n            return\n        self.reads',
         '        if self.role != "leader":\n'
         '            return self.answer(request, self.values.get(request["key"]))\n'
         "        self.reads")),
    "retries-are-applied": ("once", "retry", "twice", (IS_NEW, "True")),
    "only-the-last-retry-is-known": (
        "once", "retry", "twice", (IS_NEW, IS_NEW.replace(">", "!="))),
    "snapshots-lack-the-clients": (
        "once", "retry", "twice", ('"lastIds": dict(self.last_ids)', '"lastIds": {}')),
    "a-retry-in-the-log-is-confirmed": (
        "reply", "read", "but nobody applied it",
        ('        if self.role == "leader":\n            self.writes',
         '        if request["id"] in self.writes:\n            self.answer(request)\n'
         '        elif self.role == "leader":\n            self.writes')),
    "retries-get-no-reply": (
        "answers", "read", "A retry of",
        ('        if self.role == "leader":\n            self.writes',
         f'        if self.role == "leader" and {IS_NEW}:\n            self.writes')),
}

SEND = "    # The state machine\n"
IS_AHEAD = "if success and index > self.commit_index:"
STORE = "self.store(snapshot=snapshot, log=rest)"
RESPONSE = "self.on_append_response(sender, message)"


def sending(condition, change):
    return SEND, (f"    def send(self, to, message):\n        if {condition}:\n"
                  f"            message.update({change})\n        super().send(to, message)\n")


# These need a late, lost or repeated message, or look like another mistake.
SUBTLE = {
    "late-snapshot-behind-commit": (
        "snapshot", "late-snapshot", "went back to a snapshot",
        (IS_AHEAD, "if success and index > self.snapshot_index:")),
    "repeated-snapshot-gets-no-response": (
        "last command", "late-snapshot", "still gets snapshots",
        (IS_AHEAD, f"if index == self.snapshot_index:\n            return\n        {IS_AHEAD}")),
    "snapshot-response-matches-all": (
        "majority", "late-snapshot", "known to have",
        (RESPONSE, 'self.on_append_response(sender, {**message, "matchIndex": len(self.log)})')),
    "request-across-a-snapshot-is-shifted": (
        "agreement", "snapshot", "at index", ("[covered:]", "[covered + 1:]")),
    "request-inside-a-snapshot-is-refused": (
        "progress", "late-snapshot", "begins inside",
        ('"prevLogTerm": self.snapshot_term}', '"prevLogTerm": None}')),
    "snapshot-is-matched-one-entry-early": (
        "snapshot", "late-snapshot", "and deleted entry",
        ("matches = self.term_at(index)", "matches = self.term_at(index - 1)")),
    "skipped-snapshot-is-never-taken": (
        "size", "long-log", "stores", ("self.last_applied >= self", "self.last_applied <= self")),
    "longer-log-skips-snapshot": (
        "progress", "long-conflict", "does not install it",
        (IS_AHEAD, "if success and index > len(self.log):")),
    "own-snapshot-not-stored": (
        "stored first", "counted-copy", "Now it has no snapshot", (STORE, "self.store(log=rest)")),
    "stored-log-is-not-cut": (
        "matching", "snapshot-restart", "exactly the entries after it",
        (STORE, "self.store(snapshot=snapshot)")),
    "candidate-forgets-snapshot-term": (
        "progress", "snapshot-restart", "A candidate tells",
        sending('"lastLogTerm" in message and not self.log.entries', "lastLogTerm=0")),
    "candidate-tells-its-present-term": (
        "up to date", "log-check", "A candidate tells",
        sending('"lastLogTerm" in message', "lastLogTerm=self.current_term")),
    "read-counts-copies": (
        "fresh read", "deposed-read", "each server once",
        (".add(sender)", ".append(sender)"), ("{self.name}", "[self.name]")),
    "read-numbers-begin-anew": (
        "fresh read", "deposed-read", "only in its term",
        ("self.log = Log(0, [])", "self.round = 0"),
        ('self.reads[request["id"]] =', "self.round += 1\n        self.reads[self.round] ="),
        ('"read": request["id"]', '"read": self.round')),
    "lost-read-blocks-the-next": (
        "answers", "read", "A read of",
        (CONFIRMED, CONFIRMED.replace("if", "if number == min(self.reads) and"))),
    "read-overtakes-the-no-op": (
        "fresh read", "read", "had not yet committed an entry of its term",
        ("if self.term_at(self.commit_index) != self.current_term:", "if False:")),
    "reads-outlive-the-leadership": (
        "fresh read", "deposed-read", "is a deposed leader", ("self.reads.clear()", "pass")),
}

# No mistakes. Without an announcement, the log must be whole, so this one tells none.
CORRECT = {
    "none": (),
    "unannounced": (
        ("    log: Any  # a Log\n", "    _announces_snapshots = None\n"),
        ("SNAPSHOT_AFTER = 10", "SNAPSHOT_AFTER = 2"),
        ("        return {**super().report(),",
         '        return {"role": self.role, "term": self.current_term} or {')),
}


def main():
    parser = argparse.ArgumentParser(description="reference_parts.py with one known mistake.")
    parser.add_argument("name", choices=[*MISTAKES, *SUBTLE, *CORRECT])
    parser.add_argument("--level", type=int, choices=(1, 2, 3), default=3)
    arguments = parser.parse_args()
    name = arguments.name
    changes = CORRECT[name] if name in CORRECT else {**MISTAKES, **SUBTLE}[name][3:]
    if arguments.level < 3:
        changes += (mistakes.FREE_MESSAGES,)
    if arguments.level < 2:
        changes += (("        return {**super().report(),", "        return {} and {"),)
    mistakes.run_with(changes, "reference_parts.py")


if __name__ == "__main__":
    main()
