//go:build ci

package measure

import (
	"context"
	"encoding/json"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/runner"
	"github.com/lockchaos/simrun/sim/internal/runner/pool"
	"github.com/lockchaos/simrun/sim/internal/strategy"
)

func TestTheAnswerFollowsFromLeaseAndWork(t *testing.T) {
	testneeds.OnlyAtNight(t)
	const (
		hang    = "uncapped renewals keep the others out for as long as a holder hangs."
		overrun = " They would help if the work took 45 s, but " + hang
		pause   = " But a pause of 45 s gives two holders with or without renewals"
		short   = "Renewals would not help with work of 2 s, which is over before watchdog's first renewal." + overrun
		needed  = "lock.yaml already renews, and needs to: without any fault, work of 100 s gives naive two holders."
	)
	tests := []struct{ name, spec, want string }{
		{"short work", fixedSpec + "lease: 30s\nmax-work: 2s",
			short},
		{"a holder that stops before its lease ends", fixedSpec + "lease: 30s\nmax-work: 2s\nvalid-for: 90%",
			short},
		{"work just beyond the first renewal", fixedSpec + "lease: 30s\nmax-work: 10200ms",
			"Renewals would not have helped in these runs with work of 10.2 s." + overrun},
		{"work that takes most of the lease", fixedSpec + "lease: 30s\nmax-work: 26s",
			"Renewals would help with work of 26 s: watchdog keeps one holder through a pause of 19 s, and lock.yaml only through 3.8 s." +
				pause + ", and " + hang},
		{"work beyond the lease", fixedSpec + "lease: 30s\nmax-work: 40s",
			"Renewals would help: without any fault, work of 40 s gives lock.yaml two holders, while watchdog finishes it with one holder." +
				pause + ", and " + hang},
		{"no declared work", fixedSpec + "lease: 30s",
			"Renewals would help with work of 29 s: a pause of 19 s gives lock.yaml two holders, while watchdog finishes with one holder." +
				pause + ", and " + hang},
		{"renewals and short work", renewingSpec + "lease: 30s\nmax-work: 2s",
			"lock.yaml already renews, which helped only when the work took 45 s instead of 2 s." + pause + "."},
		{"renewals and most of the lease", renewingSpec + "lease: 30s\nmax-work: 26s\nvalid-for: 90%",
			"lock.yaml already renews, which helps with work of 26 s: it keeps one holder through a pause of 19 s, and naive does not." + pause + "."},
		{"renewals and long work", renewingSpec + "lease: 30s\nmax-work: 100s",
			needed + pause + "."},
		{"late renewals", renewingSpec + "lease: 30s\nmax-work: 100s\nrenew-every: 80%",
			needed + " But a pause of 19 s gives lock.yaml two holders, while watchdog, which renews after each third of the lease, finishes with one holder."},
	}
	for _, tt := range testneeds.Sample(t, 5, tests) {
		t.Run(tt.name, func(t *testing.T) {
			g, f := guaranteed(t, tt.spec)
			before, _ := json.Marshal(verdict.Decide(f, nil))
			r, err := withComparison(t.Context(), g, f)
			if err != nil || r.Guarantees[0].Comparison == nil {
				t.Fatal("no comparison:", err)
			}
			if got := r.Guarantees[0].Comparison.Answer; got != tt.want {
				t.Errorf("got  %s\nwant %s", got, tt.want)
			}
			r.Guarantees[0].Comparison = nil
			if after, _ := json.Marshal(r); string(after) != string(before) {
				t.Error("the comparison has changed other results")
			}
		})
	}
}

const (
	fixedSpec = `acquire: SET KEY TOKEN NX PX LEASE
release: return redis.call('GET', KEY) == TOKEN and redis.call('DEL', KEY)
`
	renewingSpec = fixedSpec + `renew: return redis.call('GET', KEY) == TOKEN and redis.call('PEXPIRE', KEY, LEASE)
stop-on-loss: true
`
)

// passedSpec returns the results of one fault-free case, which stand in for the whole test of a lock spec.
func passedSpec(t *testing.T, spec string) (Guarantee, verdict.Facts) {
	t.Helper()
	t.Setenv(specEnv, spec)
	if err := registerSpec(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { strategy.Unregister(specName) })
	calm, err := scenarios.Load("limit-work1s-lease30s")
	if err != nil {
		t.Fatal(err)
	}
	o := runner.Options{Pool: pool.New(pool.Options{Procs: 1})}
	t.Cleanup(o.Pool.Close)
	p := runner.Plan{
		Scenarios: []runner.Input{{Scenario: calm}}, First: 1, Count: 1,
		Strategies: func(*scenarios.Scenario) []string { return []string{specName} },
	}
	f, err := runner.Run(t.Context(), p, o)
	if err != nil {
		t.Fatal(err)
	}
	return Guarantee{Lock: p.Lock(specName, o), Options: o}, f
}

// guaranteed returns facts with the guarantee of a lock spec.
func guaranteed(t *testing.T, spec string) (Guarantee, verdict.Facts) {
	t.Helper()
	g, f := passedSpec(t, spec+"\naccept: [minor, no-renewal, loss-not-reported, no-deadline, renewal-stops, rare-renewal]")
	more, err := g.Measure(t.Context(), verdict.Decide(f, nil))
	if err != nil || len(more.Limits) != 1 {
		t.Fatalf("%d guarantees: %v", len(more.Limits), err)
	}
	f.Add(more)
	return g, f
}

func withComparison(ctx context.Context, g Guarantee, f verdict.Facts) (_ results.Results, err error) {
	f.Limits[0].Measured.Comparison, err = g.Compare(ctx, verdict.Decide(f, nil))
	return verdict.Decide(f, nil), err
}

func TestAnInterruptKeepsTheGuaranteeAndTheCompleteCases(t *testing.T) {
	testneeds.OnlyAtNight(t)
	g, f := guaranteed(t, fixedSpec+"lease: 30s\nmax-work: 2s")
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	const runsOfCase = 4 * comparedSeeds
	g.Options.Procs, g.Options.Progress = 1, func(p runner.Progress) {
		if p.Ran > 2*runsOfCase {
			interrupt()
		}
	}
	r, err := withComparison(ctx, g, f)
	if err != nil || r.Interrupted || r.Verdict != results.Pass {
		t.Fatalf("verdict %s, interrupted %t: %v", r.Verdict, r.Interrupted, err)
	}
	if c := r.Guarantees[0].Comparison; c == nil || !c.Interrupted || len(c.Cases) != 2 || !strings.Contains(c.Answer, "interrupted") {
		t.Errorf("got %+v, want two cases and no answer", c)
	}
}
