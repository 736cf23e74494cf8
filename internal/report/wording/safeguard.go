package wording

import (
	"slices"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/reports/results"
)

// Safeguard is what saved the data when two clients were inside, and the store would have accepted
// the writes of both.
type Safeguard string

// The safeguards. Neither is a guarantee.
const (
	Rollback Safeguard = "rollback"
	Timing   Safeguard = "timing"
)

// SavedBy returns a lock's safeguard. It returns "" if the lock needed none, or lost data.
func SavedBy(s results.Strategy) Safeguard {
	switch {
	case !s.NoFencing, HarmOf(s) != check.TwoInside, LostUpdates(s) != countFigure(0):
		return ""
	case s.Aborted > 0:
		return Rollback
	}
	return Timing
}

// Safeguards lists the safeguards that occur in the scenarios.
func Safeguards(scenarios []results.Scenario) (all []Safeguard) {
	for _, s := range Cells(results.Results{Scenarios: scenarios}) {
		if by := SavedBy(s); by != "" && !slices.Contains(all, by) {
			all = append(all, by)
		}
	}
	return all
}

// Note explains a count of 0 lost updates.
func (by Safeguard) Note() string {
	if by == Rollback {
		return "there were two holders, but the lock stopped one before its write; that can come too late"
	}
	return "there were two holders, and only the timing of these runs saved the data"
}

// lesson says why some locks lost no update in a scenario.
func (by Safeguard) lesson(locks []string) string {
	if by == Rollback {
		return "in these runs, " + Subject(locks, "stops", "stop") + " holders in time"
	}
	return "in these runs, only the timing saves the data with " + text.List(locks)
}
