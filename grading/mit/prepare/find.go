package main

import (
	"go/build"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

var (
	makeFunction = regexp.MustCompile(`(?m)^func Make\([^)]*ClientEnd`)
	rpcCall      = regexp.MustCompile(`(?m)^[^/\n]*\.Call\(`)
)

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

// foldersIn lists a directory and those below it, except the ones that Go ignores.
func foldersIn(top string) (folders []string) {
	check(filepath.WalkDir(top, func(folder string, entry fs.DirEntry, err error) error {
		if err != nil || !entry.IsDir() {
			return nil // an unreadable directory may belong to another lab
		}
		if first := entry.Name()[0]; folder != top && (first == '.' || first == '_') {
			return fs.SkipDir
		}
		folders = append(folders, folder)
		return nil
	}))
	return folders
}

func hasCode(folder string, pattern *regexp.Regexp) bool {
	matches := func(file string) bool { return pattern.MatchString(read(file)) }
	return slices.ContainsFunc(sourcesIn(folder), matches)
}

// findRaft returns the package with the function Make. Of several, the usual names win.
func findRaft(top string) string {
	var all, usual, shown []string
	for _, folder := range foldersIn(top) {
		if !hasCode(folder, makeFunction) {
			continue
		}
		all, shown = append(all, folder), append(shown, strings.TrimPrefix(folder, top+"/"))
		if name := filepath.Base(folder); name == "raft" || name == "raft1" {
			usual = append(usual, folder)
		}
	}
	switch {
	case len(usual) == 1:
		return usual[0]
	case len(all) == 0:
		fail("No file has `func Make(peers []*labrpc.ClientEnd, …)`. Name the lab's directory.")
	case len(all) > 1:
		fail("There are several Rafts. Name one of these directories:\n%s", strings.Join(shown, "\n"))
	}
	return all[0]
}

// findService returns the key-value lab beside the Raft, or nothing. The course's own clerk has its
// calls only in comments.
func findService(raft string) string {
	for _, name := range []string{"kv" + filepath.Base(raft), "kvraft", "raftkv"} {
		if folder := filepath.Join(raft, "..", name); hasCode(folder, rpcCall) {
			return folder
		}
	}
	return ""
}

// findPersister returns the package with the course's persister.go.
func findPersister(raft string) string {
	if tester := filepath.Join(raft, "..", testerFolders[0]); exists(tester + "/persister.go") {
		return tester
	}
	return raft
}
