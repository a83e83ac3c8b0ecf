// Prepare copies a lab into ./module, adds the adapter, and writes ./overlay.json for `go build`.
//
// Usage: prepare LAB ADAPTER GOROOT
package main

import (
	"fmt"
	"os"
	"path/filepath"
)

// The lab's go.mod may name an old version of the language.
const newLanguage = "//go:build go1.25\n\n"

// With these defaults, timers work in synctest, and rand.Seed does nothing.
const mainSource = newLanguage + `//go:debug default=go1.25
package main

import (
	"runtime"

	lab %q
	raft %q
)

func main() {
	runtime.RaftlabOnPanic = lab.OnPanic
	lab.HasSnapshotCode = %t
	lab.Main(raft.Make, &runtime.RaftlabSeed, runtime.RaftlabGoroutine)
}
`

func main() {
	raft := findRaft(os.Args[1])
	lab := moduleAround(raft)
	lab.copyPackage(raft, map[string]bool{"Make": true, "init": true})
	lab.copyPackage(filepath.Join(lab.root, testerFolder), lab.usedOfTester)
	if !lab.hasCall {
		fail("%s uses no package labrpc with ClientEnd.Call. Give the whole lab, with its src.", raft)
	}
	for _, file := range sourcesIn(os.Args[2]) {
		write("module/raftlab/"+filepath.Base(file), newLanguage+read(file))
	}
	write("module/raftlab/main/main.go",
		fmt.Sprintf(mainSource, lab.adapter(), lab.importOf(raft), lab.hasSnapshotCode))
	lab.writeGoMod()
	writeOverlay(os.Args[3])
}

func fail(format string, values ...any) {
	fmt.Fprintf(os.Stderr, format+"\n", values...)
	os.Exit(1)
}

func check(err error) {
	if err != nil {
		fail("%v", err)
	}
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}

func read(path string) string {
	bytes, err := os.ReadFile(path)
	check(err)
	return string(bytes)
}

func write(path, text string) {
	check(os.MkdirAll(filepath.Dir(path), 0o755))
	check(os.WriteFile(path, []byte(text), 0o644))
}
