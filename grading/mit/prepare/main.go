// Prepare writes ./overlay.json for `go build`. Then it copies a lab into ./module, and adds the
// adapter.
//
// Usage: prepare GOROOT [ADAPTER LAB SKELETON raft|service]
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

	lab "lab/raftlab"
	raft %q
%s)

func main() {
	runtime.RaftlabOnPanic = lab.OnPanic
	code := lab.Code{Make: raft.Make, HasSnapshotCode: %t%s}
	lab.Main(code, &runtime.RaftlabSeed, runtime.RaftlabGoroutine, runtime.RaftlabIdleTime)
}
`

func main() {
	goRoot := os.Args[1]
	writeOverlay(goRoot)
	if len(os.Args) == 2 {
		return
	}
	adapter, top, skeleton, wanted := os.Args[2], os.Args[3], os.Args[4], os.Args[5]
	if skeleton != "" {
		top = layOver(skeleton, top)
	}
	raft := findRaft(top)
	lab := moduleAround(raft, goRoot)
	lab.use(raft, "Make")
	var imports, fields string
	if service := findService(raft); service != "" && wanted == "service" {
		lab.use(service, "StartKVServer", "MakeClerk")
		imports += fmt.Sprintf("kv %q\n", lab.importOf(service))
		fields += ", StartKVServer: kv.StartKVServer, MakeClerk: kv.MakeClerk"
	}
	if skeleton != "" {
		given := findPersister(raft)
		lab.use(given, "Persister")
		imports += fmt.Sprintf("given %q\n", lab.importOf(given))
		fields += ", Persister: &given.Persister{}"
	}
	lab.write()
	if !lab.hasCall {
		fail("The lab uses no package labrpc with ClientEnd.Call. Give the whole lab, with its src, " +
			"or name the course's code with --skeleton.")
	}
	for _, file := range sourcesIn(adapter) {
		write("module/raftlab/"+filepath.Base(file), newLanguage+read(file))
	}
	write("module/raftlab/main/main.go", fmt.Sprintf(mainSource, lab.importOf(raft), imports,
		lab.hasSnapshotCode, fields))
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

func absolute(path string) string {
	whole, err := filepath.Abs(path)
	check(err)
	return whole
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
