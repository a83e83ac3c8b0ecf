package main

import (
	"go/build"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

var (
	makeFunction = regexp.MustCompile(`(?m)^func Make\([^)]*ClientEnd`)
	goLine       = regexp.MustCompile(`(?m)^go \d+\.\d+`)
	moduleLine   = regexp.MustCompile(`(?m)^module\s+"?([^\s"]+)`)
)

func isIgnored(name string) bool { return name[0] == '.' || name[0] == '_' }

// sourcesIn lists the files of a package, without its tests.
func sourcesIn(folder string) (files []string) {
	entries, _ := os.ReadDir(folder)
	for _, entry := range entries {
		name := entry.Name()
		isSource := strings.HasSuffix(name, ".go") && !strings.HasSuffix(name, "_test.go")
		if isBuilt, _ := build.Default.MatchFile(folder, name); isSource && isBuilt {
			files = append(files, filepath.Join(folder, name))
		}
	}
	return files
}

// findRaft returns the package with the function Make. Of several, the usual names win.
func findRaft(top string) string {
	var all, usual []string
	hasMake := func(file string) bool { return makeFunction.MatchString(read(file)) }
	check(filepath.WalkDir(top, func(folder string, entry fs.DirEntry, err error) error {
		if err != nil || !entry.IsDir() {
			return nil // an unreadable directory may belong to another lab
		}
		if folder != top && isIgnored(entry.Name()) {
			return fs.SkipDir
		}
		if slices.ContainsFunc(sourcesIn(folder), hasMake) {
			all = append(all, folder)
			if entry.Name() == "raft" || entry.Name() == "raft1" {
				usual = append(usual, folder)
			}
		}
		return nil
	}))
	switch {
	case len(usual) == 1:
		return usual[0]
	case len(all) == 0:
		fail("%s has no `func Make(peers []*labrpc.ClientEnd, …)`. Name the lab's directory.", top)
	case len(all) > 1:
		fail("There are several Rafts. Name one of these directories:\n%s", strings.Join(all, "\n"))
	}
	return all[0]
}

// A module is the part of a lab that its Raft imports.
type module struct {
	root, name, goMod string
	isCopied          map[string]bool
	usedOfTester      map[string]bool
	loops             int
	hasCall           bool
	hasSnapshotCode   bool
	usesOtherModules  bool
}

// Labs before 2021 have no go.mod.
func moduleAround(raft string) *module {
	lab := &module{root: filepath.Dir(raft), name: "lab", goMod: "go 1.21",
		isCopied: map[string]bool{}, usedOfTester: map[string]bool{}}
	for folder := raft; folder != filepath.Dir(folder); folder = filepath.Dir(folder) {
		text, _ := os.ReadFile(folder + "/go.mod")
		if name := moduleLine.FindSubmatch(text); name != nil {
			lab.root, lab.name, lab.goMod = folder, string(name[1]), string(text)
			break
		}
	}
	return lab
}

// writeGoMod keeps the version of the language, which decides what a loop's variable means. Modules
// that only other labs need are not downloaded.
func (m *module) writeGoMod() {
	if m.usesOtherModules && exists(m.root+"/go.sum") {
		write("module/go.mod", m.goMod)
		write("module/go.sum", read(m.root+"/go.sum"))
		return
	}
	write("module/go.mod", "module "+m.name+"\n"+goLine.FindString(m.goMod+"\ngo 1.16")+"\n")
}

func (m *module) adapter() string { return m.name + "/raftlab" }

func (m *module) relative(file string) string {
	name, err := filepath.Rel(m.root, file)
	if err != nil || !filepath.IsLocal(name) {
		fail("The lab imports %s, which is outside of %s. Move it there.", file, m.root)
	}
	return name
}

func (m *module) importOf(folder string) string { return path.Join(m.name, m.relative(folder)) }

// follow copies the package if it is the lab's own, and returns its import path in the copy.
func (m *module) follow(imported, from string) string {
	folder := filepath.Join(m.root, strings.TrimPrefix(imported, m.name+"/"))
	switch {
	case strings.HasPrefix(imported, "."):
		folder = filepath.Join(from, imported)
	case strings.HasPrefix(imported, m.name+"/"), imported == "labrpc", imported == "labgob":
	default:
		m.usesOtherModules = m.usesOtherModules || strings.Contains(imported, ".")
		return imported
	}
	if filepath.Base(folder) != testerFolder {
		m.copyPackage(folder, nil)
	}
	return m.importOf(folder)
}

// With the names that others use of the package, it leaves out the tester.
func (m *module) copyPackage(folder string, used map[string]bool) {
	if m.isCopied[folder] {
		return
	}
	m.isCopied[folder] = true
	var sources []*source
	for _, name := range sourcesIn(folder) {
		text := read(name)
		file, err := parser.ParseFile(token.NewFileSet(), m.relative(name), text, 0)
		check(err)
		sources = append(sources, &source{name: name, text: text, file: file})
	}
	if used != nil {
		dropTester(sources, used)
	}
	for _, each := range sources {
		write(filepath.Join("module", m.relative(each.name)), m.rewrite(each))
	}
}
