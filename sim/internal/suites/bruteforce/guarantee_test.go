//go:build ci

package bruteforce

import (
	"fmt"
	"testing"

	"github.com/lockchaos/simrun/internal/report/wording"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/gotest"
	"github.com/lockchaos/simrun/sim/internal/limit/measure"
	"github.com/lockchaos/simrun/sim/internal/runner"
	"github.com/lockchaos/simrun/sim/internal/runner/pool"
)

// This file has simrun state a guarantee. The grid may not use the packages that measure it.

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
	if d.change.isSilent {
		g.Lock.MaxWork = 0
	}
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

// replay returns the harm of a printed command.
func (on *trial) replay(command string) harm { return harmOf(on.do(on.orderOf(command))) }

func (on *trial) orderOf(command string) pool.Order {
	var name string
	order := pool.Order{Count: 1}
	if _, err := fmt.Sscanf(command, "simrun -scenario %s -strategy %s -seed %d", &name, &order.Strategy, &order.First); err != nil {
		on.t.Fatalf("%s: %v", command, err)
	}
	sc, err := scenarios.Load(name)
	if err != nil {
		on.t.Fatal(err)
	}
	order.Scenario = runner.Input{Scenario: sc}.ForLimit().Definition
	return order
}
