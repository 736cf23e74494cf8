package gotest

import (
	"slices"
	"testing"

	"github.com/lockchaos/simrun/scenarios"
)

func TestEarlyScenariosRunFirst(t *testing.T) {
	got := scenarios.Names()
	slices.SortStableFunc(got, func(a, b string) int { return rank(a) - rank(b) })
	rest := slices.DeleteFunc(scenarios.Names(), func(name string) bool { return slices.Contains(early, name) })
	if want := slices.Concat(early, rest); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
