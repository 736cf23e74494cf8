//go:build ci

package cli

import (
	"errors"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/reports"
)

// The example program tests a lock that simrun does not know, in children of
// its own.
func TestAProgramBringsItsOwnLock(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	program := filepath.Join(dir, "ownlock")
	if out, err := exec.Command("go", "build", "-o", program, "../../../examples/testing/ownlock").CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	run := func(args ...string) (string, int) {
		cmd := exec.Command(program, args...)
		cmd.Dir = dir
		out, err := cmd.Output()
		if e := (*exec.ExitError)(nil); err != nil && !errors.As(err, &e) {
			t.Fatal(err)
		}
		return string(out), cmd.ProcessState.ExitCode()
	}
	if out, code := run("list"); code != ExitPass || !strings.Contains(out, "the lock of our service") {
		t.Errorf("list exits %d:\n%s", code, out)
	}
	// No scenario expects anything of this lock, so its defects decide the verdict.
	out, code := run("-scenario", "expiry", "-strategy", "ours", "-seeds", "1", "-no-png", "-out", "r")
	if code != ExitFail || !strings.Contains(out, "-accept no-renewal,loss-not-reported") || !strings.Contains(out, "ownlock -scenario expiry -strategy ours -seed 1") {
		t.Errorf("exits %d:\n%s", code, out)
	}
	r, err := reports.Read(filepath.Join(dir, "r"))
	must(t, err)
	if cell := r.Scenarios[0].Strategies[0]; cell.Name != "ours" || cell.Violations["stale-write"].Runs != 1 {
		t.Errorf("%s has the violations %v, want a stale write of ours", cell.Name, cell.Violations)
	}
}
