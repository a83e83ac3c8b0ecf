package lab

import (
	"encoding/json"
	"fmt"
	"os"
	"strings"
)

const profileFile = "profile.json"

// A profile is what the probe has learned of a lab. A field that it has not found is nil.
type profile struct {
	Election         [2]int64 // the shortest and the longest timeout, in milliseconds
	AwaitsReplies    bool     // a leader sends a follower nothing while a call to it is open
	OnlyElects       bool
	Snapshots        bool
	Clerks           string // "appends" or "versions"; empty without a key-value lab
	ServiceSnapshots bool
	Warnings         []string

	VotedFor, Commit *field
	CommitShift      int // from the field to the number of committed entries
	Log              *logLayout
}

type logLayout struct {
	Entries, Term               field
	Dummies                     [2]int // before the first entry: without and with a snapshot
	SnapshotIndex, SnapshotTerm *field
}

// Until the probe knows better, a part that is begun is tested.
func firstProfile() profile {
	p := profile{Election: [2]int64{300, 1000}, Snapshots: code.HasSnapshotCode}
	if code.MakeClerk != nil || serviceErrors() != "" {
		p.Clerks, p.ServiceSnapshots = "appends", code.MakeClerk != nil
	}
	if hasVersions() {
		p.Clerks = "versions"
	}
	return p
}

func loadProfile() (loaded profile) {
	text, err := os.ReadFile(profileFile)
	check(err)
	check(json.Unmarshal(text, &loaded))
	return loaded
}

func (p profile) save() {
	text, err := json.Marshal(p)
	check(err)
	check(os.WriteFile(profileFile, text, 0o644))
}

// describe returns paragraphs. `troubles` tell, by its name, why a stage of the probe has ended early.
func (p profile) describe(isFair bool, troubles map[string]string) string {
	lines := []string{fmt.Sprintf("A lab of MIT 6.5840, graded with election timeouts of %d to %d ms.",
		p.Election[0], p.Election[1])}
	if isFair {
		lines[0] += " With --fair, each lab is judged by GetState, applyCh and its clerks alone. " +
			"Without it, the grader also reads your fields, and names a bug closer to its cause."
	} else {
		lines[0] += " " + p.describeFields(troubles)
	}
	if trouble := troubles["timeouts"]; trouble != "" {
		lines = append(lines, "The timeouts may be inexact, since "+trouble+".")
	}
	switch {
	case p.OnlyElects:
		lines = append(lines, "Start replicates nothing yet (part B). To grade part A, add --topic A.")
	case !p.Snapshots:
		lines = append(lines, "The lab's Raft has taken no snapshot, so part D is left out.")
	}
	if code.MakeClerk != nil {
		lines = append(lines, "In the tests of the key-value lab, the last node runs all clerks.")
	}
	if code.MakeClerk != nil && !p.ServiceSnapshots {
		lines = append(lines, "The service has taken no snapshot, so the part kv-snapshots is left out.")
	}
	return strings.Join(append(lines, p.Warnings...), "\n")
}

func (p profile) describeFields(troubles map[string]string) string {
	read, unread := []string{"the term and the leader from GetState"}, ""
	add := func(what string, from *field, stage, behaviour string) {
		if from != nil {
			read = append(read, what+" from rf."+from.Name)
		} else if why := troubles[stage]; why != "" {
			unread += fmt.Sprintf("\nIt cannot read %s, since %s.", what, why)
		} else {
			unread += fmt.Sprintf("\nIt cannot read %s, since no field %s.", what, behaviour)
		}
	}
	add("votes", p.VotedFor, "conflict", "named a candidate itself, and not a deposed leader")
	add("commits", p.Commit, "conflict", "counted the committed entries")
	if p.Log == nil {
		add("the log", nil, "conflict", "had exactly the proposed commands, each with its term")
	} else if add("the log", &p.Log.Entries, "", ""); p.Log.SnapshotIndex != nil {
		add("the snapshot's index", p.Log.SnapshotIndex, "", "")
		add("its term", p.Log.SnapshotTerm, "", "")
	} else if p.Snapshots {
		add("the log in part D", nil, "snapshots", "had the index or the term at which the log begins")
	}
	if unread != "" {
		unread += " A bug there shows only if it does harm."
	}
	return "The grader reads " + strings.Join(read, ", ") + "." + unread
}
