package pool

import (
	"context"

	"github.com/lockchaos/simrun/internal/lockinfo"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/scenarios"
)

// Prove runs one seed that a search has found, and judges it as [verdict.Alone] does. Unlike a
// [TrialResult], the result has the steps and the lines of the lock.
func (p *Pool) Prove(ctx context.Context, sc *scenarios.Scenario, lock lockinfo.Lock, seed uint64, replay string, forbidden ...string) (proof results.Scenario, err error) {
	traits, err := p.Traits(ctx, lock.Name)
	if err != nil {
		return proof, err
	}
	source := Definition{Name: sc.Name, File: "trial.yaml", Source: []byte(scenarios.Format(sc))}
	err = p.Do(ctx, Order{Scenario: source, Strategy: lock.Name, First: seed, Count: 1}, func(got *Outcome) bool {
		proof = verdict.Alone(sc.Name, lock, traits, &got.Run, replay, forbidden...)
		return true
	})
	return proof, err
}
