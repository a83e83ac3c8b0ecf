"""Writes programs/mit/raft.go in the layout of a year, with stand-ins for the given code."""
import re

from autograder.support import ROOT

RAFT = (ROOT / "tests/autograder/programs/mit/raft.go").read_text("utf-8")
LABRPC = """package labrpc
type ClientEnd struct{ name string }
func (end *ClientEnd) Call(method string, args, reply any) bool { return false }
"""
PERSISTER = """
type Persister struct{ state, snapshot []byte }
func (p *Persister) Save(state, snapshot []byte) { p.state, p.snapshot = state, snapshot }
func (p *Persister) ReadRaftState() []byte { return p.state }
func (p *Persister) ReadSnapshot() []byte { return p.snapshot }
"""
MESSAGE = """
type ApplyMsg struct {
    CommandValid, SnapshotValid bool
    CommandIndex, SnapshotIndex int
    Command any
    Snapshot []byte
}
"""
# The course's tester needs a module from the network.
TESTER = """package tester
import "example.invalid/charts"
type Config struct{ chart charts.Chart }
func Annotate(text string) { charts.Add(text) }
"""


def files_of(year, raft):
    files = {"go.mod": "module 6.5840\n\ngo 1.22\n", "labrpc/labrpc.go": LABRPC}
    if year >= 2025:
        return files | {
            "raft1/raft.go": raft, "tester1/config.go": TESTER,
            "raft1/test.go": 'package raft\nimport "6.5840/tester1"\ntype Test tester.Config\n',
            "tester1/persister.go": "package tester" + PERSISTER,
            "raftapi/api.go": "package raftapi\ntype Raft any" + MESSAGE}
    raft = re.sub(r'.*(Annotate|"6.5840/(raftapi|tester1)").*|raftapi\.|tester\.', "",
                  raft.replace("raftapi.Raft", "*Raft"))
    files |= {"raft/raft.go": raft, "raft/persister.go": "package raft" + PERSISTER + MESSAGE}
    if year >= 2021:
        return files
    del files["go.mod"]
    return {name: text.replace("6.5840/", "../").replace("Save(", "SaveStateAndSnapshot(")
            for name, text in files.items()}


def edited(*pairs):
    """The Raft with each first text replaced by the second."""
    raft = RAFT
    for old, new in zip(pairs[::2], pairs[1::2], strict=True):
        assert old in raft, old
        raft = raft.replace(old, new)
    return raft


def write_lab(folder, raft=RAFT, year=2025):
    for name, text in files_of(year, raft).items():
        file = folder / "src" / name
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_text(text, "utf-8")
    return folder


def line_of(text):
    return "raft.go:" + str(RAFT[:RAFT.index(text)].count("\n") + 1)


CALL = 'isAnswered := rf.peers[peer].Call("Raft."+method, args, &reply)'
# By name: the test that finds it, the words of its report, and its edits.
MISTAKES = {
    "panic": ("catch-up", f"panicked at {line_of('entry.Index <= rf.last()')}",
              "entry.Index <= rf.last().Index && rf.from(entry.Index)[0]", "rf.log[entry.Index]"),
    "second lock": ("command", f"and again at {line_of('if rf.role != ')}",
                    'if rf.role != "leader"', 'if rf.mu.Lock(); rf.role != "leader"'),
    "missing unlock": ("election", "returns without unlocking",
                       "defer rf.mu.Unlock()\n\trf.observe(args.Term)", "\nrf.observe(args.Term)"),
    "lock across applyCh": ("snapshot", f"while it waits at {line_of('applyCh <- ')}",
                            "rf.mu.Unlock()\n\t\tapplyCh", "\napplyCh",
                            "for {\n\t\trf.mu.Lock()", "rf.mu.Lock(); for {\n"),
    "lock across a call": ("election", f"during the RPC at {line_of(CALL)}",
                           CALL, f"rf.mu.Lock(); {CALL}; rf.mu.Unlock()"),
    "busy loop": ("election", f"busy loop at {line_of('for {')}",
                  "time.Sleep(20 * time.Millisecond)", ""),
    "lower-case field": ("election", "Reply.agrees", "Agrees", "agrees"),
    "two votes": ("split-vote", "one vote", "rf.votedFor < 0 ||", "true ||"),
    "stale candidate": ("log-check", "up to date", "&& !isBehind", "&& (true || isBehind)"),
    "unsaved vote": ("restart", "stored", "&rf.term, &rf.votedFor,", "&rf.term,"),
    "late request cuts the log": ("old-messages", "keeps", "if !rf.has(entry)",
                                  "if entry.Index > rf.log[0].Index"),
    "figure 8": ("figure-8", "own term", " && rf.from(index)[0].Term == rf.term", ""),
    "snapshot lost in a restart": ("snapshot-restart", "snapshot",
                                   "persister.ReadSnapshot()", "nil"),
}
