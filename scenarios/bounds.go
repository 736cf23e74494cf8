package scenarios

import (
	"time"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/check"
)

// Bound returns the time that the scenario allows before a property is violated.
func (s *Scenario) Bound(property string) time.Duration {
	if bound, isSet := s.Bounds[property]; isSet {
		return bound
	}
	bound := time.Duration(check.Bound(history.Header{Lease: int64(s.Lease)}, property))
	if p, _ := check.Lookup(property); p.AllowsWork {
		bound += s.Work.Max
	}
	return bound
}
