package lab

import (
	"encoding/json"
	"fmt"
	"os"
	"reflect"
	"strings"
)

const profileFile = "profile.json"

// A profile is what the probe has learned of a lab. A field that it is not sure of is nil.
type profile struct {
	Election      [2]int64 // the shortest and the longest timeout, in milliseconds
	AwaitsReplies bool     // a leader sends a follower nothing while a call to it is open
	OnlyElects    bool
	Snapshots     bool
	Warnings      []string

	Role, VotedFor, Commit *field
	Candidate              string // the role's value
	CommitShift            int    // from the field to the number of committed entries
	Log                    *logLayout
}

type logLayout struct {
	Entries, Term               field
	Dummies                     [2]int // before the first entry: without and with a snapshot
	SnapshotIndex, SnapshotTerm *field
}

func loadProfile() profile {
	loaded := profile{Election: [2]int64{300, 1000}, Snapshots: HasSnapshotCode}
	if text, err := os.ReadFile(profileFile); err == nil {
		check(json.Unmarshal(text, &loaded))
	}
	return loaded
}

func (p profile) save() {
	text, err := json.Marshal(p)
	check(err)
	check(os.WriteFile(profileFile, text, 0o644))
}

func (p profile) describe() string {
	read, unread := []string{"the term and the leader from GetState"}, []string{}
	add := func(what string, from *field) {
		if from == nil {
			unread = append(unread, what)
		} else {
			read = append(read, what+" from rf."+from.Name)
		}
	}
	add("candidates", p.Role)
	add("votes", p.VotedFor)
	add("commits", p.Commit)
	if p.Log == nil {
		add("the log", nil)
	} else if add("the log", &p.Log.Entries); p.Log.SnapshotIndex != nil {
		add("the snapshot's index", p.Log.SnapshotIndex)
		add("its term", p.Log.SnapshotTerm)
	}
	text := fmt.Sprintf("A lab of MIT 6.5840, graded with election timeouts of %d to %d ms. "+
		"The grader reads %s.",
		p.Election[0], p.Election[1], strings.Join(read, ", "))
	if len(unread) > 0 {
		text += " It judges these only by behaviour: " + strings.Join(unread, ", ") + "."
	}
	if p.OnlyElects {
		return text + "\nStart replicates nothing yet (part B), so the tests command and " +
			"stopped-leader fail. For the other tests of part A, add --topic challenge --keep-going."
	}
	if !p.Snapshots {
		text += " It has seen no snapshot (part D)."
	}
	return text
}

// The state of docs/grading-protocol.md.
type state struct {
	Role      string          `json:"role"`
	Term      int             `json:"term"`
	VotedFor  json.RawMessage `json:"votedFor,omitzero"`
	Committed *int            `json:"committed,omitzero"`
	Log       []int           `json:"log,omitzero"`
	*snapshotState
}

type snapshotState struct {
	SnapshotIndex int `json:"snapshotIndex"`
	SnapshotTerm  int `json:"snapshotTerm"`
}

func (p profile) stateOf(s *server, names []string) state {
	term, leads := s.getState()
	rf, now := reflect.ValueOf(s.raft), state{Role: "follower", Term: max(term, 0)}
	if leads {
		now.Role = "leader"
	} else if p.Role != nil && textOf(p.Role.in(rf)) == p.Candidate {
		now.Role = "candidate"
	}
	if p.VotedFor != nil {
		now.VotedFor = []byte("null")
		if vote := numberOf(p.VotedFor.in(rf)); term > 0 && vote >= 0 && vote < len(names) {
			now.VotedFor = []byte(`"` + names[vote] + `"`)
		}
	}
	if p.Log != nil {
		p.Log.read(rf, &now)
	}
	if p.Commit != nil {
		committed := max(numberOf(p.Commit.in(rf))+p.CommitShift, 0)
		if now.snapshotState != nil {
			committed = max(committed, now.SnapshotIndex)
		}
		now.Committed = &committed
	}
	return now
}

func (l *logLayout) read(rf reflect.Value, into *state) {
	first := l.Dummies[0]
	if l.SnapshotIndex != nil {
		into.snapshotState = &snapshotState{}
		if index := numberOf(l.SnapshotIndex.in(rf)); index > 0 {
			first = l.Dummies[1]
			into.SnapshotIndex, into.SnapshotTerm = index, max(numberOf(l.SnapshotTerm.in(rf)), 0)
		}
	}
	into.Log = []int{}
	for entries := l.Entries.in(rf); entries.IsValid() && first < entries.Len(); first++ {
		into.Log = append(into.Log, max(numberOf(l.Term.in(entries.Index(first))), 0))
	}
}
