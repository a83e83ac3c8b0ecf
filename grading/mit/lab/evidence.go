package lab

import (
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

const commandPrefix = "probe="

type entry struct {
	term    int
	command string // empty unless the probe has proposed it
}

// The truth is what a correct server has at some moment of the probe.
type truth struct {
	me, term            int
	role                string // empty: any
	log                 []entry
	committed, snapshot int
}

// An observation has a server's fields at such a moment, by their names.
type observation struct {
	truth
	texts map[string]string
	logs  map[string][]entry
}

// Evidence decides which fields the grader reads. A field needs a fitting name, and the true value
// in every observation.
type evidence struct {
	fields       []field
	termFields   map[string]field // of each slice's entries
	observations []observation
	hasConflict  bool // a log has become shorter
}

func (e *evidence) add(rf reflect.Value, known truth) {
	seen := observation{known, map[string]string{}, map[string][]entry{}}
	field{}.walk(rf, func(each field, value reflect.Value) {
		if !slices.ContainsFunc(e.fields, func(f field) bool { return f.Name == each.Name }) {
			e.fields = append(e.fields, each)
		}
		if value.Kind() != reflect.Slice {
			seen.texts[each.Name] = textOf(value)
		} else if value.Len() > 0 {
			seen.logs[each.Name] = e.entriesIn(each, value)
		}
	})
	e.observations = append(e.observations, seen)
}

func (e *evidence) entriesIn(slice field, value reflect.Value) []entry {
	term := termFieldOf(value.Index(value.Len() - 1))
	if term == nil {
		return nil
	}
	if e.termFields == nil {
		e.termFields = map[string]field{}
	}
	e.termFields[slice.Name] = *term
	entries := make([]entry, value.Len())
	for i := range entries {
		entries[i].term = numberOf(term.in(value.Index(i)))
		field{}.walk(value.Index(i), func(_ field, part reflect.Value) {
			if strings.HasPrefix(textOf(part), commandPrefix) {
				entries[i].command = part.String()
			}
		})
	}
	return entries
}

func (o observation) number(f field) int {
	if number, err := strconv.Atoi(o.texts[f.Name]); err == nil {
		return number
	}
	return -1
}

// find returns the only field that fits all observations and has such a name, or nil.
func (e *evidence) find(name string, fits func(field, observation) bool) *field {
	var found []field
	pattern := regexp.MustCompile("(?i)" + name)
	for _, each := range e.fields {
		misfits := func(o observation) bool { return !fits(each, o) }
		if pattern.MatchString(each.Name) && !slices.ContainsFunc(e.observations, misfits) {
			found = append(found, each)
		}
	}
	if len(found) != 1 {
		return nil
	}
	return &found[0]
}

func (e *evidence) conclude(p *profile) {
	first := e.observations[0]
	stands := func(o observation) bool { return o.role == "candidate" }
	if at := slices.IndexFunc(e.observations, stands); at >= 0 {
		candidate := e.observations[at]
		p.Role = e.find(`(state|role|status|type|identity)$`, func(f field, o observation) bool {
			return o.role == "" || (o.texts[f.Name] == candidate.texts[f.Name]) == (o.role == "candidate")
		})
		if p.Role != nil {
			p.Candidate = candidate.texts[p.Role.Name]
		}
		p.VotedFor = e.find(`voted?_?(for|to)?$`, func(f field, o observation) bool {
			// A deposed leader has not voted in the new term.
			isOwn := o.number(f) == o.me
			return (o.role != "candidate" || isOwn) && (o.role != "deposed" || !isOwn)
		})
	}
	if !e.hasConflict {
		return
	}
	p.Commit = e.find(`commit[^.]*$`, func(f field, o observation) bool {
		return o.number(f)-first.number(f) == o.committed
	})
	if p.Commit != nil {
		p.CommitShift = -first.number(*p.Commit)
	}
	p.Log = e.findLog(p.Snapshots)
}

func (e *evidence) findLog(hasSnapshots bool) *logLayout {
	for _, dummies := range [][2]int{{1, 1}, {1, 0}, {0, 0}} {
		log := e.find("", func(f field, o observation) bool {
			entries, first := o.logs[f.Name], dummies[min(o.snapshot, 1)]
			return len(entries) >= first && o.snapshot <= len(o.log) &&
				slices.Equal(entries[first:], o.log[o.snapshot:])
		})
		if log == nil {
			continue
		}
		layout := &logLayout{Entries: *log, Term: e.termFields[log.Name], Dummies: dummies}
		if !hasSnapshots || e.findSnapshot(layout) {
			return layout
		}
	}
	return nil
}

// A lab may keep a value in a field and in the log's dummy entry, and restore only the latter.
func (e *evidence) findSnapshot(layout *logLayout) bool {
	if e.observations[len(e.observations)-1].snapshot == 0 {
		return false
	}
	dummy := "^" + regexp.QuoteMeta(layout.Entries.Name+"[0]")
	for _, name := range []string{dummy, "snap|includ|base|offset|first|start"} {
		if layout.SnapshotIndex == nil {
			layout.SnapshotIndex = e.find(name, func(f field, o observation) bool {
				return max(o.number(f), 0) == o.snapshot
			})
		}
		if layout.SnapshotTerm == nil {
			layout.SnapshotTerm = e.find(name, func(f field, o observation) bool {
				return o.snapshot == 0 || o.number(f) == o.log[o.snapshot-1].term
			})
		}
	}
	return layout.SnapshotIndex != nil && layout.SnapshotTerm != nil
}
