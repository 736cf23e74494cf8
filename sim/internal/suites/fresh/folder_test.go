//go:build ci

package fresh

import (
	"encoding/json"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/reports/results"
)

// buildProgram returns a folder with the program simrun.
func buildProgram(t *testing.T) string {
	t.Helper()
	bin := t.TempDir()
	if out, err := exec.CommandContext(t.Context(), "go", "build", "-o", bin, "github.com/lockchaos/simrun/cmd/simrun").CombinedOutput(); err != nil {
		t.Fatalf("%v:\n%s", err, out)
	}
	return bin
}

// folder is an empty folder in which a user types commands.
type folder struct {
	t    *testing.T
	dir  string
	path []string // these come before the usual PATH
}

func newFolder(t *testing.T, bin string) *folder { return &folder{t, t.TempDir(), []string{bin}} }

// activateVenv gives the folder a Python without packages.
func (f *folder) activateVenv() {
	f.t.Helper()
	venv := f.t.TempDir()
	f.run(testneeds.Python(f.t)+" -m venv "+venv, 0)
	f.path = append(f.path, filepath.Join(venv, "bin"))
}

// run runs a line in a shell, and ends the test if the exit code is none of the given ones.
func (f *folder) run(line string, codes ...int) (printed string) {
	f.t.Helper()
	cmd := exec.CommandContext(f.t.Context(), "sh", "-c", line)
	cmd.Dir = f.dir
	path := strings.Join(slices.Concat(f.path, []string{os.Getenv("PATH")}), string(os.PathListSeparator))
	cmd.Env = append(os.Environ(), "PATH="+path, "SIMRUN_PYTHON=", "SIMRUN_NODE=", "SIMRUN_JAVA=")
	out, err := cmd.CombinedOutput()
	if _, ran := errors.AsType[*exec.ExitError](err); err != nil && !ran {
		f.t.Fatal(err)
	}
	if code := cmd.ProcessState.ExitCode(); !slices.Contains(codes, code) {
		f.t.Fatalf("%s: exit code %d, want one of %v:\n%s", line, code, codes, out)
	}
	return string(out)
}

// results returns what the latest run in the folder has found.
func (f *folder) results() (r results.Results) {
	f.t.Helper()
	text, err := os.ReadFile(filepath.Join(f.dir, "results", "latest", "results.json"))
	if err == nil {
		err = json.Unmarshal(text, &r)
	}
	if err != nil {
		f.t.Fatal(err)
	}
	return r
}
