//go:build ci

package main

import (
	"slices"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/internal/dev/verdicttest"
	"github.com/lockchaos/simrun/internal/report/wording"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/sim/internal/runner"
	"github.com/lockchaos/simrun/sim/internal/runner/pool"
	"github.com/lockchaos/simrun/sim/internal/search/explore"
	"github.com/lockchaos/simrun/sim/internal/strategy"
	"github.com/lockchaos/simrun/sim/internal/suites/kit"
)

// workloads returns the workloads of a sweep: the smallest on a push, and all at night.
func workloads() []string { return testneeds.Size([]string{"tiny"}, nil) }

func TestSweepBlamesNoSoundStyle(t *testing.T) {
	for _, style := range testneeds.Sample(t, len(kit.Styles), kit.Styles) {
		s := explore.Sweep{First: testneeds.FirstSeed(), Workloads: workloads(), Options: runner.Options{Options: pool.Options{Stateless: true}}}
		s.Strategy, _ = strategy.LookupInfo(style.Name + "/none")
		r, err := verdicttest.Decide(s.Run(t.Context()))
		if err != nil {
			t.Fatal(err)
		}
		said := wording.SweepText(r.Sweeps[0])
		t.Logf("%s: %s", style.Name, said)
		if r.Verdict != results.Pass || slices.ContainsFunc(r.Sweeps[0].Workloads, func(w results.SweptWorkload) bool { return w.GivenUp != "" }) {
			t.Errorf("%s: %s: %s", style.Name, r.Verdict, said)
		}
	}
}

func TestSweepBlamesALockThatAdmitsAllOnlyForThat(t *testing.T) {
	s := explore.Sweep{Options: runner.Options{Options: pool.Options{Stateless: true}}}
	s.Strategy, _ = strategy.LookupInfo("plain/constant-token")
	r, err := verdicttest.Decide(s.Run(t.Context()))
	if err != nil {
		t.Fatal(err)
	}
	got := r.Sweeps[0]
	if r.Verdict != results.Fail || !slices.Equal(got.Defects, []string{"shared-token"}) || len(got.Workloads) != 1 || got.Workloads[0].GivenUp == "" {
		t.Errorf("%s: %s", r.Verdict, wording.SweepText(got))
	}
}

func TestSweepFindsAPermitThatAFailedReleaseLoses(t *testing.T) {
	for lock, want := range map[string][]string{"counter/set-released-once": {"permit-outlives-release"}, "counter-ok/two": nil} {
		s := explore.Sweep{Workloads: []string{"refill"}, Options: runner.Options{Options: pool.Options{Stateless: true}}}
		s.Strategy = kit.Lock(lock).Info()
		r, err := verdicttest.Decide(s.Run(t.Context()))
		if err != nil {
			t.Fatal(err)
		}
		if got := failingDefects(r); !slices.Equal(got, want) || len(r.Sweeps[0].Workloads[0].Messages) == 0 {
			t.Errorf("%s has %v: %s", lock, got, wording.SweepText(r.Sweeps[0]))
		}
	}
}

func TestSweepLeavesOutAWorkloadThatFailsWithoutAFault(t *testing.T) {
	for _, accept := range [][]string{nil, {"release-leaves-key"}} {
		s := explore.Sweep{Workloads: []string{"tiny"}, Options: runner.Options{Options: pool.Options{Stateless: true}}}
		s.Strategy, _ = strategy.LookupInfo("third/release-only-looks")
		s.Strategy.Accept = accept
		r, err := verdicttest.Decide(s.Run(t.Context()))
		if err != nil {
			t.Fatal(err)
		}
		said, leftOut := wording.SweepText(r.Sweeps[0]), accept == nil
		if (len(r.Sweeps[0].Workloads[0].Messages) == 0) != leftOut || strings.Contains(said, "gave up sweep-tiny") != leftOut {
			t.Errorf("with %q accepted: %s", accept, said)
		}
	}
}
