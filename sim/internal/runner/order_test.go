package runner

import (
	"slices"
	"testing"

	"github.com/lockchaos/simrun/scenarios"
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
	first, last := []string{"flash-sale", "check-then-delete"}, []string{"expiry", "overrun", "hung-holder", "drain"}
	if !slices.Equal(got[:len(first)], first) || !slices.Equal(got[len(got)-len(last):], last) {
		t.Errorf("got %q, want %q first and %q last", got, first, last)
	}
}
