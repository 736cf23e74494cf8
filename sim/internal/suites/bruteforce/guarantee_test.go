package bruteforce

import (
	"testing"

	"github.com/lockchaos/simrun/internal/report/wording"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/sim/internal/gotest"
	"github.com/lockchaos/simrun/sim/internal/runner"
	"github.com/lockchaos/simrun/sim/internal/runner/pool"
	"github.com/lockchaos/simrun/sim/internal/search/measure"
)

// This file has simrun state a guarantee. No other file may use the packages that measure it.

// guaranteeOf returns the guarantee as the results have it. The declared work stands in for the lock's whole test.
func guaranteeOf(t *testing.T, children *pool.Pool, d design) results.LockGuarantee {
	t.Helper()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	s := d.strategy(d.name())
	g := measure.Guarantee{Lock: s.Info(), Options: runner.Options{Pool: children}}
	traits, err := children.Traits(t.Context(), s.Name)
	must(err)
	plan := gotest.PlanFor(s, runner.Input{})
	plan.Scenarios, plan.First, plan.Count = measure.DeclaredWork(g.Lock, traits), 1, 1
	facts, err := runner.Run(t.Context(), plan, g.Options)
	must(err)
	limits, err := g.Measure(t.Context(), verdict.Decide(facts, nil))
	must(err)
	facts.Add(limits)
	facts.Own = []verdict.OwnLock{{Lock: g.Lock, Whole: true}}
	r := verdict.Decide(facts, nil)
	if len(r.Guarantees) != 1 {
		t.Fatalf("no guarantee: the verdict is %s, with %v", r.Verdict, wording.Map(r.Defects, wording.DefectTitle))
	}
	return r.Guarantees[0]
}
