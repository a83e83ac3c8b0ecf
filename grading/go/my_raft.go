// My Raft. Build and test it with:
//
//	go build -o my_raft my_raft.go raftlab.go
//	raftlab grade -- ./my_raft
//
// The sections (§) and Figure 2 are those of https://raft.github.io/raft.pdf.
package main

// Entry is an entry of the log. JSON holds only the fields that begin with a capital.
type Entry struct {
	Term    int    `json:"term"`
	Command string `json:"command"`
}

// Message has the fields of all your messages. Add those that you need.
type Message struct {
	Type string `json:"type"`
	Term int    `json:"term"`
}

// MyRaft is one server. It knows r.Name, r.Peers, r.Nodes and r.Now (in milliseconds).
// Keep all state here, not in globals. Use no goroutines and no package time. Loop over r.Peers,
// not over a map, whose order differs from run to run.
type MyRaft struct {
	*Node
	role        string // "follower", "candidate" or "leader"
	currentTerm int
	votedFor    string // empty: nobody
	log         []Entry
	commitIndex int // how many entries are committed
}

func (r *MyRaft) OnStart(stored JSON) {
	// After a crash, stored.Decode(&values) gives you what you gave to r.Store(values).
	r.role = "follower"
	// Begin here: set a timer (§5.2):
	//   r.SetTimer("election", r.Uniform(r.ElectionTimeout[0], r.ElectionTimeout[1]))
}

func (r *MyRaft) OnTimer(name string) {
	// A timer runs out once. Setting it again replaces it.
	// A follower or candidate begins an election:
	//   r.Send(peer, Message{Type: "RequestVote", Term: r.currentTerm})
	// A leader sends heartbeats, every r.HeartbeatInterval (§5.2).
}

func (r *MyRaft) OnMessage(sender string, body JSON) {
	var message Message
	body.Decode(&message)
	// The message is what the sender gave to Send. Look at its term first (§5.1).
	// Then answer the request, or count the response (Figure 2).
}

func (r *MyRaft) OnCommand(request Request) {
	// A leader appends request.Command to its log and sends it to the others (§5.3).
	// Once a majority has the entry, call r.Apply(index, command).
}

// Report returns what the grader learns after each step.
func (r *MyRaft) Report() State {
	state := State{Role: r.role, Term: r.currentTerm, VotedFor: r.votedFor, Committed: r.commitIndex}
	for _, entry := range r.log {
		state.Log = append(state.Log, entry.Term)
	}
	return state
}

func main() {
	Run(func(node *Node) Raft { return &MyRaft{Node: node} }, Options{})
}
