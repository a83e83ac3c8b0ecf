"""Writes programs/mit/ in the layout of a year, with stand-ins for the given code."""
import re

from autograder.support import ROOT

RAFT, SERVICE, APPENDS, VERSIONS = (
    (ROOT / f"tests/autograder/programs/mit/{name}.go").read_text("utf-8")
    for name in ("raft", "service", "appends", "versions"))
LABRPC = """package labrpc
type ClientEnd struct{ name string }
func (end *ClientEnd) Call(method string, args, reply any) bool { return false }
"""
PERSISTER = """
type Persister struct{ state, snapshot []byte }
func (p *Persister) Save(state, snapshot []byte) { p.state, p.snapshot = state, snapshot }
func (p *Persister) ReadRaftState() []byte { return p.state }
func (p *Persister) RaftStateSize() int { return len(p.state) }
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
type Tgid int
type Clnt struct{}
func (clnt *Clnt) Call(server, method string, args, reply any) bool { return false }
"""
KVTEST = """package kvtest
import ("6.5840/kvsrv1/rpc"; "example.invalid/checker")
type Test struct{ model checker.Model }
type IKVClerk interface {
    Get(string) (string, rpc.Tversion, rpc.Err)
    Put(string, string, rpc.Tversion) rpc.Err
}
"""
PERSISTER_OF_2016 = """package raft
type Persister struct{ state []byte }
func (p *Persister) SaveRaftState(state []byte) { p.state = state }
func (p *Persister) ReadRaftState() []byte { return p.state }
type ApplyMsg struct { Index int; Command interface{}; UseSnapshot bool; Snapshot []byte }
"""


def files_of_2016(raft):
    """Each package is a module, and the Raft has no snapshots."""
    raft = edited("6.5840/", "", "persister.ReadSnapshot()", "nil", ") Snapshot(", ") unused(",
                  "Save(state.Bytes(), rf.snapshot)", "SaveRaftState(state.Bytes())",
                  "message.SnapshotValid, message.SnapshotIndex,",
                  "message.UseSnapshot, message.Index,",
                  "message.CommandValid, message.CommandIndex = true,", "message.Index =",
                  text=raft)
    return {"labrpc/labrpc.go": LABRPC, "labrpc/go.mod": "module labrpc\ngo 1.21\n",
            "raft/raft.go": raft, "raft/persister.go": PERSISTER_OF_2016,
            "raft/go.mod": "module raft\ngo 1.21\nrequire labrpc v0.0.0\n"
                           "replace labrpc => ../labrpc\n"}


def service_files_of(year, service, clerk):
    if year < 2025:
        return {"kvraft/server.go": service, "kvraft/client.go": clerk}
    return {"kvraft1/server.go": service, "kvraft1/client.go": clerk, "kvtest1/kvtest.go": KVTEST,
            "kvsrv1/rpc/rpc.go": "package rpc\ntype Err string\ntype Tversion uint64\n"}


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
    if year == 2016:
        return files_of_2016(raft)
    files |= {"raft/raft.go": raft, "raft/persister.go": "package raft" + PERSISTER + MESSAGE}
    if year >= 2021:
        return files
    del files["go.mod"]
    return {name: text.replace("6.5840/", "../").replace("Save(", "SaveStateAndSnapshot(")
            for name, text in files.items()}


def edited(*pairs, text=RAFT):
    """The text with each first of a pair replaced by the second."""
    for old, new in zip(pairs[::2], pairs[1::2], strict=True):
        assert old in text, old
        text = text.replace(old, new)
    return text


def write_files(folder, files):
    for name, text in files.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text(text, "utf-8")
    return folder


def write_lab(folder, raft=RAFT, year=2025, service=None):
    """`service` has the edits of a key-value lab. Without it, there is none."""
    files = files_of(year, raft)
    if service is not None:
        both = edited(*service, text=f"{SERVICE}\0{APPENDS if year < 2025 else VERSIONS}")
        files |= service_files_of(year, *both.split("\0"))
    write_files(folder / "src", files)
    return folder


def unreadable(raft):
    """The same Raft, with its fields deeper than the probe looks."""
    layers = "".join(f"type layer{depth} struct{{ layer{depth + 1} }}; " for depth in range(5))
    return edited("\n\tterm, votedFor int\n", f"layer0 }}; {layers}type layer5 struct {{\n"
                  "\tterm, votedFor int\n", ', role: "follower", votedFor: -1}',
                  '}; rf.role, rf.votedFor = "follower", -1', text=raft)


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
                                  "if !rf.has(entry) || entry.Index > rf.log[0].Index"),
    "figure 8": ("figure-8", "own term", " && rf.from(index)[0].Term == rf.term", ""),
    "snapshot lost in a restart": ("snapshot-restart", "snapshot",
                                   "rf.log, rf.snapshot, rf.committed = []Entry{{}}, "
                                   "persister.ReadSnapshot(),",
                                   "rf.log, rf.committed = []Entry{{}},"),
    "silent after a second win": ("stable-leader", "heard nothing", "commitIndex int",
                                  "commitIndex, wins int", 'rf.role = "leader"',
                                  'rf.role, rf.wins = "leader", rf.wins+1',
                                  'isDue && rf.role == "leader" {\n\t\t\trf.replicateToAll()',
                                  'isDue && rf.role == "leader" {\n'
                                  'if rf.wins < 2 { rf.replicateToAll() }'),
    "half is a majority": ("minority", "2 of 4", "2*votes > len", "2*votes >= len"),
}

# By name: the year, the test that finds it, the words of its report, and its edits.
SERVICE_MISTAKES = {
    "read at the leader": (
        2024, "kv-deposed", "a stale read", "applied := make(",
        'if _, leads := kv.rf.GetState(); leads && op.Method == "Get" {\n'
        "*reply = kv.read(op.Key); return }; applied := make("),
    "no table": (2024, "kv-retry", "was applied twice", "case isRetry:", "case isRetry && false:"),
    "any entry at the index": (2024, "kv-deposed", "a reply for another's entry",
                               "done.op == *op", "true"),
    "snapshot without the table": (2024, "kv-restore", "A snapshot without the table of clients",
                                   "&kv.values, &kv.latest}", "&kv.values}"),
    "reply before the commit": (
        2024, "kv-deposed", "without waiting for a commit", "\tselect {",
        'if op.Method != "Get" { reply.IsDone = true; return }; select {'),
    "stored snapshot unread": (2024, "kv-restore", "had been given a snapshot",
                               "kv.restore(kv.persister.ReadSnapshot())", ""),
    "installed snapshot unread": (2024, "kv-install", "had been given a snapshot",
                                  "kv.restore(each.Snapshot)", ""),
    "one id for all clerks": (2024, "kv-calls", "That write is lost",
                              "id: time.Now().UnixNano()", "id: 1"),
    "retry without a reply": (2024, "kv-retry", "did not return", "result := kv.apply(op)",
                              'isOld := op.Method != "Get" && op.Number <= kv.latest[op.Clerk]\n'
                              "result := kv.apply(op); result.IsDone = !isOld"),
    "no ErrMaybe": (2025, "kv-retry", "returns ErrMaybe", "tries > 1", "tries < 0"),
    "always ErrMaybe": (2025, "kv-calls", "ErrMaybe without a retry", "return rpc.Err(reply.Err)",
                        'return "ErrMaybe"'),
}
