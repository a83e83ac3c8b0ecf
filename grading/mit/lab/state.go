package lab

import (
	"encoding/json"
	"reflect"
)

// The state of docs/grading-protocol.md.
type state struct {
	Role          string          `json:"role"`
	Term          int             `json:"term"`
	VotedFor      json.RawMessage `json:"votedFor,omitzero"`
	Committed     *int            `json:"committed,omitzero"`
	Log           []int           `json:"log,omitzero"`
	SnapshotIndex *int            `json:"snapshotIndex,omitzero"`
	SnapshotTerm  *int            `json:"snapshotTerm,omitzero"`
}

// A campaign tells a candidate by its deeds: it has raised its term unasked, and called the others.
type campaign struct {
	term   int
	method string // by which it asks for votes; empty: it is no candidate
	called string // in this step
}

// roleAfter takes the packet that the step has received, if any.
func (c *campaign) roleAfter(received packet, term int, leads bool) string {
	isAsked := received.method != "" && !received.isReply
	if term != c.term && !isAsked {
		c.method = c.called
	} else if term != c.term || isAsked && received.method != c.method {
		c.method = ""
	}
	if c.term, c.called = term, ""; leads {
		c.method = ""
		return "leader"
	}
	if c.method != "" {
		return "candidate"
	}
	return "follower"
}

func (h *host) state(received packet) state {
	term, leads := h.getState()
	now := state{Role: h.campaign.roleAfter(received, term, leads), Term: max(term, 0)}
	if h.runsService() {
		return now
	}
	p, rf, saved := h.profile, reflect.ValueOf(h.raft), h.saved
	if p.VotedFor != nil {
		now.VotedFor = []byte("null")
		if vote := numberOf(p.VotedFor.in(rf)); term > 0 && vote >= 0 && vote < len(h.names) {
			now.VotedFor = []byte(`"` + h.names[vote] + `"`)
		}
	}
	if p.Log != nil && (h.snapshotInterval == 0 || p.Log.SnapshotIndex != nil) {
		p.Log.read(rf, &now)
	} else if h.snapshotInterval > 0 {
		now.SnapshotIndex = &saved
	}
	if p.Commit != nil {
		committed := max(numberOf(p.Commit.in(rf))+p.CommitShift, 0)
		if now.SnapshotIndex != nil {
			committed = max(committed, *now.SnapshotIndex)
		}
		now.Committed = &committed
	}
	return now
}

func (l *logLayout) read(rf reflect.Value, into *state) {
	first := l.Dummies[0]
	if l.SnapshotIndex != nil {
		index, term := max(numberOf(l.SnapshotIndex.in(rf)), 0), 0
		if index > 0 {
			first, term = l.Dummies[1], max(numberOf(l.SnapshotTerm.in(rf)), 0)
		}
		into.SnapshotIndex, into.SnapshotTerm = &index, &term
	}
	into.Log = []int{}
	entries := elementsOf(l.Entries.in(rf))
	for _, each := range entries[min(first, len(entries)):] {
		into.Log = append(into.Log, max(numberOf(l.Term.in(each)), 0))
	}
}
