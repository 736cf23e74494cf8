//go:build ci

package layout_test

import (
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"golang.org/x/tools/go/packages"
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

// A push builds only for Linux with the tag ci. Windows lacks the signals that some tests need. A test whose clients
// are simulated processes may import any public package.
func TestCompilesElsewhere(t *testing.T) {
	root, err := filepath.Abs("../../..")
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		system, arch, tags, patterns string
		tests                        bool
	}{
		{"linux", "amd64", "", "./...", true},
		{"darwin", "arm64", "ci", "./...", true},
		{"windows", "arm64", "", "./...", false},
		{"wasip1", "wasm", "", "./sim ./sim/livetest", false},
		{"js", "wasm", "", "./sim/internal/playground/wasm", false},
	} {
		t.Run(c.system, func(t *testing.T) {
			all, err := packages.Load(&packages.Config{
				Mode:       typesFromSource,
				Dir:        root,
				ParseFile:  withBodiesOnlyIn(root),
				Env:        append(os.Environ(), "GOOS="+c.system, "GOARCH="+c.arch, "CGO_ENABLED=0"),
				BuildFlags: []string{"-tags=" + c.tags},
				Tests:      c.tests,
			}, strings.Fields(c.patterns)...)
			if err != nil {
				t.Fatal(err)
			}
			for p := range packages.Postorder(all) {
				for _, e := range p.Errors {
					if strings.HasPrefix(e.Pos, root) || slices.Contains(all, p) { // other modules have no bodies here
						t.Errorf("%s: %v", p.ID, e)
					}
				}
			}
		})
	}
}
