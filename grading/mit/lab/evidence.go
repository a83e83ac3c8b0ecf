package lab

import (
	"maps"
	"reflect"
	"regexp"
	"slices"
	"strings"
)

const commandPrefix = "probe="

type entry struct {
	Term    int
	Command string
}

// The truth is what a correct server has at some moment of the probe.
type truth struct {
	Me                  int
	Role                string // "candidate", "deposed", or empty for any other
	Log                 []entry
	Committed, Snapshot int
}

// An observation has a server's fields at such a moment.
type observation struct {
	truth
	reading
	Lists map[string][]reading // by their names
	Steps map[string][]int     // of the Raft's fields and of its entries', by their names
}

type reading struct {
	Numbers map[string]int // by their names
	Command string         // of the probe, if it has one
}

// The names of an entry's fields begin with this.
const ofEntry = "entry."

func observe(rf reflect.Value, known truth) observation {
	seen := observation{truth: known, Lists: map[string][]reading{}, Steps: map[string][]int{}}
	seen.reading = seen.read(field{}, rf)
	return seen
}

func (o *observation) read(top field, value reflect.Value) reading {
	found := reading{Numbers: map[string]int{}}
	top.walk(value, func(each field, part reflect.Value) {
		o.Steps[each.Name] = each.Steps
		switch {
		case isNumber(part):
			found.Numbers[each.Name] = numberOf(part)
		case part.Kind() == reflect.String && strings.HasPrefix(part.String(), commandPrefix):
			found.Command = part.String()
		case top.Name == "":
			for _, element := range elementsOf(part) {
				o.Lists[each.Name] = append(o.Lists[each.Name], o.read(field{Name: ofEntry + each.Name}, element))
			}
		}
	})
	return found
}

func (c reading) number(name string) int {
	if number, exists := c.Numbers[name]; exists {
		return number
	}
	return -1
}

// Evidence decides which fields the grader reads: those with the true value in every observation.
type evidence []observation

// find returns such a field, or nil. Of several, it prefers one whose name fits an earlier pattern.
func (e evidence) find(fits func(name string, o observation) bool, patterns ...string) *field {
	steps := map[string][]int{}
	for _, each := range e {
		maps.Copy(steps, each.Steps)
	}
	names := slices.DeleteFunc(slices.Sorted(maps.Keys(steps)), func(name string) bool {
		return slices.ContainsFunc(e, func(o observation) bool { return !fits(name, o) })
	})
	for _, pattern := range append(patterns, "") {
		if at := slices.IndexFunc(names, regexp.MustCompile("(?i)"+pattern).MatchString); at >= 0 {
			return &field{names[at], steps[names[at]]}
		}
	}
	return nil
}

func (e evidence) with(holds func(observation) bool) evidence {
	return slices.DeleteFunc(slices.Clone(e), func(o observation) bool { return !holds(o) })
}

func (e evidence) hasRole(role string) bool {
	return slices.ContainsFunc(e, func(o observation) bool { return o.Role == role })
}

// conclude needs a leader that was deposed: before that, too many fields behave alike.
func (e evidence) conclude(p *profile, hasSnapshots bool) {
	if !e.hasRole("deposed") {
		return
	}
	if e.hasRole("candidate") {
		p.VotedFor = e.find(func(name string, o observation) bool {
			return o.Role == "" || (o.number(name) == o.Me) == (o.Role == "candidate")
		}, "vote")
	}
	plain := e.with(func(o observation) bool { return o.Snapshot == 0 })
	p.Commit = plain.find(func(name string, o observation) bool {
		return o.number(name)-e[0].number(name) == o.Committed
	}, `commit[^.]*$`)
	if p.Commit != nil {
		p.CommitShift = -e[0].number(p.Commit.Name)
	}
	if hasSnapshots {
		p.Log = e.findLog(e.findSnapshot)
	}
	if p.Log == nil {
		p.Log = plain.findLog(func(*logLayout) bool { return true })
	}
}

// findLog returns the first layout that `completes` accepts, or nil.
func (e evidence) findLog(completes func(*logLayout) bool) *logLayout {
	for _, dummies := range [][2]int{{1, 1}, {1, 0}, {0, 0}} {
		agrees := func(list string, o observation, same func(reading, entry) bool) bool {
			entries, first := o.Lists[list], dummies[min(o.Snapshot, 1)]
			return len(entries) >= first && o.Snapshot <= len(o.Log) &&
				slices.EqualFunc(entries[first:], o.Log[o.Snapshot:], same)
		}
		log := e.find(func(list string, o observation) bool {
			return agrees(list, o, func(c reading, known entry) bool { return c.Command == known.Command })
		}, "log")
		if log == nil {
			continue
		}
		term := e.find(func(name string, o observation) bool {
			return agrees(log.Name, o, func(c reading, known entry) bool { return c.number(name) == known.Term })
		}, `\.term$`)
		if term == nil {
			continue
		}
		if layout := (&logLayout{Entries: *log, Term: *term, Dummies: dummies}); completes(layout) {
			return layout
		}
	}
	return nil
}

// A lab may keep a value in a field and in the log's dummy entry, and restore only the latter.
func (e evidence) findSnapshot(layout *logLayout) bool {
	patterns := []string{"^" + regexp.QuoteMeta(layout.Entries.Name+"[0]"), "includ", "snap"}
	layout.SnapshotIndex = e.find(func(name string, o observation) bool {
		return max(o.number(name), 0) == o.Snapshot
	}, patterns...)
	layout.SnapshotTerm = e.find(func(name string, o observation) bool {
		return o.Snapshot == 0 || o.number(name) == o.Log[o.Snapshot-1].Term
	}, patterns...)
	return layout.SnapshotIndex != nil && layout.SnapshotTerm != nil
}
