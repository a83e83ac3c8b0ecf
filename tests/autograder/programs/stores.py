"""The reference Raft with one change of its state stored in several calls.

usage: stores.py NAME LEVEL

Each mistake has a pattern for its advice.
"""

import sys

import mistakes

BALLOT = "self.store(currentTerm=self.current_term, votedFor=self.voted_for)"
TERM, VOTE = "self.store(currentTerm=self.current_term)", "self.store(votedFor=self.voted_for)"
CUT = "self.store(log=self.log[:previous])"
LOG_TOGETHER = "changes of the log together"
KEY_FOR_EACH_ENTRY = ('stored.get("log", [])',
                      '[stored[str(at)] for at in range(stored.get("length", 0))]')
ENTRIES = "self.store({str(at): entry for at, entry in enumerate(self.log)}"


def storing(*statements):
    """The change by which a follower runs these before it stores the merged log."""
    lines = "".join(f"            {each}\n" for each in (*statements, "self.store_log()"))
    return mistakes.STORE_ENTRIES, "        if entries:\n" + lines


OLD_LENGTH = ("        for index, entry in",
              "        had = len(self.log)\n        for index, entry in")

MISTAKES = {
    "vote-then-term": ("`votedFor` together", (BALLOT, f"{VOTE}; {TERM}")),
    "cut-then-end": (LOG_TOGETHER, storing(CUT)),
    "cut-for-a-duplicate": (
        LOG_TOGETHER, OLD_LENGTH, storing(f"if had == previous + len(entries): {CUT}")),
    "cut-for-new-entries": (LOG_TOGETHER, OLD_LENGTH, storing(f"if had < len(self.log): {CUT}")),
    "request-then-tail": (
        LOG_TOGETHER, storing("self.store(log=self.log[:previous + len(entries)])")),
    "length-then-entries": (
        LOG_TOGETHER, KEY_FOR_EACH_ENTRY,
        ("self.store(log=self.log)", ENTRIES + ", length=len(self.log))"),
        storing("self.store(length=max(previous, self.commit_index))")),
    "entries-then-length": (
        LOG_TOGETHER, KEY_FOR_EACH_ENTRY,
        ("self.store(log=self.log)", ENTRIES + "); self.store(length=len(self.log))")),
    # These also crash between two calls, but that is not their mistake.
    "term-and-no-vote": ("whenever they change", (BALLOT, f"self.store_log(); {TERM}")),
    "ballot-and-no-log": (
        "Store first|before you acknowledge", ("self.store(log=self.log)", f"{TERM}; {VOTE}")),
}

CORRECT = {
    # An old vote in a new term only keeps the server from voting for another.
    "term-then-vote": ((BALLOT, f"{TERM}; {VOTE}"),),
    "cut-at-a-conflict": (
        ("del self.log[index - 1:]", "del self.log[index - 1:]; self.store_log()"),
        ("self.log.append(entry)", "self.log.append(entry); self.store_log()")),
}

if __name__ == "__main__":
    name, level = sys.argv[1:]
    changes = CORRECT[name] if name in CORRECT else MISTAKES[name][1:]
    mistakes.run_with(changes + mistakes.LEVELS[int(level)])
