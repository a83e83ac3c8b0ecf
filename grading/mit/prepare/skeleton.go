package main

import (
	"go/ast"
	"go/parser"
	"go/token"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// Of these, the skeleton's count, whatever a student hands in.
var (
	givenFolders = append([]string{"labrpc", "labgob"}, testerFolders...)
	givenFiles   = []string{"persister.go", "config.go", "test.go", "proxy.go"}
)

var packageLine = regexp.MustCompile(`(?m)^\x{feff}?\s*package\s+(\w+)`)

// A filesOfPackage has those of one name in one folder. Students may hand in several side by side.
type filesOfPackage struct {
	folder, name string
	files        []string
}

func packagesIn(top string) (all []filesOfPackage) {
	for _, folder := range foldersIn(top) {
		byName := map[string][]string{}
		for _, file := range sourcesIn(folder) {
			if name := packageLine.FindStringSubmatch(read(file)); name != nil {
				byName[name[1]] = append(byName[name[1]], file)
			}
		}
		for _, name := range slices.Sorted(maps.Keys(byName)) {
			all = append(all, filesOfPackage{folder, name, byName[name]})
		}
	}
	return all
}

// layOver copies the skeleton, puts the student's files into its packages, and returns the copy.
func layOver(skeleton, submission string) string {
	merged := absolute("merged")
	for _, folder := range foldersIn(skeleton) {
		for _, file := range append(sourcesIn(folder), folder+"/go.mod", folder+"/go.sum") {
			if exists(file) {
				write(merged+strings.TrimPrefix(file, skeleton), read(file))
			}
		}
	}
	given, own := packagesIn(merged), packagesIn(submission)
	var anchor [2]string // a student's folder, and its place
	for _, place := range given {
		if slices.Contains(givenFolders, filepath.Base(place.folder)) || place.name == "main" {
			continue
		}
		if from := bestFor(place, own, submission); from != nil {
			replaceIn(place, from.files)
			if anchor[0] == "" || place.name == "raft" {
				anchor = [2]string{from.folder, place.folder}
			}
		}
	}
	if anchor[0] == "" {
		fail("No file belongs to a package of the skeleton. Hand in raft.go, with `package raft`.")
	}
	for _, added := range own {
		way, _ := filepath.Rel(anchor[0], added.folder)
		to := filepath.Join(anchor[1], way)
		isKnown := func(each filesOfPackage) bool { return each.name == added.name }
		if strings.HasPrefix(to, merged+"/") && !exists(to) && !slices.ContainsFunc(given, isKnown) {
			replaceIn(filesOfPackage{folder: to}, added.files)
		}
	}
	return merged
}

// bestFor returns the student's package of that name whose folder is named most alike, or nil.
func bestFor(place filesOfPackage, own []filesOfPackage, submission string) *filesOfPackage {
	var best []filesOfPackage
	most := 0
	for _, each := range own {
		if each.name != place.name {
			continue
		}
		if shared := sharedEnd(each.folder, place.folder); shared > most {
			best, most = []filesOfPackage{each}, shared
		} else if shared == most {
			best = append(best, each)
		}
	}
	if len(best) > 1 && slices.Contains([]string{"raft", "kvraft", "raftkv"}, place.name) {
		fail("Both %s and %s have the package %s. Hand in one of them.",
			strings.TrimPrefix(best[0].files[0], submission+"/"),
			strings.TrimPrefix(best[1].files[0], submission+"/"), place.name)
	}
	if len(best) == 0 {
		return nil
	}
	return &best[0]
}

// sharedEnd counts the names with which both paths end.
func sharedEnd(one, other string) (count int) {
	for ; one != "/" && filepath.Base(one) == filepath.Base(other); count++ {
		one, other = filepath.Dir(one), filepath.Dir(other)
	}
	return count
}

// replaceIn removes each stub whose work the student's files do, under any name of a file.
func replaceIn(place filesOfPackage, files []string) {
	isGiven := func(file string) bool {
		name := filepath.Base(file)
		return slices.Contains(givenFiles, name) &&
			slices.Contains(place.files, filepath.Join(place.folder, name))
	}
	files = slices.DeleteFunc(slices.Clone(files), isGiven)
	var declared []string
	for _, file := range files {
		declared = append(declared, declaredIn(file)...)
	}
	isDeclared := func(name string) bool { return slices.Contains(declared, name) }
	for _, stub := range place.files {
		if !isGiven(stub) && slices.ContainsFunc(declaredIn(stub), isDeclared) {
			check(os.Remove(stub))
		}
	}
	for _, file := range files {
		write(filepath.Join(place.folder, filepath.Base(file)), read(file))
	}
}

// declaredIn ignores mistakes in the file. The build names them.
func declaredIn(name string) (names []string) {
	file, _ := parser.ParseFile(token.NewFileSet(), name, nil, 0)
	for _, declaration := range file.Decls {
		if function, isFunction := declaration.(*ast.FuncDecl); isFunction {
			names = append(names, receiverOf(function)+"."+function.Name.Name)
		} else {
			names = append(names, namesOf(declaration)...)
		}
	}
	return slices.DeleteFunc(names, func(name string) bool { return name == "_" || name == ".init" })
}
