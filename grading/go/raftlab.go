// Connects a Raft in Go to `raftlab grade`. Write a type with the methods of Raft, and call Run.
// Times are milliseconds of virtual time. The manual is docs/grading.md in Raftlab.

package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"math"
	"math/rand"
	"os"
	"path/filepath"
	"runtime"
	"sort"
	"strings"
)

// Raft is one server. Each start, also the one after a crash, makes a new one.
type Raft interface {
	// OnStart gets all that the server gave to Store before a crash.
	OnStart(stored JSON)
	OnTimer(name string)
	OnMessage(sender string, message JSON)
	// OnCommand gets a client's command. A server that does not lead may ignore it.
	OnCommand(request Request)
	Report() State
}

// Reader is for the option "clients": a client reads a key. Answer with ReplyToRead.
type Reader interface {
	OnRead(id int64, key string)
}

// Request offers a command. Two requests may have the same command. Only a retry has the same ID.
type Request struct {
	ID      int64
	Client  string // only with the option "clients"
	Command string
}

// State is what the grader learns after each step.
type State struct {
	Role          string // "follower", "candidate" or "leader"
	Term          int
	VotedFor      string // empty: nobody
	Log           []int  // the terms of the entries after the snapshot, without a dummy
	Committed     int    // how many entries are committed, with those of the snapshot
	SnapshotIndex int
	SnapshotTerm  int
}

// JSON is a message, or all stored values.
type JSON []byte

// Decode fills the value behind the pointer, as json.Unmarshal does.
func (data JSON) Decode(pointer any) { raftlabMust(json.Unmarshal(data, pointer)) }

// Node is what a server knows and can do.
type Node struct {
	Name              string     // "n1"
	Nodes             []string   // all servers
	Peers             []string   // the other servers
	Now               float64    // stands still while a hook runs
	ElectionTimeout   [2]float64 // a suggestion: the shortest and the longest
	HeartbeatInterval float64    // a suggestion
	Directory         string     // for files that survive a crash
	Random            *rand.Rand // seeded by the grader

	raftlabLines  bytes.Buffer
	raftlabTimers map[string]float64
}

// Send sends a copy of the message. It may get lost. JSON holds only the exported fields.
func (n *Node) Send(to string, message any) {
	n.writeLine("send", raftlabKeys{"to": to, "body": message})
}

// SetTimer calls OnTimer(name) once, after that time. It replaces the timer of that name.
func (n *Node) SetTimer(name string, afterMs float64) { n.raftlabTimers[name] = n.Now + afterMs }

// CancelTimer stops the timer, if it runs.
func (n *Node) CancelTimer(name string) { delete(n.raftlabTimers, name) }

// Uniform returns a random number between the two.
func (n *Node) Uniform(least, most float64) float64 {
	return least + n.Random.Float64()*(most-least)
}

// Store keeps the fields of a struct or the keys of a map for OnStart, all or none. Other keys
// stay as they are, so do not tag a field with omitempty.
func (n *Node) Store(values any) { n.writeLine("store", raftlabKeys{"set": values}) }

// Apply applies the committed command at that index of the log.
func (n *Node) Apply(index int, command string) {
	n.writeLine("applied", raftlabKeys{"index": index, "command": command})
}

// Reply promises that the command of this request is committed.
func (n *Node) Reply(id int64) { n.writeLine("reply", raftlabKeys{"id": id}) }

// ReplyToRead answers a read. If there is no such key, found is false.
func (n *Node) ReplyToRead(id int64, value string, found bool) {
	keys := raftlabKeys{"id": id, "value": nil}
	if found {
		keys["value"] = value
	}
	n.writeLine("reply", keys)
}

// Restored is for the option "snapshots": the state machine has this state, up to that index.
func (n *Node) Restored(index int, state map[string]string) {
	if state == nil {
		state = map[string]string{}
	}
	n.writeLine("restored", raftlabKeys{"index": index, "state": state})
}

// Options are keys of the line `ready`, such as Options{"messages": "paper"}.
type Options map[string]any

