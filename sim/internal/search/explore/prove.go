package explore

import (
	"context"
	"path/filepath"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/runner/pool"
)

// Prove runs findings of the search again, so that they can be printed as those of scenarios are.
// It does so after an interrupt too, because the findings are then all that the user gets.
func (o Search) Prove(ctx context.Context, found []Found, replay func(Found) string) (proofs []results.Scenario, err error) {
	children := pool.New(o.Pool)
	defer children.Close()
	for _, f := range found {
		sc, err := o.scenarioOf(f)
		if err != nil {
			return proofs, err
		}
		var forbidden []string
		if !f.Fails() {
			forbidden = []string{f.Property}
		}
		proof, err := children.Prove(context.WithoutCancel(ctx), sc, o.Strategy, f.Seed, replay(f), forbidden...)
		if err != nil {
			return proofs, err
		}
		proofs = append(proofs, proof)
	}
	return proofs, nil
}

// scenarioOf returns the scenario of a finding as the search ran it.
func (o Search) scenarioOf(f Found) (sc *scenarios.Scenario, err error) {
	source := []byte(f.Scenario)
	if o.Dir != "" {
		if source, err = text.ReadFile(filepath.Join(o.Dir, f.Scenario)); err != nil {
			return nil, err
		}
	}
	if sc, err = scenarios.Parse("explored.yaml", source); err != nil || sc.Draft().Get("limit") != nil {
		return sc, err
	}
	return scenarios.Parse("explored.yaml", limited(sc.Draft()).YAML())
}
