package lab

import (
	"bytes"
	"context"
	"encoding/json"
	"os/exec"
	"strings"
	"time"
)

// A stage takes a new cluster through situations whose right state is known. It has a process of its
// own, so a bug that ends one stage leaves the others alone.
type stage struct {
	name, situation string
	isDue           func(profile) bool
	run             func(*probeCluster)
}

func always(profile) bool { return true }

var stages = []stage{
	{"timeouts", "held elections", always, (*probeCluster).measureTimeouts},
	{"conflict", "replaced a deposed leader's entries", always, (*probeCluster).overwrite},
	{"snapshots", "took snapshots", func(p profile) bool { return p.Snapshots }, (*probeCluster).compact},
	{"service", "ran the service", func(p profile) bool { return p.ServiceSnapshots },
		(*probeCluster).fillService},
}

// The lines that a stage writes.
type finding struct {
	Seen  *observation
	Cause string // of an abort
}

// probe saves the lab's profile, and describes it. For a fair grade it reads no field: a lab whose
// fields cannot be read would escape the rules about them.
func probe(isFair bool) string {
	firstProfile().save()
	var seen evidence
	troubles := map[string]string{}
	for _, each := range stages {
		if !each.isDue(loadProfile()) {
			continue
		}
		if trouble := each.observeInto(&seen); trouble != "" {
			troubles[each.name] = "the lab " + trouble + " when the grader " + each.situation
		}
	}
	p := loadProfile()
	if !isFair {
		seen.conclude(&p, p.Snapshots && troubles["snapshots"] == "")
	}
	p.save()
	return p.describe(isFair, troubles)
}

// observeInto returns what has ended the stage early, as a sentence without its subject.
func (s stage) observeInto(seen *evidence) (trouble string) {
	limit, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	text, err := exec.CommandContext(limit, program, "stage", s.name).Output()
	if limit.Err() != nil {
		trouble = "took more than a minute"
	} else if err != nil {
		trouble = "ended with " + err.Error()
	}
	for line := range bytes.Lines(text) {
		var found finding
		if json.Unmarshal(line, &found) == nil && found.Seen != nil {
			*seen = append(*seen, *found.Seen)
		} else if found.Cause != "" {
			trouble, _, _ = strings.Cut(found.Cause, "; ") // without the advice
		}
	}
	return trouble
}

func runStage(name string) {
	for _, each := range stages {
		if each.name == name {
			each.run(newProbeCluster(name == "service"))
		}
	}
	check(output.Flush())
}
