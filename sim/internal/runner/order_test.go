package runner

import (
	"slices"
	"testing"

	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
)

func TestCheapScenariosRunFirst(t *testing.T) {
	p := Plan{First: 1, Count: 1, Strategies: func(*scenarios.Scenario) []string { return []string{"own"} }}
	for _, sc := range scenarios.Builtin() {
		p.Scenarios = append(p.Scenarios, Input{Scenario: sc})
	}
	var got []string
	q := newQueue(p, Options{})
	for next, ok := q.take(); ok; next, ok = q.take() {
		got = append(got, next.Scenario.Name)
	}
	rest := slices.DeleteFunc(scenarios.Names(), func(name string) bool { return slices.Contains(slices.Concat(early, engine.LongWaits), name) })
	if want := slices.Concat(early, rest, engine.LongWaits); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
