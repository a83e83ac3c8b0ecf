// Package lab runs the Raft lab and the key-value lab of MIT 6.5840 under the grader
// (docs/reference/mit.md).
//
// All goroutines live in one synctest bubble, on one thread that is never preempted. So the adapter
// needs no locks.
package lab

import (
	cryptorand "crypto/rand"
	"fmt"
	"math/rand"
	"os"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"testing"
	"testing/synctest"
)

// Code is what a lab offers.
type Code struct {
	Make                     any
	HasSnapshotCode          bool // the method Snapshot has a statement
	StartKVServer, MakeClerk any  // nil without a key-value lab
	Persister                any  // one of the teacher's skeleton, or nil
}

var (
	grader          = os.Stdout
	code            Code
	program         string // this one's file
	goroutineID     = func() uint64 { return 0 }
	idleNanoseconds func() int64 // until the lab's next timer; 0 if that is unknown

	// Call takes the place of ClientEnd.Call.
	Call func(end any, method string, args, reply any) bool
	// OnSave runs after each write to a Persister.
	OnSave = func() {}
)

// It runs before the lab's own init, which may print, or create a log file.
func init() {
	os.Stdout = os.Stderr
	var err error
	program, err = filepath.Abs(os.Args[0])
	check(err)
	check(os.Chdir(filepath.Dir(program)))
}

// Main speaks the grader's protocol, or with the argument "probe" finds the lab's profile. It takes
// what the overlay has added to Go's runtime.
func Main(labsCode Code, seed *uint64, goroutine func() uint64, idle func() int64) {
	code, goroutineID, idleNanoseconds = labsCode, goroutine, idle
	arguments := append(os.Args[1:], "", "")
	mode, detail := arguments[0], arguments[1]
	if mode == "probe" {
		fmt.Fprintln(grader, probe(detail == "fair"))
		return
	}
	cryptorand.Reader = rand.New(NewSource(0))
	runtime.GOMAXPROCS(1)
	debug.SetGCPercent(-1) // see collectGarbage
	debug.SetMemoryLimit(1 << 30)
	debug.SetMaxStack(64 << 20)
	run := func(*testing.T) {
		if mode == "stage" {
			runStage(detail)
		} else {
			serve(seed, detail)
		}
		os.Exit(0)
	}
	test := testing.InternalTest{Name: "Lab", F: func(t *testing.T) { synctest.Test(t, run) }}
	testing.Main(nil, []testing.InternalTest{test}, nil, nil)
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}

// NewSource takes the place of rand.NewSource. A lab may seed that by the real clock, or share one
// among its servers, which here have a process each.
func NewSource(int64) rand.Source { return sharedSource{} }

type sharedSource struct{}

func (sharedSource) Int63() int64   { return rand.Int63() }
func (sharedSource) Uint64() uint64 { return rand.Uint64() }
func (sharedSource) Seed(int64)     {}
