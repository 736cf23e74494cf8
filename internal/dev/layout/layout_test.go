// Package layout tests the structure of the module: in which direction imports run, and that
// the maps name every group of packages.
package layout

import (
	"io/fs"
	"os"
	"os/exec"
	"path"
	"slices"
	"strings"
	"testing"
)

// groups lists folders, the lowest first. A package belongs to the nearest listed folder around
// it, and imports only from that group and from earlier ones.
var groups = []string{
	"lock",
	"docs",
	"internal/base",
	"chaos",
	"internal/history",
	"internal/redis",
	"internal/sweep",
	"internal/guarantee",
	"internal/judge",
	"internal/builtin",
	"scenarios",
	"internal/lockinfo",
	"reports/results",
	"internal/guarantee/advice",
	"internal/guarantee/thresholds",
	"internal/guarantee/statement",
	"internal/verdict",
	"internal/report",
	"reports",
	"sim/adapter",
	"sim/internal/strategy",
	"sim/internal/shim",
	"sim/internal/limit/moment",
	"sim/internal/world",
	"sim/internal/runner/pool",
	"sim/internal/limit",
	"sim/internal/runner",
	"sim/internal/limit/measure",
	"sim/internal/limit/margin",
	"sim/internal/limit/choose",
	"sim/internal/search",
	"sim/internal/pipeline",
	"sim/internal/playground",
	"sim/internal/gotest",
	"sim/internal/cli",
	"sim",
	"cmd/simrun",
	"examples",
	"internal/dev",
	"sim/internal/suites",
}

const module = "github.com/lockchaos/simrun"

// packages returns the module's packages (path within the module → its
// imports within the module).
func packages(t *testing.T) map[string][]string {
	t.Helper()
	cmd := exec.Command("go", "list", "-f", `{{.ImportPath}}{{range .Imports}} {{.}}{{end}}`, "./...")
	cmd.Dir = "../../.."
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("go list: %v\n%s", err, out)
	}
	found := map[string][]string{}
	for line := range strings.Lines(string(out)) {
		fields := strings.Fields(line)
		var rest []string
		for _, imported := range fields[1:] {
			if in, ours := strings.CutPrefix(imported, module+"/"); ours {
				rest = append(rest, in)
			}
		}
		found[strings.TrimPrefix(fields[0], module+"/")] = rest
	}
	return found
}

// groupOf returns the index of a package's group, or -1.
func groupOf(dir string) int {
	for ; dir != "." && dir != "sim/internal"; dir = path.Dir(dir) {
		if i := slices.Index(groups, dir); i >= 0 {
			return i
		}
	}
	return -1
}

func TestImportsRunOneWay(t *testing.T) {
	for dir, imports := range packages(t) {
		at := groupOf(dir)
		if at < 0 {
			t.Errorf("package %s is in no group: move it into one, or add a group here and in the README of its tree", dir)
			continue
		}
		for _, imported := range imports {
			if groupOf(imported) > at && imported != "examples" { // that package has only files
				t.Errorf("%s imports %s, which is in a higher group", dir, imported)
			}
		}
	}
}

func TestTheMapsNameEveryGroup(t *testing.T) {
	for tree, page := range map[string]string{"internal/": "internal/README.md", "sim/": "sim/README.md"} {
		text, err := os.ReadFile("../../../" + page)
		if err != nil {
			t.Fatal(err)
		}
		for _, group := range groups {
			if strings.HasPrefix(group, tree) && !strings.Contains(string(text), path.Base(group)) {
				t.Errorf("%s does not name %s", page, group)
			}
		}
	}
}

// The order of the groups would allow these imports, even through other packages.
func TestEachStepKnowsOnlyItsOwnJob(t *testing.T) {
	all := packages(t)
	for dir := range all {
		if path.Dir(dir) == "internal/history" {
			t.Errorf("%s lies in package history, which is only the format", dir)
		}
	}
	for _, rule := range []struct{ groups, unwanted, why string }{
		{"sim/internal/runner sim/internal/search sim/internal/pipeline", "internal/report/wording", "no sentence may steer a test"},
		{"sim/internal/strategy sim/internal/shim sim/internal/world", "internal/verdict", "it only makes histories"},
	} {
		for dir := range all {
			if at := groupOf(dir); at >= 0 && slices.Contains(strings.Fields(rule.groups), groups[at]) && reaches(all, dir, rule.unwanted) {
				t.Errorf("%s depends on %s, but %s", dir, rule.unwanted, rule.why)
			}
		}
	}
}

func reaches(imports map[string][]string, from, to string) bool {
	seen, todo := map[string]bool{}, []string{from}
	for ; len(todo) > 0; todo = todo[1:] {
		if !seen[todo[0]] {
			seen[todo[0]], todo = true, append(todo, imports[todo[0]]...)
		}
	}
	return seen[to]
}

// Every user's test compiles what simtest imports.
func TestSimtestNeedsNeitherLiveModeNorPNGs(t *testing.T) {
	out, err := exec.Command("go", "list", "-deps", module+"/sim/simtest").Output()
	if err != nil {
		t.Fatal(err)
	}
	for _, heavy := range []string{module + "/sim/internal/world/live", module + "/internal/report/raster", "gonum.org/v1/plot"} {
		if strings.Contains(string(out), heavy) {
			t.Errorf("simtest imports %s", heavy)
		}
	}
}

// Only go test runs Go processes, and each of those is slow to compile.
func TestGoProcessesStayApart(t *testing.T) {
	for _, c := range []struct{ system, arch, pkg, unwanted string }{
		{"linux", "amd64", "/cmd/simrun", "wazero"},
		{"js", "wasm", "/sim/internal/playground/wasm", "wazero"},
		{"wasip1", "wasm", "/sim/livetest", "/internal/judge/cause"},
	} {
		cmd := exec.Command("go", "list", "-deps", module+c.pkg)
		cmd.Env = append(os.Environ(), "GOOS="+c.system, "GOARCH="+c.arch)
		if out, err := cmd.Output(); err != nil || strings.Contains(string(out), c.unwanted) {
			t.Errorf("for %s, %s imports %s (%v)", c.system, c.pkg, c.unwanted, err)
		}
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

// Another module cannot import internal packages.
func TestExamplesCanBeCopied(t *testing.T) {
	examples := os.DirFS("../../../examples")
	err := fs.WalkDir(examples, ".", func(name string, _ fs.DirEntry, err error) error {
		startsRedis := path.Dir(name) == "peers/bench" || name == "peers/shop/shop_test.go" || name == "peers/migration_test.go" // see examples/README.md
		if err != nil || path.Ext(name) != ".go" || startsRedis {
			return err
		}
		src, err := fs.ReadFile(examples, name)
		if strings.Contains(string(src), module+"/internal/") {
			t.Errorf("examples/%s imports an internal package", name)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}
