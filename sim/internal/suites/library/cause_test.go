package library

import (
	"testing"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/internal/lockinfo"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/strategy"
	"github.com/lockchaos/simrun/sim/internal/world/bubble"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
	"github.com/lockchaos/simrun/sim/internal/world/virtual"
)

// Without its faults, a scenario harms no lock. The exception is a lock without renewals, if the
// work must outlast the lease; the results say so. Only a cap stops work, if that takes longer.
func TestOnlyTheFaultDoesHarm(t *testing.T) {
	for _, s := range scenarios.Builtin() {
		if len(s.Faults) == 0 {
			continue
		}
		s.Faults, s.Happens = nil, nil
		for _, name := range testneeds.Size([]string{"capped"}, lockinfo.Ladder()) {
			if !lockinfo.DesignOf(name).Renews && s.Work.Max > s.Lease {
				continue
			}
			lock, _ := strategy.Lookup(name)
			r := virtual.Run(bubble.In(t), engine.Job{Scenario: s, Strategy: lock, Seed: 1}).Report
			exceedsCap := lockinfo.DesignOf(name).TakesCap && int(s.Work.Min/s.Renew) > s.Cap
			if len(r.Violations) > 0 || (r.Counters.Aborted > 0) != exceedsCap {
				t.Errorf("%s without faults: %s has %d violations and rolls back %d sections", s.Name, name, len(r.Violations), r.Counters.Aborted)
			}
		}
	}
}

// -strategy all runs only the locks that a scenario names.
func TestEveryLockHasExpectations(t *testing.T) {
	for _, s := range scenarios.Builtin() {
		for _, lock := range strategy.All() {
			if len(s.Expect[lock.Name]) == 0 {
				t.Errorf("%s expects nothing of %s", s.Name, lock.Name)
			}
		}
	}
}
