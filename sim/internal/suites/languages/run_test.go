//go:build ci

package languages

import (
	"cmp"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/sim"
)

// asSimrun makes the test binary serve as simrun, so that an adapter takes the same way as a user's.
const asSimrun = "SIMRUN_TEST_AS_SIMRUN"

func TestMain(m *testing.M) {
	if os.Getenv(asSimrun) == "" {
		os.Exit(m.Run())
	}
	for _, c := range mistakes {
		sim.Register(c.inGo())
	}
	os.Exit(sim.Main(applyHooks(os.Args[1:]), os.Stdout, os.Stderr))
}

var (
	examples, _ = filepath.Abs("../../../../examples/testing")
	testdata, _ = filepath.Abs("testdata")
)

// missing says why the adapters with an extension cannot run, or returns "".
var missing = map[string]func() string{
	".py": missingForPython, ".mjs": missingForNode, ".cjs": missingForNode, ".ts": missingForNode, ".java": missingForJava,
}

var (
	missingForPython = lacks("SIMRUN_PYTHON", "python3", "-c", `import importlib.metadata as m; assert int(m.version("redis").split(".")[0]) >= 8`)
	missingForNode   = lacks("SIMRUN_NODE", "node", "-e", `require.resolve("ioredis"); require.resolve("redis"); require.resolve("typescript")`)
)

// lacks returns a function that runs a check in an interpreter, at most once.
func lacks(variable, program string, check ...string) func() string {
	return sync.OnceValue(func() string {
		cmd := exec.Command(cmp.Or(os.Getenv(variable), program), check...)
		cmd.Dir = filepath.Join(examples, "node")
		if err := cmd.Run(); err != nil {
			return fmt.Sprintf("%s or its Redis client is missing (%v); run export SIMRUN_PYTHON=$(.ci/packages)", cmd.Args[0], err)
		}
		return ""
	})
}

// javaOnlyAtNight skips a case in Java on a push, because each call of simrun then takes about 15 s. A push has one
// sound and one broken lock in Java.
func javaOnlyAtNight(t *testing.T, file string) {
	t.Helper()
	if filepath.Ext(file) == ".java" {
		testneeds.OnlyAtNight(t)
	}
}

// need ends the test if the file's interpreter or its packages are missing.
func need(t *testing.T, file string) {
	t.Helper()
	if runtime.GOOS == "windows" {
		t.Skip("adapters do not run on Windows")
	}
	if why := missing[filepath.Ext(file)](); why != "" {
		testneeds.Missing(t, why)
	}
}

// environ returns the environment in which the test binary serves as simrun with these arguments.
func environ(args []string) []string {
	const noCertificates = "NODE_EXTRA_CA_CERTS=" // Node would read them at each start
	return slices.Concat(os.Environ(), javaEnviron(args), []string{asSimrun + "=1", noCertificates})
}

// outcome is what one call of simrun has left.
type outcome struct {
	results.Results
	dir     string
	printed string
}

// simrun runs the command run in a new process.
func simrun(t *testing.T, lock string, scenarios []string, flags ...string) outcome {
	t.Helper()
	program, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	o := outcome{dir: t.TempDir()}
	args := []string{"-scenario", strings.Join(scenarios, ","), "-strategy", lock, "-out", o.dir, "-q", "-no-png"}
	if !slices.Contains(flags, "-procs") && !slices.Contains(scenarios, "all") {
		args = append(args, "-procs", "1") // each child starts an interpreter, and other tests use the other cores
	}
	cmd := exec.CommandContext(t.Context(), program, append(args, flags...)...)
	cmd.Env = append(environ(args), "PYTHONDONTWRITEBYTECODE=1",
		"PYTHONPATH="+filepath.Join(examples, "python")+string(os.PathListSeparator)+testdata)
	printed, failure := cmd.CombinedOutput() // the exit code is the verdict
	o.printed = string(printed)
	if text, err := os.ReadFile(filepath.Join(o.dir, "results.json")); err != nil || json.Unmarshal(text, &o.Results) != nil {
		t.Fatalf("simrun left no results (%v):\n%s", failure, printed)
	}
	return o
}

// failing returns the sorted names of the defects that fail the lock.
func (o outcome) failing() (names []string) {
	for _, d := range o.Defects {
		if d.Fails {
			names = append(names, d.Name)
		}
	}
	slices.Sort(names)
	return names
}

// wantSound fails the test if the lock has a defect, even an accepted one, or if a run is unknown.
func (o outcome) wantSound(t *testing.T) {
	t.Helper()
	if o.Verdict != results.Pass || len(o.Defects) > 0 {
		t.Errorf("the verdict is %s, with %d defects:\n%s", o.Verdict, len(o.Defects), o.printed)
	}
	for _, s := range o.Scenarios {
		if cell := s.Strategies[0]; cell.UnknownRuns > 0 {
			t.Errorf("%s: %d runs are unknown: %s", s.Name, cell.UnknownRuns, cell.UnknownReason)
		}
	}
}

// wantApplied fails the test if a scenario did not apply, because it then passes with any lock.
func (o outcome) wantApplied(t *testing.T) {
	t.Helper()
	for _, s := range o.Scenarios {
		if why := s.Strategies[0].NotApplicable; why != "" {
			t.Errorf("%s does not apply: %s", s.Name, why)
		}
	}
}

// writeFile writes a file into a new folder, from which Node finds the examples' packages.
func writeFile(t *testing.T, name, text string) (path string) {
	t.Helper()
	dir := t.TempDir()
	if err := os.Symlink(filepath.Join(examples, "node", "node_modules"), filepath.Join(dir, "node_modules")); err != nil {
		t.Fatal(err)
	}
	path = filepath.Join(dir, name)
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}
