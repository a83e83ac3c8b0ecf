// Package lab runs a Raft with the interface of MIT 6.5840 under the grader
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
	"reflect"
	"runtime"
	"runtime/debug"
	"strings"
	"testing"
	"testing/synctest"
)

var (
	grader      = os.Stdout
	makeRaft    reflect.Value
	goroutineID = func() uint64 { return 0 }

	// HasSnapshotCode is whether the method Snapshot has any statement.
	HasSnapshotCode bool
	// Call takes the place of ClientEnd.Call.
	Call func(end any, method string, args, reply any) bool
	// OnSave runs after each write to a Persister.
	OnSave = func() {}
)

// It runs before the lab's own init, which may print, or create a log file.
func init() {
	os.Stdout = os.Stderr
	check(os.Chdir(filepath.Dir(os.Args[0])))
}

// Main speaks the grader's protocol. With the argument "probe" it finds the lab's profile, and with
// "describe" it prints that. It takes the lab's Make, and the state of Go's random numbers.
func Main(labsMake any, seed *uint64, goroutine func() uint64) {
	makeRaft, goroutineID = reflect.ValueOf(labsMake), goroutine
	cryptorand.Reader = rand.New(NewSource(0))
	runtime.GOMAXPROCS(1)
	debug.SetGCPercent(-1) // see collectGarbage
	debug.SetMemoryLimit(1 << 30)
	debug.SetMaxStack(64 << 20)
	run := func(*testing.T) {
		switch os.Args[len(os.Args)-1] {
		case "probe":
			probe()
		case "describe":
			found := loadProfile()
			fmt.Fprintf(grader, "%s\n%s\n", found.describe(), strings.Join(found.Warnings, "\n"))
		default:
			serve(seed)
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
