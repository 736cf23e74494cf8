package layout

import (
	"os"
	"os/exec"
	"strings"
	"testing"

	"golang.org/x/mod/modfile"
	"golang.org/x/mod/semver"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
)

// Each requirement is a minimum for the programs of simrun's users. A line that must be higher than the other
// dependencies ask for says why in a comment, such as "// GO-2026-1234".
func TestRequirementsAreNoHigherThanNeeded(t *testing.T) {
	testneeds.InCI(t) // the graph needs the go.mod of modules that no test builds
	text, err := os.ReadFile("../../../go.mod")
	if err != nil {
		t.Fatal(err)
	}
	own, err := modfile.Parse("go.mod", text, nil)
	if err != nil {
		t.Fatal(err)
	}
	graph, err := exec.CommandContext(t.Context(), "go", "mod", "graph").Output()
	if err != nil {
		t.Fatal(err)
	}
	needed := neededByLibraries(own, string(graph))
	for _, r := range own.Require {
		if want, asked := needed[r.Mod.Path]; asked && followsOthers(r) && r.Mod.Version != want {
			t.Errorf("go.mod has %v, but the other dependencies need only %s", r.Mod, want)
		}
	}
}

// followsOthers reports whether other dependencies choose the version of a requirement.
func followsOthers(r *modfile.Require) bool {
	hasReason := len(r.Syntax.Suffix) > 0 && r.Syntax.Suffix[0].Token != "// indirect"
	return (r.Indirect || strings.HasPrefix(r.Mod.Path, "golang.org/x/")) && !hasReason
}

// neededByLibraries returns the highest version of each module that the other requirements lead to. It ignores
// what a raised version asks for, because two such versions may justify each other.
func neededByLibraries(own *modfile.File, graph string) map[string]string {
	requires := map[string][]string{}
	for line := range strings.Lines(graph) {
		from, to, _ := strings.Cut(strings.TrimSpace(line), " ")
		requires[from] = append(requires[from], to)
	}
	needed, seen := map[string]string{}, map[string]bool{}
	var visit func(module string)
	visit = func(module string) {
		if seen[module] {
			return
		}
		seen[module] = true
		if path, version, _ := strings.Cut(module, "@"); semver.Compare(version, needed[path]) > 0 {
			needed[path] = version
		}
		for _, next := range requires[module] {
			visit(next)
		}
	}
	for _, r := range own.Require {
		if !followsOthers(r) {
			visit(r.Mod.String())
		}
	}
	return needed
}
