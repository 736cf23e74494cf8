// Package layout tests the structure of the module: which packages others can
// import, in which direction imports run, and that the architecture page names
// every package.
package layout

import (
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
)

// layers lists the packages, the lowest first: each may import only packages of
// lines above its own.
var layers = [][]string{
	{"internal/base/limits", "internal/base/dialect", "internal/base/text"},
	{"lock", "internal/base/strictjson", "sim/internal/world/bubble", "internal/base/stack", "internal/base/proc", "internal/redis/luaeval", "sim/internal/world/virtual/memnet", "internal/dev/testneeds", "sim/internal/suites/redisconformance", "sim/internal/suites/secondopinion", "internal/dev/layout", "sim/internal/suites/library", "sim/internal/suites/manual"},
	{"chaos", "internal/history", "sim/internal/runner/shard", "lock/published"},
	{"internal/history/story"},
	{"internal/strategy/errclass", "internal/history/check", "internal/redis/keyobserver"},
	{"scenarios", "internal/verdict/results", "internal/report/timeline", "internal/redis/miniserver", "internal/redis/tap", "internal/dev/mutants"},
	{"internal/strategy", "sim/internal/search/shrink", "internal/report/store", "internal/report/canvas"},
	{"internal/report/wording", "internal/report/evidence"},
	{"internal/report/junit", "internal/report/picture", "internal/report/raster", "internal/dev/reporttest"},
	{"internal/report/page"},
	{"internal/report"},
	{"sim/internal/suites/flawed", "internal/strategy/lockfile", "sim/internal/world/engine", "internal/verdict"},
	{"sim/internal/world/virtual", "sim/internal/world/live/worker", "internal/redis/redisserver"},
	{"sim/internal/runner/pool"},
	{"sim/internal/world/live", "sim/internal/world/live/workercheck", "sim/internal/runner", "reports", "sim/internal/suites/bench"},
	{"sim/internal/search/margin", "sim/internal/search/risk", "sim/internal/search/explore"},
	{"sim/internal/playground"},
	{"sim/internal/playground/site"},
	{"sim/internal/cli", "sim/internal/gotest"},
	{"sim/simtest"},
	{"sim"},
	{"cmd/simrun", "sim/internal/suites/hostile", "sim/internal/suites/matrix", "examples/ownlock", "examples/redlock", "examples/gotest"},
}

const module = "github.com/lockchaos/simrun"

// packages returns the module's packages (path within the module → name and
// imports within the module).
func packages(t *testing.T) map[string][]string {
	t.Helper()
	cmd := exec.Command("go", "list", "-f", `{{.ImportPath}} {{.Name}}{{range .Imports}} {{.}}{{end}}`, "./...")
	cmd.Dir = "../../.."
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("go list: %v\n%s", err, out)
	}
	found := map[string][]string{}
	for line := range strings.Lines(string(out)) {
		fields := strings.Fields(line)
		rest := []string{fields[1]}
		for _, imported := range fields[2:] {
			if in, ours := strings.CutPrefix(imported, module+"/"); ours {
				rest = append(rest, in)
			}
		}
		found[strings.TrimPrefix(fields[0], module+"/")] = rest
	}
	return found
}

func layerOf(path string) int {
	return slices.IndexFunc(layers, func(l []string) bool { return slices.Contains(l, path) })
}

func TestImportsRunOneWay(t *testing.T) {
	for path, p := range packages(t) {
		at := layerOf(path)
		if at < 0 {
			t.Errorf("package %s is in no layer: add it to layers in internal/dev/layout/layout_test.go, above what it imports, and to docs/architecture.md", path)
			continue
		}
		for _, imported := range p[1:] {
			if layerOf(imported) >= at {
				t.Errorf("%s imports %s, which is not in a lower layer", path, imported)
			}
		}
	}
}

func TestFewPackagesAreImportable(t *testing.T) {
	const most = 8
	var public []string
	for path, p := range packages(t) {
		if p[0] != "main" && !strings.Contains("/"+path, "/internal/") {
			public = append(public, path)
		}
	}
	if slices.Sort(public); len(public) > most {
		t.Errorf("%d packages can be imported from outside, want at most %d: %v; move what users do not need to internal", len(public), most, public)
	}
}

func TestArchitecturePageNamesEveryPackage(t *testing.T) {
	const page = "docs/architecture.md"
	text, err := os.ReadFile("../../../" + page)
	if err != nil {
		t.Fatal(err)
	}
	for path := range packages(t) {
		if !strings.HasPrefix(path, "examples/") && !strings.Contains(string(text), "`"+path+"`") {
			t.Errorf("%s does not name package `%s`", page, path)
		}
	}
}

// Every user's test compiles these packages, and gets their modules into its go.mod.
func TestSimtestIsLight(t *testing.T) {
	const mostPackages, mostModules = 290, 19 // the user's test adds a few
	out, err := exec.Command("go", "list", "-deps", "-f", "package {{.Module}}", module+"/sim/simtest").Output()
	if err != nil {
		t.Fatal(err)
	}
	lines := slices.Sorted(strings.Lines(string(out)))
	if len(lines) > mostPackages {
		t.Errorf("simtest needs %d packages, want at most %d", len(lines), mostPackages)
	}
	if modules := slices.Compact(lines)[1:]; len(modules) > mostModules { // the first is the standard library
		t.Errorf("simtest needs %d modules, want at most %d:\n%s", len(modules), mostModules, strings.Join(modules, ""))
	}
}

// A service that imports package lock compiles no module that go-redis does not need.
func TestLockNeedsOnlyGoRedis(t *testing.T) {
	out, err := exec.Command("go", "list", "-f", `{{join .Imports " "}}`, module+"/lock").Output()
	if err != nil {
		t.Fatal(err)
	}
	for path := range strings.FieldsSeq(string(out)) {
		if strings.Contains(path, ".") && path != "github.com/redis/go-redis/v9" {
			t.Errorf("package lock imports %s", path)
		}
	}
}

// A service that imports package lock gets the dependencies of go-redis in go-redis's versions.
func TestLockUpgradesNothing(t *testing.T) {
	list := func(args ...string) string {
		out, err := exec.Command("go", append([]string{"list"}, args...)...).Output()
		if err != nil {
			t.Fatal(err)
		}
		return strings.TrimSpace(string(out))
	}
	const goRedis = "github.com/redis/go-redis/v9"
	required, err := os.ReadFile(list("-f", "{{.Module.GoMod}}", goRedis))
	if err != nil {
		t.Fatal(err)
	}
	for used := range strings.Lines(list("-deps", "-f", "{{with .Module}}{{.Path}} {{.Version}}{{end}}", goRedis)) {
		if used = strings.TrimSpace(used); !strings.HasPrefix(used, goRedis) && !strings.Contains(string(required), used) {
			t.Errorf("go.mod selects %s, which is newer than go-redis needs", used)
		}
	}
}
