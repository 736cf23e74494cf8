//go:build ci

package live_test

import (
	"fmt"
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/world/bubble"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
	"github.com/lockchaos/simrun/sim/internal/world/live"
	"github.com/lockchaos/simrun/sim/internal/world/virtual"
)

// facts lists what a run showed. It leaves out the properties with a time bound, which live mode widens.
func facts(out engine.Outcome) map[string]bool {
	r := out.Report
	all := map[string]bool{"unfired": len(out.Unfired) > 0, "rolled back": r.Aborted > 0, "write refused": r.Rejected > 0}
	for _, p := range check.Properties {
		if !p.Bounded() {
			all[p.Name] = slices.ContainsFunc(r.Violations, func(v check.Violation) bool { return v.Property == p.Name })
		}
	}
	return all
}

// certainFacts returns the facts on which all virtual runs agree. Their times differ by as much as a live run's can.
func certainFacts(t *testing.T, d drawn) map[string]bool {
	t.Helper()
	const jitter = 1500 * time.Millisecond // a stall that live mode tolerates
	var certain map[string]bool
	for i := range 27 {
		near, shift := d, func(digit int) time.Duration { return time.Duration(digit%3-1) * jitter }
		near.work, near.after = d.work+2*shift(i), d.after+shift(i/3) // the entry and the end can both be late
		if d.length > 0 {
			near.length += shift(i / 9)
		}
		s, err := near.scenario()
		if err != nil {
			t.Fatal(err)
		}
		got := facts(virtual.Run(bubble.In(t), d.job(s, uint64(i+1))))
		if certain == nil {
			certain = got
		}
		maps.DeleteFunc(certain, func(name string, happened bool) bool { return got[name] != happened })
	}
	return certain
}

// What happens in each virtual run, or in none, does so in live mode too.
func TestBothModesAgreeOnDrawnScenarios(t *testing.T) {
	kinds := slices.DeleteFunc(faultKinds(), func(k faultKind) bool { return slices.Contains(onlyVirtual, k.String()) })
	for i := range uint64(testneeds.Size(3, max(100, len(kinds)))) {
		seed := testneeds.FirstSeed() + i
		k := kinds[seed%uint64(len(kinds))]
		d, _ := drawScenario(k, seed)
		compareModes(t, fmt.Sprint(seed, " ", k), d, seed)
	}
}

// Neither the work nor the hang outlasts the lease, but their sum does.
func TestAHangLengthensTheWorkInBothModes(t *testing.T) {
	for _, length := range []time.Duration{15 * time.Second, 24 * time.Second} { // it ends before the work would, or after
		d := drawn{lock: "token", fault: "hang", work: 24 * time.Second, after: 2 * time.Second, length: length}
		if !certainFacts(t, d)["overlap"] {
			t.Fatalf("a hang of %v does not always give two holders", length)
		}
		compareModes(t, length.String(), d, 1)
	}
}

// compareModes starts a parallel subtest.
func compareModes(t *testing.T, name string, d drawn, seed uint64) {
	t.Helper()
	s, err := d.scenario()
	if err != nil {
		t.Fatal(err)
	}
	want := certainFacts(t, d) // before any live run, which it would disturb
	t.Run(name, func(t *testing.T) {
		t.Parallel()
		out := undisturbed(t, func() engine.Outcome { return runJob(t, d.job(s, seed), live.Options{}) })
		for name, happened := range facts(out) {
			if inVirtualTime, isCertain := want[name]; isCertain && happened != inVirtualTime {
				t.Errorf("%s: %t in live mode, %t in each virtual run of %s (%s) in\n%s", name, happened, inVirtualTime, d.lock, out.Report.Unknown, scenarios.Format(s))
			}
		}
	})
}