// Run serves the grader until it closes the input.
func Run(newRaft func(*Node) Raft, options Options) {
	if input, err := os.Stdin.Stat(); err == nil && input.Mode()&os.ModeCharDevice != 0 {
		fmt.Fprintln(os.Stderr, "The grader starts this program: raftlab grade --", os.Args[0])
		os.Exit(1)
	}
	// Only the protocol keeps the real standard output, so fmt.Println cannot disturb it.
	grader := os.Stdout
	os.Stdout = os.Stderr
	fmt.Fprintln(grader) // ends a line that the program began before Run
	defer raftlabExplainPanic()
	var node *Node
	var raft Raft
	for input := json.NewDecoder(os.Stdin); ; {
		var line raftlabLine
		err := input.Decode(&line)
		if err == io.EOF {
			return
		}
		raftlabMust(err)
		if line.Type == "init" {
			node = raftlabNode(line, options)
			raft = newRaft(node)
		}
		node.handleLine(raft, line)
		_, err = node.raftlabLines.WriteTo(grader)
		raftlabMust(err)
	}
}

// The rest shares a package with your code, so its names stay out of your way.

type raftlabKeys = map[string]any

type raftlabLine struct {
	Type, Node, Directory, From, Client, Command, Key string
	Nodes                                             []string
	Now, Heartbeat                                    float64
	Election                                          [2]float64
	Seed, ID                                          int64
	Stored, Body                                      json.RawMessage
}

func raftlabNode(init raftlabLine, options Options) *Node {
	rand.Seed(init.Seed)
	n := &Node{Name: init.Node, Nodes: init.Nodes, Now: init.Now, ElectionTimeout: init.Election,
		HeartbeatInterval: init.Heartbeat, Directory: init.Directory,
		Random: rand.New(rand.NewSource(init.Seed)), raftlabTimers: map[string]float64{}}
	for _, name := range n.Nodes {
		if name != n.Name {
			n.Peers = append(n.Peers, name)
		}
	}
	ready := raftlabKeys{"reusable": true}
	for key, value := range options {
		ready[key] = value
	}
	n.writeLine("ready", ready)
	return n
}

func (n *Node) writeLine(kind string, keys raftlabKeys) {
	keys["type"] = kind
	raftlabMust(json.NewEncoder(&n.raftlabLines).Encode(keys))
}

func (n *Node) handleLine(raft Raft, line raftlabLine) {
	n.Now = line.Now
	// A timer that is set in this step waits for the next, so every step ends.
	var due []string
	at := map[string]float64{}
	for name, time := range n.raftlabTimers {
		if time <= n.Now {
			due, at[name] = append(due, name), time
		}
	}
	sort.Strings(due)
	sort.SliceStable(due, func(i, j int) bool { return at[due[i]] < at[due[j]] })
	switch line.Type {
	case "init":
		raft.OnStart(JSON(line.Stored))
	case "message":
		raft.OnMessage(line.From, JSON(line.Body))
	case "command":
		raft.OnCommand(Request{line.ID, line.Client, line.Command})
	case "read":
		raft.(Reader).OnRead(line.ID, line.Key)
	}
	for _, name := range due {
		if time, runs := n.raftlabTimers[name]; runs && time == at[name] {
			n.CancelTimer(name)
			raft.OnTimer(name)
		}
	}
	n.writeDone(raft.Report())
}

func (n *Node) writeDone(told State) {
	wake := n.Now + 86_400_000 // without a `wake`, an idle server is woken every 10 ms
	for _, time := range n.raftlabTimers {
		wake = math.Min(wake, time)
	}
	state := raftlabKeys{"role": told.Role, "term": told.Term, "votedFor": nil,
		"log": append([]int{}, told.Log...), "committed": told.Committed}
	if told.VotedFor != "" {
		state["votedFor"] = told.VotedFor
	}
	if told.SnapshotIndex > 0 {
		state["snapshotIndex"], state["snapshotTerm"] = told.SnapshotIndex, told.SnapshotTerm
	}
	n.writeLine("done", raftlabKeys{"wake": wake, "state": state})
}

// The grader shows only the last lines of standard error, and Go's own trace is longer.
func raftlabExplainPanic() {
	cause := recover()
	if cause == nil {
		return
	}
	fmt.Fprintln(os.Stderr, "panic:", cause)
	callers := make([]uintptr, 16)
	frames := runtime.CallersFrames(callers[:runtime.Callers(2, callers)])
	for more := true; more; {
		var frame runtime.Frame
		frame, more = frames.Next()
		file := filepath.Base(frame.File)
		if strings.HasPrefix(frame.Function, "main.") && file != "raftlab.go" {
			fmt.Fprintf(os.Stderr, "  at %s (%s:%d)\n", frame.Function, file, frame.Line)
		}
	}
	os.Exit(1)
}

func raftlabMust(err error) {
	if err != nil {
		panic(err)
	}
}
