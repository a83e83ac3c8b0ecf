// A whole Raft for the Go module. tests/autograder/languages_test.py puts it in place of my_raft.go.
package main

import "sort"

type Entry struct {
	Term    int    `json:"term"`
	Command string `json:"command"`
}

// Message has the fields of all messages. Decode ignores the case of their names.
type Message struct {
	Type                                    string
	Term, LastLogIndex, LastLogTerm         int
	PrevLogIndex, PrevLogTerm, LeaderCommit int
	MatchIndex, Refused, Retry              int
	VoteGranted, Success                    bool
	Entries                                 []Entry
}

type Fields = map[string]any

type Stored struct {
	Term     int
	VotedFor string
	Log      []Entry
}

type MyRaft struct {
	*Node
	Stored
	role                  string
	commitIndex           int
	voters                map[string]bool
	nextIndex, matchIndex map[string]int
	waiting               map[[2]int]int64 // ids, by the entry's index and term
}

func (r *MyRaft) termAt(index int) int {
	if index < 1 || index > len(r.Log) {
		return 0
	}
	return r.Log[index-1].Term
}

func (r *MyRaft) resetTimer() {
	r.SetTimer("election", r.Uniform(r.ElectionTimeout[0], r.ElectionTimeout[1]))
}

func (r *MyRaft) tell(to, kind string, message Fields) {
	message["type"], message["term"] = kind, r.Term
	r.Send(to, message)
}

func (r *MyRaft) OnStart(stored JSON) {
	stored.Decode(&r.Stored)
	r.role, r.waiting = "follower", map[[2]int]int64{}
	r.resetTimer()
}

func (r *MyRaft) OnTimer(name string) {
	if name == "heartbeat" {
		r.broadcast()
		return
	}
	r.resetTimer()
	if r.role == "leader" {
		return
	}
	r.role, r.Term, r.VotedFor = "candidate", r.Term+1, r.Name
	r.voters = map[string]bool{r.Name: true}
	r.Store(r.Stored)
	for _, peer := range r.Peers {
		r.tell(peer, "RequestVote", Fields{"candidateId": r.Name, "lastLogIndex": len(r.Log),
			"lastLogTerm": r.termAt(len(r.Log))})
	}
}

func (r *MyRaft) broadcast() {
	if r.role != "leader" {
		return
	}
	for _, peer := range r.Peers {
		r.replicate(peer)
	}
	r.SetTimer("heartbeat", r.HeartbeatInterval)
}

func (r *MyRaft) replicate(peer string) {
	previous := r.nextIndex[peer] - 1
	r.tell(peer, "AppendEntries", Fields{"leaderId": r.Name, "prevLogIndex": previous,
		"prevLogTerm": r.termAt(previous), "entries": append([]Entry{}, r.Log[previous:]...),
		"leaderCommit": r.commitIndex})
}

func (r *MyRaft) OnMessage(sender string, body JSON) {
	var message Message
	body.Decode(&message)
	if message.Term > r.Term {
		r.role, r.Term, r.VotedFor = "follower", message.Term, ""
		r.Store(r.Stored)
	}
	current := message.Term == r.Term
	switch {
	case message.Type == "RequestVote":
		r.onRequestVote(sender, message, current)
	case message.Type == "AppendEntries":
		r.onAppendEntries(sender, message, current)
	case message.Type == "RequestVoteResponse" && current && r.role == "candidate":
		r.onVote(sender, message)
	case message.Type == "AppendEntriesResponse" && current && r.role == "leader":
		r.onAppended(sender, message)
	}
}

func (r *MyRaft) onRequestVote(sender string, request Message, current bool) {
	lead := request.LastLogTerm - r.termAt(len(r.Log))
	if lead == 0 {
		lead = request.LastLogIndex - len(r.Log)
	}
	granted := current && (r.VotedFor == "" || r.VotedFor == sender) && lead >= 0
	if granted {
		r.VotedFor = sender
		r.Store(r.Stored)
		r.resetTimer()
	}
	r.tell(sender, "RequestVoteResponse", Fields{"voteGranted": granted})
}

func (r *MyRaft) onVote(sender string, response Message) {
	if response.VoteGranted {
		r.voters[sender] = true
	}
	if 2*len(r.voters) <= len(r.Nodes) {
		return
	}
	r.role, r.nextIndex, r.matchIndex = "leader", map[string]int{}, map[string]int{}
	for _, peer := range r.Peers {
		r.nextIndex[peer] = len(r.Log) + 1
	}
	r.broadcast()
}

func (r *MyRaft) onAppendEntries(sender string, request Message, current bool) {
	if current {
		r.role = "follower"
		r.resetTimer()
	}
	index := request.PrevLogIndex
	if !current || r.termAt(index) != request.PrevLogTerm {
		r.tell(sender, "AppendEntriesResponse",
			Fields{"success": false, "refused": index, "retry": smaller(index, len(r.Log)+1)})
		return
	}
	for _, entry := range request.Entries {
		if index++; r.termAt(index) != entry.Term {
			r.Log = append(r.Log[:index-1], entry)
		}
	}
	if len(request.Entries) > 0 {
		r.Store(r.Stored)
	}
	r.commit(smaller(request.LeaderCommit, index))
	r.tell(sender, "AppendEntriesResponse", Fields{"success": true, "matchIndex": index})
}

func (r *MyRaft) onAppended(sender string, response Message) {
	if !response.Success {
		if response.Refused > 0 && response.Refused == r.nextIndex[sender]-1 {
			r.nextIndex[sender] = response.Retry
			r.replicate(sender)
		}
		return
	}
	if response.MatchIndex > r.matchIndex[sender] {
		r.matchIndex[sender] = response.MatchIndex
	}
	r.nextIndex[sender] = r.matchIndex[sender] + 1
	copies := []int{len(r.Log)}
	for _, peer := range r.Peers {
		copies = append(copies, r.matchIndex[peer])
	}
	sort.Ints(copies)
	if index := copies[(len(copies)-1)/2]; r.termAt(index) == r.Term {
		r.commit(index)
	}
}

func (r *MyRaft) commit(index int) {
	for r.commitIndex < index {
		entry := r.Log[r.commitIndex]
		r.commitIndex++
		r.Apply(r.commitIndex, entry.Command)
		if id, waits := r.waiting[[2]int{r.commitIndex, entry.Term}]; waits {
			r.Reply(id)
		}
	}
}

func (r *MyRaft) OnCommand(request Request) {
	if r.role != "leader" {
		return
	}
	r.Log = append(r.Log, Entry{r.Term, request.Command})
	r.waiting[[2]int{len(r.Log), r.Term}] = request.ID
	r.Store(r.Stored)
	r.broadcast()
}

func (r *MyRaft) Report() State {
	state := State{Role: r.role, Term: r.Term, VotedFor: r.VotedFor, Committed: r.commitIndex}
	for _, entry := range r.Log {
		state.Log = append(state.Log, entry.Term)
	}
	return state
}

func smaller(one, other int) int {
	if one < other {
		return one
	}
	return other
}

func main() {
	Run(func(node *Node) Raft { return &MyRaft{Node: node} }, Options{"messages": "paper"})
}
