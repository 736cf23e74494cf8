package explore

import (
	"context"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/internal/dev/verdicttest"
	"github.com/lockchaos/simrun/internal/report/wording"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/sim/internal/runner"
	"github.com/lockchaos/simrun/sim/internal/runner/pool"
	"github.com/lockchaos/simrun/sim/internal/strategy"
)

func tinySweep(t *testing.T, lock string, accept ...string) Sweep {
	t.Helper()
	s, known := strategy.LookupInfo(lock)
	if !known {
		t.Fatalf("no lock %s", lock)
	}
	s.Accept = accept
	return Sweep{Strategy: s, Workloads: []string{"tiny"}, Options: runner.Options{Options: pool.Options{Stateless: true}}}
}

func swept(t *testing.T, s Sweep) (results.Results, results.Sweep) {
	t.Helper()
	r, err := verdicttest.Decide(s.Run(t.Context()))
	if err != nil {
		t.Fatal(err)
	}
	return r, r.Sweeps[0]
}

func TestSweepProvesADefectByARunThatReplays(t *testing.T) {
	s := tinySweep(t, forgetsFailedTry)
	s.Options.Dir = t.TempDir()
	r, sweep := swept(t, s)
	if r.Verdict != results.Fail || !slices.Equal(sweep.Defects, []string{"acquire-leaves-key"}) || sweep.Workloads[0].Outcome != results.SweptHolds {
		t.Fatalf("%s: %s", r.Verdict, wording.SweepText(sweep))
	}
	proof, cell := r.Defects[0], r.Scenarios[0].Strategies[0]
	if want := "simrun -scenario " + proof.Scenarios[0] + " -strategy " + forgetsFailedTry + " -seed 1"; proof.Proof.Replay != want || len(proof.Proof.Steps) == 0 {
		t.Errorf("the proof is %+v, want steps and the replay %q", proof.Proof, want)
	}
	if cell.History == "" || len(cell.Findings) > 0 {
		t.Errorf("a second run of %s did not give the same history: %+v", proof.Scenarios[0], cell)
	}

	t.Run("again in one process", func(t *testing.T) {
		testneeds.InCI(t)
		s.Options.Procs = 1
		_, sweepAgain := swept(t, s)
		if diff := cmp.Diff(sweep, sweepAgain); diff != "" {
			t.Errorf("one process sweeps differently:\n%s", diff)
		}
		s.Beside = r // its defect needs no second run with true polls
		again, beside := swept(t, s)
		if !slices.Equal(beside.Defects, sweep.Defects) {
			t.Errorf("beside other scenarios, the sweep finds %v, want %v", beside.Defects, sweep.Defects)
		}
		if len(again.Scenarios) > 0 {
			t.Errorf("%s proves a defect that the other scenarios show", again.Scenarios[0].Name)
		}
	})
}

func TestEachSeedThatProvesADefectIsJudged(t *testing.T) {
	of := func(scenario string, seed uint64) proof {
		return proof{Scenario: scenario, Run: &verdict.Run{Seed: seed}}
	}
	runs := runsOf("a", []proof{of("a", 3), of("b", 1), of("a", 3), of("a", 6)})
	if len(runs) != 2 || runs[0].Seed != 3 || runs[1].Seed != 6 {
		t.Errorf("got %d runs, want those of the seeds 3 and 6", len(runs))
	}
}

func TestAnInterruptedSweepKeepsWhatIsDone(t *testing.T) {
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	s := tinySweep(t, "guarded")
	s.Options.Progress = func(p runner.Progress) {
		if p.Ran >= 5 {
			interrupt()
		}
	}
	r, err := verdicttest.Decide(s.Run(ctx))
	if err != nil {
		t.Fatal(err)
	}
	if n := r.Sweeps[0].Singles(); r.Verdict != results.Unknown || !r.Interrupted || n[results.SweptHolds] == 0 || n[results.SweptNotReached] == 0 {
		t.Errorf("%s, with the outcomes %v", r.Verdict, n)
	}
}
