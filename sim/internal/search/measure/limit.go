package measure

import (
	"cmp"
	"slices"
	"time"

	"github.com/lockchaos/simrun/internal/guarantee"
	"github.com/lockchaos/simrun/reports/results"
)

// This file searches for one limit of a guarantee. It begins with estimates, and so needs only a few runs.

// series is a family of cases that differ in the value which a limit measures.
type series struct {
	at    func(value time.Duration, seed uint64) guarantee.Case
	seed  uint64
	tries []time.Duration // the first that does harm bounds the limit
	start string          // see [results.Limit]

	most  time.Duration // a limit is at most this, although no run may show it; 0 for no bound
	lead  time.Duration // a fault that begins a little later may be shorter by this, and do the same harm
	least time.Duration // harm at this value counts as harm at any
}

// varying returns the cases with other lengths of the fault, or else of the work.
func varying(c guarantee.Case) func(time.Duration, uint64) guarantee.Case {
	return func(value time.Duration, _ uint64) guarantee.Case { return with(c, value) }
}

func with(c guarantee.Case, value time.Duration) guarantee.Case {
	value = min(max(value, time.Millisecond), guarantee.LongestTime).Truncate(time.Microsecond)
	if c.Kind == guarantee.Work {
		c.Work = value
	} else {
		c.Length = value
	}
	return c
}

// search is the state of the search in one series.
type search struct {
	*measurer
	series
	limit         results.Limit
	holds, breaks time.Duration
}

// find returns the limit of a series.
func (m *measurer) find(kind guarantee.Kind, of series) results.Limit {
	s := search{measurer: m, series: of, limit: results.Limit{Kind: kind}}
	for _, value := range slices.Sorted(slices.Values(of.tries)) {
		if value = value.Round(time.Millisecond); value > 0 && s.breaks == 0 {
			s.narrow(value)
		}
	}
	if s.breaks == 0 {
		s.limit.SafeMS, s.limit.Replay = ms(s.holds), m.replay(trial{of.at(s.holds, of.seed), of.seed})
		return s.limit
	}
	if s.holds < of.least && of.least < s.breaks {
		s.narrow(of.least)
	}
	const precision = 50
	for s.limit.Unknown == "" && s.breaks > of.least && s.breaks-s.holds > max(s.breaks/precision, time.Millisecond) {
		s.narrow(((s.holds + s.breaks) / 2).Truncate(time.Millisecond))
	}
	s.limit.SafeMS, s.limit.Start = ms(s.confirmed()), of.start
	return s.limit
}

func (s *search) narrow(value time.Duration) {
	if s.limit.Unknown == "" && s.survives(value, s.seed) {
		s.holds = value
	}
}

func (s *search) survives(value time.Duration, seed uint64) bool {
	switch run := s.contest(s.at(value, seed), seed); {
	case run.harm != "":
		s.breaks, s.through[s.limit.Kind] = value, run.defects
		s.limit.BreaksMS, s.limit.Harm, s.limit.Replay = ms(value), run.harm, s.replay(run.trial)
	case run.unknown != "":
		s.limit.Unknown = run.unknown + " (in " + run.Name() + ")"
	default:
		return true
	}
	return false
}

// confirmed returns a round value that several seeds survive, or 0. If they disagree, it tries more and leaves a margin.
func (s *search) confirmed() time.Duration {
	seeds, bound := uint64(Seeds), min(s.breaks, cmp.Or(s.most, s.breaks))
	s.limit.Varies = bound < s.breaks-s.breaks/25
	for value := guarantee.RoundBelow(bound); value >= max(s.least, time.Millisecond); value = guarantee.RoundBelow(value) {
		if value > s.holds-s.lead {
			continue
		}
		held := true
		for seed := uint64(1); held && seed <= seeds; seed++ {
			if held = s.survives(value, seed); !held && s.limit.Unknown == "" {
				seeds, s.limit.Varies = jitterSeeds, true
			}
		}
		switch {
		case held && seeds > Seeds:
			return guarantee.RoundBelow(value - value/20)
		case held:
			return value
		case s.limit.Unknown != "":
			return 0
		}
	}
	return 0
}

// around returns a time just below an estimate, and one just above it.
func around(estimate time.Duration) []time.Duration {
	return []time.Duration{estimate - estimate/200, estimate + estimate/200 + guarantee.ShortestWork/4}
}
