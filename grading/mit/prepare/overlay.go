package main

import (
	"encoding/json"
	"path/filepath"
	"strings"
)

// synctest gives a virtual clock, but Go's runtime still draws and preempts. These edits, of
// copies, make a run depend on its seed alone. If a release of Go lacks a text, fewer runs repeat,
// or a panic has Go's own message. Larger first stacks save each RPC from growing its own.
var runtimeEdits = map[string][2]string{
	"alg.go":      {"bootstrapRand()", "raftlabDraw()"},
	"panic.go":    {"\tpreprintpanics(&p)", "\traftlabPanic(e); preprintpanics(&p)"},
	"proc.go":     {"const haveSysmon =", "const haveSysmon = false &&"},
	"select.go":   {"cheaprandn(", "randn("},
	"stack.go":    {"startingStackSize uint32 = fixedStack", "startingStackSize uint32 = 16 << 10"},
	"runtime1.go": {"debug.adaptivestackstart = 1", "debug.adaptivestackstart = 0"},
	"time.go":     {"cheaprand()", "uint32(rand())"},
	"rand.go": {"\nfunc rand() uint64 {",
		"\nfunc rand() uint64 { if getg().bubble != nil { return raftlabDraw() };"},
}

const runtimeAdditions = `package runtime

var RaftlabSeed uint64
var RaftlabOnPanic func(any)

func RaftlabGoroutine() uint64 { return getg().goid }

// The nanoseconds in which no timer is due.
func RaftlabIdleTime() int64 {
	if next := NEXT_TIMER; next != 0 {
		return max(next-getg().bubble.now, 0)
	}
	return 1 << 62
}

func raftlabPanic(value any) {
	if RaftlabOnPanic != nil {
		RaftlabOnPanic(value)
	}
}

// SplitMix64.
//
//go:nosplit
func raftlabDraw() uint64 {
	RaftlabSeed += 0x9e3779b97f4a7c15
	bits := (RaftlabSeed ^ RaftlabSeed>>30) * 0xbf58476d1ce4e5b9
	bits = (bits ^ bits>>27) * 0x94d049bb133111eb
	return bits ^ bits>>31
}
`

func writeOverlay(goRoot string) {
	folder := filepath.Join(goRoot, "src", "runtime")
	copies := map[string]string{}
	put := func(name, text string) {
		write("runtime/"+name, text)
		copies[filepath.Join(folder, name)] = absolute("runtime/" + name)
	}
	nextTimer := "getg().bubble.now"
	if strings.Contains(read(filepath.Join(folder, "synctest.go")), "bubble.timers.wakeTime()") {
		nextTimer = "getg().bubble.timers.wakeTime()"
	}
	put("raftlab.go", strings.Replace(runtimeAdditions, "NEXT_TIMER", nextTimer, 1))
	for name, edit := range runtimeEdits {
		if file := filepath.Join(folder, name); exists(file) {
			put(name, strings.ReplaceAll(read(file), edit[0], edit[1]))
		}
	}
	text, err := json.Marshal(map[string]any{"Replace": copies})
	check(err)
	write("overlay.json", string(text))
}
