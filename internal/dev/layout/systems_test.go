package layout_test

import (
	"os"
	"testing"

	"golang.org/x/tools/go/packages"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
)

// Everything compiles for macOS, too, though CI only runs it on Linux. For Windows the programs
// do; some tests need signals that it lacks.
func TestCompilesElsewhere(t *testing.T) {
	testneeds.InCI(t)
	for system, tests := range map[string]bool{"darwin": true, "windows": false} {
		t.Run(system, func(t *testing.T) {
			all, err := packages.Load(&packages.Config{
				// Types from source: to compile for another system takes minutes.
				Mode:  packages.NeedName | packages.NeedImports | packages.NeedDeps | packages.NeedTypes | packages.NeedSyntax | packages.NeedTypesInfo,
				Dir:   "../../..",
				Env:   append(os.Environ(), "GOOS="+system, "GOARCH=arm64", "CGO_ENABLED=0"),
				Tests: tests,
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
		Mode: packages.LoadAllSyntax, Dir: "../../..", Env: append(os.Environ(), "GOOS=wasip1", "GOARCH=wasm", "CGO_ENABLED=0"),
	}, "./sim", "./sim/livetest")
	if err != nil || packages.PrintErrors(all) > 0 {
		t.Errorf("some packages do not compile for wasip1 (%v)", err)
	}
}
