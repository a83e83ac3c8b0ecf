package lab

import (
	"fmt"
	"os"
	"path"
	"reflect"
	"regexp"
	"runtime"
	"runtime/metrics"
	"strings"
	"testing/synctest"
)

// Limits for one instant. A loop that counts, as over a log, may turn far more often than another.
const (
	maxTurns         = 200_000
	maxCountingTurns = 100_000_000
	maxGoroutines    = 20_000
)

var (
	turns      []int // of each loop, since the lab was last idle
	modulePath = path.Dir(reflect.TypeFor[claim]().PkgPath()) + "/"
	frameLine  = regexp.MustCompile(`(?m)^\t(.*\.go:\d+)`)
)

// abort ends the server. The grader puts the server's name before the sentence.
func abort(format string, values ...any) {
	write(object{"type": "abort", "cause": fmt.Sprintf(format, values...)})
	check(output.Flush())
	os.Exit(1)
}

// OnPanic runs for a panic that nobody recovers.
func OnPanic(value any) { abort("panicked at %s: %v", here(), value) }

// Turn runs in each turn of the lab's loops, except those with range.
func Turn(loop int, counts bool) {
	for loop >= len(turns) {
		turns = append(turns, 0)
	}
	turns[loop]++
	if turns[loop]%1000 != 0 {
		return
	}
	if turns[loop] >= maxCountingTurns || !counts && turns[loop] >= maxTurns ||
		runtime.NumGoroutine() > maxGoroutines {
		abort("is in a busy loop at %s; end it, or wait with time.Sleep, a channel or a sync.Cond",
			here())
	}
	if !counts {
		runtime.Gosched() // it may spin for another goroutine
	}
}

// settle returns when all of the lab's goroutines wait.
func settle() {
	synctest.Wait()
	clear(turns)
}

var heap = []metrics.Sample{{Name: "/gc/heap/live:bytes"},
	{Name: "/memory/classes/heap/objects:bytes"}}

// Only an idle lab is collected, since a collection reorders the goroutines that run.
func collectGarbage() {
	metrics.Read(heap)
	if heap[1].Value.Uint64() > 2*heap[0].Value.Uint64()+4<<20 {
		runtime.GC()
	}
}

// placeAmong names the first two of these "file:line" that the student has written.
func placeAmong(lines []string) string {
	var own []string
	for _, line := range lines {
		folder := path.Base(path.Dir(line))
		isGiven := folder == "raftlab" || folder == "labrpc" || folder == "labgob"
		if strings.HasPrefix(line, modulePath) && !isGiven {
			own = append(own, path.Base(line))
		}
	}
	switch {
	case len(own) == 0:
		return "an unknown line"
	case len(own) == 1 || own[0] == own[1]:
		return own[0]
	}
	return fmt.Sprintf("%s (from %s)", own[0], own[1])
}

func placeOf(callers []uintptr) string {
	var lines []string
	for frames, more := runtime.CallersFrames(callers), true; more; {
		var frame runtime.Frame
		frame, more = frames.Next()
		lines = append(lines, fmt.Sprintf("%s:%d", frame.File, frame.Line))
	}
	return placeAmong(lines)
}

func here() string {
	callers := make([]uintptr, 64)
	return placeOf(callers[:runtime.Callers(0, callers)])
}

// stackOf is empty for a goroutine that has ended.
func stackOf(goroutine uint64) string {
	all := make([]byte, 32<<20)
	for stack := range strings.SplitSeq(string(all[:runtime.Stack(all, true)]), "\n\n") {
		if strings.HasPrefix(stack, fmt.Sprintf("goroutine %d ", goroutine)) {
			return stack
		}
	}
	return ""
}

func placeIn(stack string) string {
	var lines []string
	for _, match := range frameLine.FindAllStringSubmatch(stack, -1) {
		lines = append(lines, match[1])
	}
	return placeAmong(lines)
}

// abortStuck explains why the goroutine does not return from this function of the lab.
func abortStuck(function string, goroutine uint64) {
	lock := awaitedLocks[goroutine]
	if lock == nil {
		abort("is deadlocked: %s waits at %s, and does not return", function, placeIn(stackOf(goroutine)))
	}
	holder := lock.holders[0]
	locked, stack := placeOf(holder.callers[:]), stackOf(holder.goroutine)
	switch {
	case stack == "":
		abort("is deadlocked: it locks at %s, and returns without unlocking", locked)
	case strings.Contains(stack, "(*ClientEnd).Call("):
		abort("holds the lock of %s during the RPC at %s; unlock first, since a reply may never come",
			locked, placeIn(stack))
	case awaitedLocks[holder.goroutine] == lock:
		abort("is deadlocked: it locks at %s, and again at %s", locked, placeIn(stack))
	}
	abort("is deadlocked: it holds the lock of %s while it waits at %s; unlock first",
		locked, placeIn(stack))
}
