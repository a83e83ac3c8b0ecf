package main

import (
	"go/build"
	"go/parser"
	"go/token"
	"go/version"
	"maps"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// The copy is one module, whatever the lab's go.mod files are.
const (
	moduleName    = "lab"
	adapterImport = moduleName + "/raftlab"
)

var (
	goLine   = regexp.MustCompile(`(?m)^go (\d+\.\d+)`)
	ownLines = regexp.MustCompile(`(?m)^\x{feff}?(module|go|toolchain)\s.*`)
)

// A module is the part of a lab that its Raft and its service import.
type module struct {
	root, goMod, goRoot string
	packages            map[string]*labPackage // by folder
	loops               int
	hasCall             bool
	hasSnapshotCode     bool
	usesOtherModules    bool
}

type labPackage struct {
	sources []*source
	used    map[string]bool // the names in it that the copy needs
}

// Labs before 2021 have no go.mod, and in some courses each package has one.
func moduleAround(raft, goRoot string) *module {
	lab := &module{root: filepath.Dir(raft), goMod: "go 1.21", goRoot: goRoot,
		packages: map[string]*labPackage{}}
	for folder := raft; folder != filepath.Dir(folder); folder = filepath.Dir(folder) {
		if text, err := os.ReadFile(folder + "/go.mod"); err == nil {
			if lab.goMod = string(text); folder != raft || exists(raft+"/labrpc") {
				lab.root = folder
			}
			break
		}
	}
	return lab
}

// goModText keeps the version of the language, which decides what a loop's variable means, unless
// this Go is older.
func (m *module) goModText() string {
	language := "go" + goLine.FindStringSubmatch(m.goMod + "\ngo 1.16")[1]
	known := build.Default.ReleaseTags
	language = slices.MinFunc([]string{language, known[len(known)-1]}, version.Compare)
	return "module " + moduleName + "\ngo " + strings.TrimPrefix(language, "go") + "\n"
}

// write makes the copy. Modules that only other labs need are not downloaded.
func (m *module) write() {
	for _, folder := range slices.Sorted(maps.Keys(m.packages)) {
		for _, each := range m.packages[folder].sources {
			write(filepath.Join("module", m.relative(each.name)), m.rewrite(each))
		}
	}
	goMod := m.goModText()
	if m.usesOtherModules && exists(m.root+"/go.sum") {
		goMod += ownLines.ReplaceAllString(m.goMod, "")
		write("module/go.sum", read(m.root+"/go.sum"))
	}
	write("module/go.mod", goMod)
}

func (m *module) relative(file string) string {
	name, err := filepath.Rel(m.root, file)
	if err != nil || !filepath.IsLocal(name) {
		fail("The lab imports %s, which is outside of %s. Move it there.", file, m.root)
	}
	return name
}

func (m *module) importOf(folder string) string { return path.Join(moduleName, m.relative(folder)) }

// folderOf returns the lab's own package whose path is the longest end of the import, or nothing.
func (m *module) folderOf(imported string, from *source) string {
	if strings.HasPrefix(imported, ".") {
		return filepath.Join(filepath.Dir(from.name), imported)
	}
	if len(sourcesIn(filepath.Join(m.goRoot, "src", imported))) > 0 {
		return ""
	}
	for rest := imported; rest != ""; _, rest, _ = strings.Cut(rest, "/") {
		if folder := filepath.Join(m.root, rest); len(sourcesIn(folder)) > 0 {
			return folder
		}
	}
	m.usesOtherModules = true
	return ""
}

// use adds these names of a package to the copy, with all that they need.
func (m *module) use(folder string, names ...string) {
	own, isKnown := m.packages[folder]
	if !isKnown {
		own = &labPackage{m.parse(folder), map[string]bool{}}
		m.packages[folder] = own
	}
	count := len(own.used)
	for _, name := range names {
		own.used[name] = true
	}
	if isKnown && len(own.used) == count {
		return
	}
	dropTester(own.sources, own.used)
	for _, each := range own.sources {
		for _, spec := range each.file.Imports {
			if names, isNeeded := each.namesFrom(spec); isNeeded {
				if imported := m.folderOf(pathOf(spec), each); imported != "" {
					m.use(imported, names...)
				}
			}
		}
	}
}

func (m *module) parse(folder string) (sources []*source) {
	for _, name := range sourcesIn(folder) {
		text := read(name)
		file, err := parser.ParseFile(token.NewFileSet(), m.relative(name), text, 0)
		check(err)
		sources = append(sources, &source{name: name, text: text, file: file})
	}
	return sources
}
