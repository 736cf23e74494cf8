package probe

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/strategy"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
)

// ByName makes jobs for a caller that knows locks only by their names.
type ByName struct {
	Play func(context.Context, engine.Job) (engine.Outcome, error)
	Own  []strategy.Strategy // those that are not registered

	MaxWork time.Duration // if set, it replaces that of each strategy
}

// Run runs one seed, and records its events.
func (b ByName) Run(ctx context.Context, sc *scenarios.Scenario, lock string, seed uint64) (engine.Outcome, error) {
	s, known := strategy.Lookup(lock, b.Own...)
	if !known {
		return engine.Outcome{}, fmt.Errorf("strategy %q is not registered", lock)
	}
	s.MaxWork = cmp.Or(b.MaxWork, s.MaxWork)
	return b.Play(ctx, engine.Job{Scenario: sc, Strategy: s, Seed: seed, Record: true})
}

// Probe is [Run] for a lock that has run. A probe run that fails shows no traits.
func (b ByName) Probe(ctx context.Context, lock string) *history.Traits {
	s, _ := strategy.Lookup(lock, b.Own...)
	return Run(s, func(j engine.Job) engine.Outcome {
		out, _ := b.Play(ctx, j)
		return out
	})
}
