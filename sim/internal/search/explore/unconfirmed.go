package explore

import (
	"context"

	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/runner/confirm"
	"github.com/lockchaos/simrun/sim/internal/runner/pool"
)

// provenBy returns the failures that scenarios have confirmed. A sweep adds no proof of those, however bad.
func provenBy(beside results.Results) verdict.Failures {
	proven := verdict.Confirmed(beside.Scenarios)
	for f := range proven {
		proven[f] = 0
	}
	return proven
}

// confirm replaces the outcomes of the trials that need a repeat with true polls.
func (s *sweeper) confirm(ctx context.Context, played []*trial) error {
	var candidates []*confirm.Candidate
	var trials []*trial
	for _, t := range played {
		counts := t.got.Trace == nil || t.got.Trace.Fired == t.Faults()
		sc := &scenarios.Scenario{Name: t.Name(), Origin: scenarios.FromSweep}
		if len(t.got.Unconfirmed) > 0 {
			candidates = append(candidates, &confirm.Candidate{Scenario: sc, Lock: s.Strategy, Order: s.order(t), Run: &t.got.Run})
			trials = append(trials, t)
		} else if counts && len(t.got.Blamed) > 0 {
			s.confirmer.Add(verdict.FailuresOf(sc, s.Strategy, &t.got.Run))
		}
	}
	err := s.confirmer.Confirm(ctx, candidates)
	for i, c := range candidates {
		if c.Replacement != nil {
			trials[i].got, trials[i].tooCostly = c.Replacement, !pool.CanRepeat(c.Run) && c.Run.Unknown == ""
		}
	}
	return err
}
