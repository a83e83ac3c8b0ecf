package main

import (
	"go/ast"
	"maps"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
)

// Since 2025 a lab imports the course's tester, as for its Persister, and the tester imports modules
// from the network. So of the tester's files, the copy has only the declarations that the lab
// reaches.
var testerFolders = []string{"tester1", "kvtest1"}

type source struct {
	name, text string
	file       *ast.File
	dropped    []ast.Node
}

func (s *source) isInTesterFolder() bool {
	return slices.Contains(testerFolders, filepath.Base(filepath.Dir(s.name)))
}

func (s *source) isOfTester() bool {
	return s.isInTesterFolder() ||
		slices.Contains([]string{"test.go", "server.go", "proxy.go"}, filepath.Base(s.name))
}

// namesOf returns the names that make a declaration needed. A method goes with its type.
func namesOf(declaration ast.Decl) (names []string) {
	ast.Inspect(declaration, func(node ast.Node) bool {
		switch node := node.(type) {
		case *ast.FuncDecl:
			if node.Recv != nil {
				names = append(names, receiverOf(node))
			} else {
				names = append(names, node.Name.Name)
			}
		case *ast.TypeSpec:
			names = append(names, node.Name.Name)
		case *ast.ValueSpec:
			for _, each := range node.Names {
				names = append(names, each.Name)
			}
		}
		_, isGroup := node.(*ast.GenDecl)
		return isGroup
	})
	return names
}

// inspect is ast.Inspect without what is dropped.
func (s *source) inspect(top ast.Node, visit func(ast.Node)) {
	ast.Inspect(top, func(node ast.Node) bool {
		isKept := !slices.Contains(s.dropped, node)
		if isKept {
			visit(node)
		}
		return isKept
	})
}

// The name of a member means no declaration of the package.
func (s *source) addUsedNames(used map[string]bool) {
	members := map[*ast.Ident]bool{}
	for _, declaration := range s.file.Decls {
		s.inspect(declaration, func(node ast.Node) {
			switch node := node.(type) {
			case *ast.SelectorExpr:
				members[node.Sel] = true
			case *ast.FuncDecl:
				members[node.Name] = node.Recv != nil
			case *ast.Field:
				for _, name := range node.Names {
					members[name] = true
				}
			case *ast.Ident:
				if !members[node] && node.Name != "_" {
					used[node.Name] = true
				}
			}
		})
	}
}

// dropUnused keeps the declarations of these names. Annotations need a running tester, so they do
// nothing.
func (s *source) dropUnused(used map[string]bool) {
	s.dropped = nil
	// Nothing names an init(). Outside the tester's folder, it is the student's.
	// So is all of the service's server.go, except what the tester's daemon calls.
	isService := strings.Contains(s.text, "\nfunc StartKVServer(")
	isUsed := func(name string) bool {
		return used[name] || name == "init" && !s.isInTesterFolder() || isService && name != "NewServer"
	}
	for _, declaration := range s.file.Decls {
		names := namesOf(declaration)
		function, isFunction := declaration.(*ast.FuncDecl)
		if len(names) > 0 && !slices.ContainsFunc(names, isUsed) {
			s.dropped = append(s.dropped, declaration)
		} else if isFunction && strings.HasPrefix(names[0], "Annotate") && function.Type.Results == nil {
			for _, statement := range function.Body.List {
				s.dropped = append(s.dropped, statement)
			}
		}
	}
}

// dropTester takes one package, and the names in it that other packages use.
func dropTester(sources []*source, used map[string]bool) {
	for count := -1; count != len(used); {
		count = len(used)
		for _, each := range sources {
			if each.isOfTester() {
				each.dropUnused(used)
			}
			each.addUsedNames(used)
		}
	}
}

// namesFrom returns what the file uses of a package, and whether the copy keeps that import.
func (s *source) namesFrom(spec *ast.ImportSpec) (names []string, isNeeded bool) {
	name := nameOf(spec)
	if name == "." {
		used := map[string]bool{}
		s.addUsedNames(used)
		return slices.Collect(maps.Keys(used)), true
	}
	collect := func(node ast.Node) {
		if selector, selects := node.(*ast.SelectorExpr); selects {
			if from, isName := selector.X.(*ast.Ident); isName && from.Name == name && from.Obj == nil {
				names = append(names, selector.Sel.Name)
			}
		}
	}
	if s.inspect(s.file, collect); len(names) > 0 {
		return names, true
	}
	for node := range ast.Preorder(s.file) {
		collect(node)
	}
	return nil, len(names) == 0 // then the package may have another name than its folder
}

func pathOf(spec *ast.ImportSpec) string {
	imported, _ := strconv.Unquote(spec.Path.Value)
	return imported
}

// The course's folders tester1 and models1 hold the packages tester and models.
func nameOf(spec *ast.ImportSpec) string {
	if spec.Name != nil {
		return spec.Name.Name
	}
	return strings.TrimSuffix(path.Base(strings.TrimSuffix(pathOf(spec), "/v2")), "1")
}
