package results

import (
	"slices"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/check"
)

// This file compares the worst moments of two results. A moment that only one of them has tried shows no change.

// runsAt returns the judged runs of s at a moment of another result. Seeds depend on the lock's history, so the
// text decides. The three moments with fixed seeds have other rivals than those with the same text.
func (s *Strategy) runsAt(m WorstMoment) []WorstMoment {
	return slices.DeleteFunc(slices.Clone(s.WorstMoments), func(own WorstMoment) bool {
		return own.Unknown || own.Moment != m.Moment || history.WorstMomentOf(own.Seed) != history.WorstMomentOf(m.Seed)
	})
}

func (s *Strategy) tried(m WorstMoment) bool { return len(s.runsAt(m)) > 0 }

// hasRun reports whether s has the run that a seed stands for in another result.
func (s *Strategy) hasRun(other *Strategy, seed uint64) bool {
	return seed <= uint64(s.Runs) || slices.ContainsFunc(other.WorstMoments, func(m WorstMoment) bool { return m.Seed == seed && s.tried(m) })
}

// showsOnlyBeyond reports whether only moments that another result has not tried show a property, an observation
// or a finding. firstSeed is that of its first run; the worst moments come after all other runs.
func (s *Strategy) showsOnlyBeyond(other *Strategy, name string, firstSeed uint64) bool {
	isFirst := func(m WorstMoment) bool { return m.Seed == firstSeed }
	return slices.ContainsFunc(s.WorstMoments, isFirst) && !slices.ContainsFunc(s.WorstMoments, func(m WorstMoment) bool {
		return (isFirst(m) || slices.Contains(m.Showed, name)) && other.tried(m)
	})
}

// isUnknownOnlyBeyond reports whether s lacks evidence only at moments that another result has not tried.
func (s *Strategy) isUnknownOnlyBeyond(other *Strategy) bool {
	unknown := slices.DeleteFunc(slices.Clone(s.WorstMoments), func(m WorstMoment) bool { return !m.Unknown })
	return s.UnknownRuns == 0 && len(unknown) > 0 && !slices.ContainsFunc(unknown, other.tried)
}

// changeAtWorstMoments compares a property that no counted run has violated. The worst moments are no sample, so
// chance excuses nothing.
func (c CellDiff) changeAtWorstMoments(name string) Change {
	switch {
	case c.Is.harmsMoreThan(c.Was, name):
		return Worse
	case c.Was.harmsMoreThan(c.Is, name):
		return Better
	case c.Was.Violates(name) == c.Is.Violates(name):
		return Unchanged
	}
	return Otherwise
}

// harmsMoreThan reports whether s violates a property at a moment at which the other result does less harm. Each
// moment counts by itself, because nearly every lock has one at which it loses data.
func (s *Strategy) harmsMoreThan(other *Strategy, name string) bool {
	isAsHarmful := func(m WorstMoment) bool {
		return slices.ContainsFunc(m.Showed, func(own string) bool {
			return other.Violates(own) && check.HarmOf(own).Compare(check.HarmOf(name)) <= 0
		})
	}
	return s.Violates(name) && slices.ContainsFunc(s.WorstMoments, func(m WorstMoment) bool {
		return slices.Contains(m.Showed, name) && other.tried(m) && !slices.ContainsFunc(other.runsAt(m), isAsHarmful)
	})
}
