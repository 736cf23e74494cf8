package golang

import (
	"go/ast"
	"go/parser"
	"go/token"
	"slices"
	"strconv"
)

// This file finds the code that a test may use. It follows names without their types, so it errs towards too much.

// symbol is a name in a package. A method's symbol has no package, because any selector may mean it.
type symbol struct{ pkg, name string }

// declaration is a function, a method, a type, or a line of variables or constants.
type declaration struct {
	file     string
	mentions []symbol
}

// startUp stands for what runs in each test.
var startUp = symbol{name: "init"}

// references has the declarations that a mention of each symbol reaches.
type references map[symbol][]declaration

// reachedFiles returns the user's files with a declaration that a test function or the start-up code may use.
func reachedFiles(packages []listed, test string) map[string]bool {
	names := map[string]string{}
	for _, p := range packages {
		names[p.path()] = p.Name
	}
	all, reached, next := references{}, map[string]bool{}, []symbol{startUp}
	for _, p := range packages {
		if !p.isUsers() {
			continue
		}
		next = append(next, symbol{p.path(), test}, symbol{p.path(), "TestMain"})
		for _, file := range p.files() {
			parsed, err := parser.ParseFile(token.NewFileSet(), file, nil, parser.SkipObjectResolution)
			if err != nil { // as with a file that only an overlay has
				reached[file] = true
				continue
			}
			all.add(sourceFile{file, p.path(), importsOf(parsed, names)}, parsed)
		}
	}
	for ; len(next) > 0; next = next[1:] {
		for _, d := range all[next[0]] {
			reached[d.file], next = true, append(next, d.mentions...)
		}
		delete(all, next[0])
	}
	return reached
}

type sourceFile struct {
	path, pkg string
	imports   map[string][]string // by the name that the file uses
}

func importsOf(file *ast.File, names map[string]string) map[string][]string {
	imports := map[string][]string{}
	for _, spec := range file.Imports {
		path, _ := strconv.Unquote(spec.Path.Value) // it has compiled
		name := names[path]
		if spec.Name != nil {
			name = spec.Name.Name
		}
		imports[name] = append(imports[name], path)
	}
	return imports
}

func (all references) add(f sourceFile, parsed *ast.File) {
	ast.Inspect(parsed, func(node ast.Node) bool {
		declared := f.declares(node)
		for _, s := range declared {
			all[s] = append(all[s], declaration{f.path, f.mentions(node)})
		}
		return len(declared) == 0
	})
}

// declares returns the symbols through which a node can be used.
func (f sourceFile) declares(node ast.Node) (symbols []symbol) {
	switch d := node.(type) {
	case *ast.ImportSpec:
		if d.Name != nil && d.Name.Name == "_" {
			return []symbol{startUp}
		}
	case *ast.TypeSpec:
		return []symbol{{f.pkg, d.Name.Name}}
	case *ast.ValueSpec:
		for _, name := range d.Names {
			if name.Name != "_" {
				symbols = append(symbols, symbol{f.pkg, name.Name})
			} else if isForEffect := d.Type == nil; isForEffect {
				symbols = append(symbols, startUp)
			}
		}
	case *ast.FuncDecl:
		switch {
		case d.Recv != nil && d.Name.IsExported(): // a library may call it through an interface
			return f.mentions(d.Recv.List[0].Type)
		case d.Recv != nil, d.Name.Name == startUp.name:
			return []symbol{{name: d.Name.Name}}
		}
		return []symbol{{f.pkg, d.Name.Name}}
	}
	return symbols
}

func (f sourceFile) mentions(root ast.Node) (symbols []symbol) {
	in := func(packages []string, name *ast.Ident) {
		for _, pkg := range packages {
			symbols = append(symbols, symbol{pkg, name.Name})
		}
	}
	unqualified := append(slices.Clone(f.imports["."]), f.pkg)
	ast.Inspect(root, func(node ast.Node) bool {
		switch n := node.(type) {
		case *ast.Ident:
			in(unqualified, n)
		case *ast.SelectorExpr:
			if qualifier, ok := n.X.(*ast.Ident); ok {
				in(f.imports[qualifier.Name], n.Sel)
			}
			symbols = append(append(symbols, symbol{name: n.Sel.Name}), f.mentions(n.X)...)
			return false
		}
		return true
	})
	return symbols
}
