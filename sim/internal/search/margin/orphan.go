package margin

import (
	"maps"
	"slices"

	"github.com/lockchaos/simrun/internal/judge/cause"
	"github.com/lockchaos/simrun/reports/results"
)

const orphan = "orphan"

// withoutInherentOrphans takes the keys out of a cell that only known risks have left behind, if its faults come at any
// moment. One such moment is just before the release, which no lock can get through an outage. That lock-out would
// hide the value at which the lock breaks. The result reports whether there were such keys.
func withoutInherentOrphans(s results.Strategy) (_ results.Strategy, found bool) {
	countsAgainstLock := func(x results.Explanation) bool {
		return x.Property == orphan && slices.ContainsFunc(x.Causes, func(why results.Cause) bool { return why.Fails || why.Kind != string(cause.Limit) })
	}
	if len(s.WorstMoments) == 0 || !s.Violates(orphan) || slices.ContainsFunc(s.Explained, countsAgainstLock) {
		return s, false
	}
	s.Violations = maps.Clone(s.Violations)
	delete(s.Violations, orphan)
	s.Harm, s.BrokenRuns = "", 0
	s.JudgeGuarantee(true)
	s.BrokenRuns = s.Broke()
	if s.FirstViolation != nil && s.FirstViolation.Property == orphan {
		s.FirstViolation = nil
		if b, isProperty := s.Violations[s.Harm]; isProperty {
			s.FirstViolation = &results.FirstViolation{Seed: b.FirstSeed, Property: s.Harm}
		}
	}
	return s, true
}
