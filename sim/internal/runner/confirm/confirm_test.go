package confirm

import (
	"slices"
	"testing"

	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/scenarios"
)

func TestACheapRunWithTwoFailuresSavesACostlyRunWithOne(t *testing.T) {
	candidate := func(skipped int, names ...string) *Candidate {
		one := &Candidate{Scenario: &scenarios.Scenario{}, Run: &verdict.Run{}, failures: verdict.Failures{}}
		one.Run.Skipped, one.Run.Unconfirmed = skipped, names
		for _, name := range names {
			one.failures.Add(verdict.Failure{Name: name}, 0)
		}
		return one
	}
	costly, cheap := candidate(50_000, "a"), candidate(3000, "a", "b")
	if got := New(nil, verdict.Failures{}).choose([]*Candidate{costly, cheap}); !slices.Equal(got, []*Candidate{cheap}) {
		t.Errorf("chose %d runs, want only the cheap one", len(got))
	}
}
