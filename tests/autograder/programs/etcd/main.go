// Puts etcd's raft behind the protocol of `raftlab grade`, at level 2. It is a correct Raft that
// nobody wrote for the grader, so the grader must pass it.
//
//	GO111MODULE=off GOPATH=/usr/share/gocode go build -o /tmp/etcd-raft ./tests/autograder/programs/etcd
//	./raftlab grade -- /tmp/etcd-raft [-prevote]
package main

import (
	"bufio"
	"encoding/json"
	"flag"
	"io"
	"log"
	"math/rand"
	"os"
	"sync"
	"unsafe"

	"go.etcd.io/etcd/raft"
	"go.etcd.io/etcd/raft/raftpb"
)

const tick = 10 // milliseconds

var preVote = flag.Bool("prevote", false, "switch on PreVote and CheckQuorum")

// The library seeds its timeouts from the clock and offers no other seed. This is its private
// generator: seeding it lets a failure be repeated.
//
//go:linkname timeouts go.etcd.io/etcd/raft.globalRand
var timeouts unsafe.Pointer

// The layout of that generator.
type lockedRand struct {
	mutex  sync.Mutex
	random *rand.Rand
}

// A line of the grader, of any type.
type input struct {
	Type      string
	Now       int64
	Node      string
	Nodes     []string
	Seed      int64
	Election  [2]int
	Heartbeat int
	Stored    disk
	Body      raftpb.Message
	ID        uint64
	Command   string
}

type disk struct {
	Hard raftpb.HardState
	Log  []raftpb.Entry
}

type object = map[string]any

// A server between two crashes.
type server struct {
	names    []string // the library's id of names[i] is i + 1
	node     *raft.RawNode
	storage  *raft.MemoryStorage
	log      []raftpb.Entry    // what the storage holds
	waiting  map[string]uint64 // the id of each command that this server has proposed
	nextTick int64
	out      *json.Encoder
}

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func start(in input, out *json.Encoder) *server {
	(*lockedRand)(timeouts).random.Seed(in.Seed)
	s := &server{names: in.Nodes, storage: raft.NewMemoryStorage(), log: in.Stored.Log,
		waiting: map[string]uint64{}, nextTick: in.Now + 1 + in.Seed%tick, out: out}
	config := raft.Config{
		ElectionTick:    in.Election[0] / tick, // the library waits up to twice as long
		HeartbeatTick:   in.Heartbeat / tick,
		MaxSizePerMsg:   1 << 20,
		MaxInflightMsgs: 256,
		PreVote:         *preVote,
		CheckQuorum:     *preVote,
		Logger:          &raft.DefaultLogger{Logger: log.New(io.Discard, "", 0)},
	}
	var members raftpb.ConfState
	for i, name := range in.Nodes {
		members.Voters = append(members.Voters, uint64(i+1))
		if name == in.Node {
			config.ID = uint64(i + 1)
		}
	}
	config.Storage = withMembers{s.storage, members}
	must(s.storage.SetHardState(in.Stored.Hard))
	must(s.storage.Append(s.log))
	var err error
	s.node, err = raft.NewRawNode(&config)
	must(err)
	s.write(object{"type": "ready", "reusable": true})
	return s
}

// A storage with fixed members, so that the log needs no entries that name them.
type withMembers struct {
	*raft.MemoryStorage
	members raftpb.ConfState
}

func (w withMembers) InitialState() (raftpb.HardState, raftpb.ConfState, error) {
	hard, _, err := w.MemoryStorage.InitialState()
	return hard, w.members, err
}

func (s *server) write(line object) { must(s.out.Encode(line)) }

func (s *server) take(in input) {
	var err error
	switch in.Type {
	case "time":
		// One tick at most, as from a ticker: a stopped server does not make up for lost ones.
		if in.Now >= s.nextTick {
			s.nextTick = in.Now + tick
			s.node.Tick()
		}
	case "message":
		err = s.node.Step(in.Body)
	case "command":
		s.waiting[in.Command] = in.ID
		err = s.node.Propose([]byte(in.Command))
	}
	if err != raft.ErrProposalDropped { // there is no leader to forward to
		must(err)
	}
}

// Does what the library asks for, in the order that it prescribes: store, send, apply.
func (s *server) act() {
	for s.node.HasReady() {
		ready := s.node.Ready()
		s.store(ready)
		for _, message := range ready.Messages {
			s.write(object{"type": "send", "to": s.names[message.To-1], "body": message})
		}
		for _, entry := range ready.CommittedEntries {
			s.apply(entry)
		}
		s.node.Advance(ready)
	}
}

func (s *server) store(ready raft.Ready) {
	set := object{}
	if !raft.IsEmptyHardState(ready.HardState) {
		set["hard"] = ready.HardState
	}
	if len(ready.Entries) > 0 {
		must(s.storage.Append(ready.Entries))
		s.log = append(s.log[:ready.Entries[0].Index-1], ready.Entries...)
		set["log"] = s.log
	}
	if len(set) > 0 {
		s.write(object{"type": "store", "set": set})
	}
}

func (s *server) apply(entry raftpb.Entry) {
	command := string(entry.Data) // empty in a leader's no-op, which the grader ignores
	s.write(object{"type": "applied", "index": entry.Index, "command": command})
	if id, waits := s.waiting[command]; waits {
		delete(s.waiting, command)
		s.write(object{"type": "reply", "id": id})
	}
}

var roles = map[raft.StateType]string{
	raft.StateFollower:     "follower",
	raft.StatePreCandidate: "follower",
	raft.StateCandidate:    "candidate",
	raft.StateLeader:       "leader",
}

func (s *server) state() object {
	status := s.node.BasicStatus()
	terms := make([]uint64, len(s.log))
	for i, entry := range s.log {
		terms[i] = entry.Term
	}
	var votedFor any
	if status.Vote != raft.None {
		votedFor = s.names[status.Vote-1]
	}
	return object{"role": roles[status.RaftState], "term": status.Term, "votedFor": votedFor,
		"log": terms, "committed": status.Commit}
}

func main() {
	flag.Parse()
	lines := json.NewDecoder(os.Stdin)
	buffer := bufio.NewWriter(os.Stdout)
	var s *server
	for lines.More() {
		var in input
		must(lines.Decode(&in))
		if in.Type == "init" {
			s = start(in, json.NewEncoder(buffer))
		}
		s.take(in)
		s.act()
		s.write(object{"type": "done", "wake": s.nextTick, "state": s.state()})
		must(buffer.Flush())
	}
}
