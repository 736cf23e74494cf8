package engine

import (
	"slices"
	"testing"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/strategy"
)

func TestCostlySitesGetASmallCrowd(t *testing.T) {
	all := scenarios.Builtin()
	herd := all[slices.IndexFunc(all, func(s *scenarios.Scenario) bool { return s.Name == "thundering-herd" })]
	for _, tt := range []struct {
		costly bool
		origin scenarios.Origin
		want   int
	}{{true, scenarios.FromLibrary, 8}, {false, scenarios.FromLibrary, herd.Clients}, {true, scenarios.FromFile, herd.Clients}} {
		s := *herd
		s.Origin = tt.origin
		job := Job{Scenario: &s, Strategy: strategy.Strategy{Name: "mine"}, Traits: &history.Traits{Details: history.Details{CostlySites: tt.costly}}}
		if got := job.Fitted().Scenario; got.Clients != tt.want || got.MinSections > got.Clients*got.Sections {
			t.Errorf("%+v: %d clients must finish %d sections", tt, got.Clients, got.MinSections)
		}
	}
}
