package layout_test

import (
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/tools/go/packages"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
)

// typesFromSource checks the types, because to compile for another system takes minutes.
const typesFromSource = packages.NeedName | packages.NeedImports | packages.NeedDeps | packages.NeedTypes | packages.NeedSyntax

// withBodiesOnlyIn returns a parser that drops the bodies of the functions outside a folder. No importer depends on them.
func withBodiesOnlyIn(folder string) func(*token.FileSet, string, []byte) (*ast.File, error) {
	return func(files *token.FileSet, name string, source []byte) (*ast.File, error) {
		file, err := parser.ParseFile(files, name, source, parser.SkipObjectResolution)
		isTestMain := filepath.Ext(name) != ".go" // go list generates it in the build cache
		if err != nil || isTestMain || strings.HasPrefix(name, folder) {
			return file, err
		}
		for _, d := range file.Decls {
			if f, ok := d.(*ast.FuncDecl); ok {
				f.Body = nil
			}
		}
		return file, nil
	}
}

// Everything compiles for macOS, too, though CI only runs it on Linux. For Windows the programs
// do; some tests need signals that it lacks.
func TestCompilesElsewhere(t *testing.T) {
	testneeds.InCI(t)
	root, err := filepath.Abs("../../..")
	if err != nil {
		t.Fatal(err)
	}
	for system, tests := range map[string]bool{"darwin": true, "windows": false} {
		t.Run(system, func(t *testing.T) {
			all, err := packages.Load(&packages.Config{
				Mode:      typesFromSource,
				Dir:       root,
				ParseFile: withBodiesOnlyIn(root),
				Env:       append(os.Environ(), "GOOS="+system, "GOARCH=arm64", "CGO_ENABLED=0"),
				Tests:     tests,
			}, "./...")
			if err != nil {
				t.Fatal(err)
			}
			for _, p := range all {
				for _, e := range p.Errors {
					t.Errorf("%s: %v", p.ID, e)
				}
			}
		})
	}
}

// A test whose clients are simulated processes may import any public package.
func TestCompilesForGoProcesses(t *testing.T) {
	testneeds.InCI(t)
	all, err := packages.Load(&packages.Config{
		Mode: typesFromSource, Dir: "../../..", Env: append(os.Environ(), "GOOS=wasip1", "GOARCH=wasm", "CGO_ENABLED=0"),
	}, "./sim", "./sim/livetest")
	if err != nil || packages.PrintErrors(all) > 0 {
		t.Errorf("some packages do not compile for wasip1 (%v)", err)
	}
}
