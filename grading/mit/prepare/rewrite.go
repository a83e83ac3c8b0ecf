package main

import (
	"fmt"
	"go/ast"
	"go/token"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// The adapter has its own of these. Each value keeps the import in use.
var replaced = map[string]string{
	"sync.Mutex": "Locker", "sync.RWMutex": "Locker", "math/rand.NewSource": "Source",
}

var registration = regexp.MustCompile(`^(lab)?gob\.Register\([^()]*\{\}\)$`)

type edit struct {
	from, to token.Pos
	text     string
}

// A rewriter puts the adapter's hooks into one file. Every line keeps its number.
type rewriter struct {
	*module
	source  *source
	imports map[string]string // the paths, by their names in this file
	edits   []edit
	ending  string
}

func (m *module) rewrite(from *source) string {
	text, file := from.text, from.file
	r := rewriter{module: m, source: from, imports: map[string]string{}}
	r.insert(file.Name.End(), "; import raftlab %q", adapterImport)
	from.inspect(file, r.visit)
	for _, node := range from.dropped {
		lines := strings.Count(text[node.Pos()-file.FileStart:node.End()-file.FileStart], "\n")
		r.replace(node, strings.Repeat("\n", lines))
	}
	slices.SortStableFunc(r.edits, func(a, b edit) int { return int(a.from - b.from) })
	for _, each := range slices.Backward(r.edits) {
		text = text[:each.from-file.FileStart] + each.text + text[each.to-file.FileStart:]
	}
	return text + "\nvar _ raftlab.Mutex\n" + r.ending
}

func (r *rewriter) insert(at token.Pos, format string, values ...any) {
	r.edits = append(r.edits, edit{at, at, fmt.Sprintf(format, values...)})
}

func (r *rewriter) replace(node ast.Node, text string) {
	r.edits = append(r.edits, edit{node.Pos(), node.End(), text})
}

func (r *rewriter) visit(node ast.Node) {
	switch node := node.(type) {
	case *ast.ImportSpec:
		r.visitImport(node)
	case *ast.SelectorExpr:
		if from, isName := node.X.(*ast.Ident); isName {
			if other := replaced[r.imports[from.Name]+"."+node.Sel.Name]; other != "" {
				r.replace(from, "raftlab")
				r.ending += fmt.Sprintf("var _ %s.%s\n", from.Name, other)
			}
		}
	case *ast.CallExpr:
		r.visitCall(node)
	case *ast.ForStmt:
		r.insert(node.Body.Lbrace+1, "raftlab.Turn(%d, %t);", r.loops,
			node.Cond != nil && node.Post != nil)
		r.loops++
	case *ast.FuncDecl:
		if node.Body != nil {
			r.hook(node)
		}
	}
}

// The course's tester runs all servers and clerks in one process, so a type that one of them has
// registered is known to all. Here each process registers it at its start.
func (r *rewriter) visitCall(call *ast.CallExpr) {
	from, to := call.Pos()-r.source.file.FileStart, call.End()-r.source.file.FileStart
	if parts := registration.FindStringSubmatch(r.source.text[from:to]); parts != nil {
		isLocal := func(node ast.Node) bool {
			name, isName := node.(*ast.Ident)
			return isName && name.Obj != nil && r.source.file.Scope.Lookup(name.Name) != name.Obj
		}
		if !slices.ContainsFunc(slices.Collect(ast.Preorder(call)), isLocal) {
			r.ending += "func init() { " + parts[0] + " }\n"
		}
	}
}

func (r *rewriter) visitImport(node *ast.ImportSpec) {
	if _, isNeeded := r.source.namesFrom(node); !isNeeded {
		r.replace(node, `_ "unsafe"`)
		return
	}
	r.imports[nameOf(node)] = pathOf(node)
	if folder := r.folderOf(pathOf(node), r.source); folder != "" {
		r.replace(node.Path, strconv.Quote(r.importOf(folder)))
	}
}

func (r *rewriter) hook(function *ast.FuncDecl) {
	start, name := function.Body.Lbrace+1, function.Name.Name
	switch receiver := receiverOf(function); {
	case (receiver == "ClientEnd" || receiver == "Clnt") && name == "Call":
		var names []string
		for _, field := range slices.Concat(function.Recv.List, function.Type.Params.List) {
			for _, each := range field.Names {
				names = append(names, each.Name)
			}
		}
		// The first of these is the end, or for a Clnt the server's name.
		r.insert(start, "return raftlab.Call(%s);", strings.Join(names[max(len(names)-4, 0):], ", "))
		r.hasCall = true
	case receiver == "Raft" && name == "Snapshot":
		r.hasSnapshotCode = len(function.Body.List) > 0
	case receiver == "Persister" && strings.HasPrefix(name, "Save"):
		r.insert(start, "defer raftlab.OnSave();")
	}
}

// receiverOf returns T for a method of T, *T or T[P].
func receiverOf(function *ast.FuncDecl) string {
	if function.Recv.NumFields() == 1 {
		for node := range ast.Preorder(function.Recv.List[0].Type) {
			if name, isName := node.(*ast.Ident); isName {
				return name.Name
			}
		}
	}
	return ""
}
