//go:build ci

package cli

import (
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/internal/guarantee"
	"github.com/lockchaos/simrun/reports"
	"github.com/lockchaos/simrun/reports/results"
)

// Neither spec has the numbers of any scenario, so each command must take them from the spec.
var limitSpecs = map[string]string{
	"plain": "acquire: SET KEY TOKEN NX PX LEASE\nrelease: DELEX KEY IFEQ TOKEN\nlease: 20s\nmax-work: 8s\nretry: 500ms\naccept: minor\n",
	"renewing": "acquire: SET KEY TOKEN NX PX LEASE\nrenew: SET KEY TOKEN IFEQ TOKEN PX LEASE\nrelease: DELEX KEY IFEQ TOKEN\n" +
		"lease: 12s\nmax-work: 18s\nrenew-every: 3s\nretry: 500ms\nstop-on-loss: true\naccept: minor, no-deadline\n",
}

// margin, curves core and the guarantee give one lock the same limit for each kind of fault. A gate and a
// threshold pass at that limit, and fail a tenth of the lease above it.
func TestCommandsAgreeOnLimits(t *testing.T) {
	testneeds.OnlyAtNight(t)
	t.Parallel()
	for _, name := range testneeds.Size([]string{"plain"}, slices.Sorted(maps.Keys(limitSpecs))) {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			must(t, os.WriteFile(filepath.Join(dir, "lock.yaml"), []byte(limitSpecs[name]), 0o600))
			runFor := func(want int, command, out string) string {
				if said, code := outputOf(t, dir, command+" -seeds 1 -q -out "+out); code != want {
					t.Fatalf("%s exits with %d:\n%s", command, code, said)
				}
				return filepath.Join(dir, out)
			}
			run := func(command, out string) string { return runFor(ExitPass, command, out) }
			tested, err := reports.Read(run("test lock.yaml -no-png", "test"))
			must(t, err)
			stated := map[guarantee.Kind]float64{}
			for _, l := range tested.Guarantees[0].Limits {
				stated[l.Kind] = l.SafeMS
			}
			compared, err := reports.Read(run("curves core -strategy lock.yaml -no-png", "curves"))
			must(t, err)
			checkExperimentLimits(t, *compared.Curves, stated)
			for kind, parameter := range map[guarantee.Kind]string{
				guarantee.Pause: "pause.for", guarantee.Partition: "partition.for", guarantee.Reset: "toxic.for", guarantee.ClockJump: "clock-jump.by",
			} {
				scenario := "name: one\nsummary: One fault.\nclients: 3\nsections: 1\nwork: 1s\nfaults:\n  - " + kind.AtAnyMoment(1e9) + "\n"
				must(t, os.WriteFile(filepath.Join(dir, "one.yaml"), []byte(scenario), 0o600))
				longest := guarantee.FromMS(2 * compared.Curves.LeaseMS).String()
				if got := safeValue(t, run("margin one.yaml -strategy lock.yaml -vary "+parameter+" -to "+longest, string(kind))); got != stated[kind] {
					t.Errorf("%s: margin gives %v ms, and the guarantee %v ms", kind, got, stated[kind])
				}
				must(t, os.WriteFile(filepath.Join(dir, "gate.yaml"), []byte(scenario+"expect: {lock.yaml: {two-holders: none}}\n"), 0o600))
				for want, ms := range map[int]float64{ExitPass: stated[kind], ExitFail: stated[kind] + compared.Curves.LeaseMS/10} {
					if l, _ := tested.Guarantees[0].Limit(kind); l.BreaksMS == 0 {
						want = ExitPass
					}
					runFor(want, fmt.Sprintf("gate.yaml -strategy lock.yaml -no-png -set %s=%vms", parameter, ms), "gate")
				}
			}
			outage := compared.Curves.Experiment.Faults[1].Locks[0].OneHolder.UpToMS
			for want, excess := range map[int]float64{ExitPass: 0, ExitFail: compared.Curves.LeaseMS / 10} {
				thresholds := fmt.Sprintf("pause=%vms,outage=%vms", stated[guarantee.Pause]+excess, outage+excess)
				r, err := reports.Read(runFor(want, "test lock.yaml -no-png -sweep 0 -thresholds "+thresholds, "thresholds"))
				must(t, err)
				failed := slices.DeleteFunc(r.Checks, func(c results.Check) bool { return c.Status != results.Failed })
				if want == ExitFail && len(failed) != 2 {
					t.Errorf("%s fails %+v, want both", thresholds, failed)
				}
			}
		})
	}
}

func checkExperimentLimits(t *testing.T, c results.Curves, stated map[guarantee.Kind]float64) {
	t.Helper()
	for _, f := range c.Experiment.Faults[:3] { // the two try a hang up to different lengths
		want := stated[guarantee.Kind(f.Fault)]
		for _, kind := range f.Kinds {
			want = min(want, stated[kind])
		}
		if got := f.Locks[0].OneHolder; got.UpToMS != want || got.Kind != "" && stated[got.Kind] != want {
			t.Errorf("%s: the experiment gives %+v, and the guarantee %v ms", f.Fault, got, want)
		}
	}
}

// safeValue returns that of a stored margin, or the end of its range if the lock never broke.
func safeValue(t *testing.T, dir string) float64 {
	t.Helper()
	src, err := os.ReadFile(filepath.Join(dir, reports.MarginFile))
	must(t, err)
	var m results.Margin
	must(t, json.Unmarshal(src, &m))
	switch b := m.Locks[0].Boundaries[0]; {
	case b.Safe != nil:
		return *b.Safe
	case b.Breaks == nil && b.Holds != nil:
		return *b.Holds
	}
	return 0
}
