//go:build ci

package layout

import (
	"go/ast"
	"go/importer"
	"go/parser"
	"go/token"
	"go/types"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

const resultsPackage = module + "/reports/results"

// The public methods of Results write these fields too, so their callers count.
func TestOnlyDecideWritesTheVerdictAndTheDefects(t *testing.T) {
	var got []string
	for _, p := range loadUsersOfResults(t) {
		for _, file := range p.files {
			for _, decl := range file.Decls {
				for _, name := range writesToResults(decl, p.info) {
					got = append(got, name+" in "+p.dir+"."+nameOf(decl))
				}
			}
		}
	}
	slices.Sort(got)
	want := []string{"Defects in internal/verdict.Decide", "Verdict in internal/verdict.conclude"}
	if !slices.Equal(got, want) {
		t.Errorf("got the writes %q, want %q; add a fact to verdict.Facts instead", got, want)
	}
}

func nameOf(decl ast.Decl) string {
	if f, isFunction := decl.(*ast.FuncDecl); isFunction {
		return f.Name.Name
	}
	return "a declaration"
}

// writesToResults names the fields Verdict and Defects of a Results for each write, and its methods that write them.
func writesToResults(decl ast.Decl, info *types.Info) (found []string) {
	note := func(of ast.Expr, name *ast.Ident, wanted ...string) {
		if slices.Contains(wanted, name.Name) && strings.TrimPrefix(types.TypeString(types.Unalias(info.TypeOf(of)), nil), "*") == resultsPackage+".Results" {
			found = append(found, name.Name)
		}
	}
	noteSelector := func(e ast.Expr, wanted ...string) {
		if s, isSelector := e.(*ast.SelectorExpr); isSelector && info.Selections[s] != nil {
			note(s.X, s.Sel, wanted...)
		}
	}
	ast.Inspect(decl, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.AssignStmt:
			for _, target := range n.Lhs {
				noteSelector(target, "Verdict", "Defects")
			}
		case *ast.CallExpr:
			noteSelector(n.Fun, "Add")
		case *ast.CompositeLit:
			for _, element := range n.Elts {
				if pair, isPair := element.(*ast.KeyValueExpr); isPair {
					if key, isName := pair.Key.(*ast.Ident); isName {
						note(n, key, "Verdict", "Defects")
					}
				}
			}
		}
		return true
	})
	return found
}

type typedPackage struct {
	dir   string
	files []*ast.File
	info  *types.Info
}

// loadUsersOfResults type-checks the product's packages that depend on package results.
func loadUsersOfResults(t *testing.T) (all []typedPackage) {
	t.Helper()
	const format = `{{.ImportPath}}|{{.Export}}|{{.Dir}}|{{join .GoFiles " "}}|{{join .Deps " "}}`
	cmd := exec.Command("go", "list", "-export", "-deps", "-f", format, "./cmd/simrun", "./reports", "./sim", "./sim/simtest", "./sim/livetest", "./sim/internal/playground")
	cmd.Dir = "../../.."
	out, err := cmd.Output()
	if err != nil {
		t.Fatal(err)
	}
	exports, positions := map[string]string{}, token.NewFileSet()
	config := types.Config{Importer: importer.ForCompiler(positions, "gc", func(path string) (io.ReadCloser, error) { return os.Open(exports[path]) })}
	for line := range strings.Lines(string(out)) { // each package follows its dependencies
		fields := strings.Split(strings.TrimSpace(line), "|")
		path, dir, names, deps := fields[0], fields[2], strings.Fields(fields[3]), strings.Fields(fields[4])
		if exports[path] = fields[1]; !slices.Contains(deps, resultsPackage) {
			continue
		}
		p := typedPackage{dir: strings.TrimPrefix(path, module+"/")}
		p.info = &types.Info{Types: map[ast.Expr]types.TypeAndValue{}, Selections: map[*ast.SelectorExpr]*types.Selection{}}
		for _, name := range names {
			file, err := parser.ParseFile(positions, filepath.Join(dir, name), nil, parser.SkipObjectResolution)
			if err != nil {
				t.Fatal(err)
			}
			p.files = append(p.files, file)
		}
		if _, err := config.Check(path, positions, p.files, p.info); err != nil {
			t.Fatal(err)
		}
		all = append(all, p)
	}
	return all
}
