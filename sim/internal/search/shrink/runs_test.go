package shrink

import (
	"context"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/strategy"
	"github.com/lockchaos/simrun/sim/internal/world/bubble"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
	"github.com/lockchaos/simrun/sim/internal/world/virtual"
)

// What lets two clients into a watchdog's section at once comes down to one fault, two
// clients and a section or two.
func TestMinimizeRuns(t *testing.T) {
	watchdog, _ := strategy.Lookup("watchdog")
	for _, name := range testneeds.AllInCI(t, 4, []string{"gc-pause", "partition", "clock-jump", "eviction"}) {
		t.Run(name, func(t *testing.T) {
			s, err := scenarios.Load(name)
			if err != nil {
				t.Fatal(err)
			}
			got := Minimize(t.Context(), s, func(_ context.Context, s *scenarios.Scenario) bool {
				for seed := uint64(1); seed <= 3; seed++ {
					out := virtual.Run(bubble.In(t), engine.Job{Scenario: s, Strategy: watchdog, Seed: seed})
					for _, v := range out.Report.Violations {
						if v.Property == "overlap" {
							return true
						}
					}
				}
				return false
			})
			if len(got.Faults) != 1 || got.Clients > 2 || got.Sections > 2 {
				t.Errorf("not minimal:\n%s", scenarios.Format(got))
			}
		})
	}
}
