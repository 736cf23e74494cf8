package engine

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/scenarios"
)

// This file decides when a fault with `after: any` comes.

// moments places the faults of one run in the work of the sections that they hit.
type moments struct {
	seed    uint64
	renewal time.Duration // from the entry to the renewal that a fault precedes
	longest time.Duration // the lock stops longer work; 0 if it has no cap
	travel  time.Duration
}

// Travel is enough time for the few requests of one renewal, on a new connection.
func Travel(s *scenarios.Scenario) time.Duration { return 10 * s.Network.Max }

func (j Job) moments(h history.Header) moments {
	return moments{
		seed: j.momentSeed(), renewal: cmp.Or(j.Renewal, j.Scenario.Renew), travel: Travel(j.Scenario),
		longest: max(time.Duration(cmp.Or(h.ExactCap, h.Cap))-Travel(j.Scenario), 0),
	}
}

func (j Job) momentSeed() uint64 { return cmp.Or(j.MomentSeed, j.Seed) }

// WorstMoment returns the moment at which the job's faults come, or "" if its seed draws them.
func (j Job) WorstMoment() history.WorstMoment {
	if !j.Scenario.HasAnyMoment() {
		return ""
	}
	return history.WorstMomentOf(j.momentSeed())
}

// withLongestTimes returns the scenario with its longest work, and the longest length of each fault with `after: any`.
func withLongestTimes(s scenarios.Scenario) *scenarios.Scenario {
	s.Work.Min, s.Faults = s.Work.Max, slices.Clone(s.Faults)
	for i := range s.Faults {
		if f := &s.Faults[i]; f.AnyMoment {
			f.For.Min = f.For.Max
		}
	}
	return &s
}

// delay returns how long after the start of some work a fault comes. nth counts the fault's events in this run.
func (m moments) delay(fault string, nth int, work time.Duration) time.Duration {
	const lastStep = 100 * time.Microsecond // too short for a request
	work = min(work, cmp.Or(m.longest, work))
	last := work - min(lastStep, work/2)
	switch history.WorstMomentOf(m.seed) {
	case history.AtEntry:
		return 0
	case history.BeforeRenewal:
		return min(max(m.renewal-m.travel, m.renewal/2), last)
	case history.BeforeEnd:
		return last
	}
	return time.Duration(spread(m.seed-1, Generator(uint64(nth), fault).Uint64()) * float64(last))
}

// spread returns a number from 0 to 1 for an index. For each power of two, that many indices from 0 on fall into as
// many equal parts, one into each, and at a random place in it. An even step would keep in time with some renewals.
// The sequences of two keys are unrelated.
//
// It is the van der Corput sequence, shuffled and scrambled as in Burley 2020, "Practical Hash-based Owen Scrambling".
func spread(index, key uint64) (share float64) {
	const digits = 53 // of a float64
	earlier := key    // a hash of the digits so far
	for place := range digits {
		shuffled := (index>>place ^ mix(mix(key+uint64(place))^index>>(place+1))) & 1
		earlier = mix(earlier)
		share += math.Ldexp(float64(shuffled^earlier>>63), -1-place)
		earlier += shuffled
	}
	return share
}

// RiskiestRenewal returns for how long a holder had worked at the renewal that ended its longest time without one,
// or 0 if there was no renewal. The holder is the last to enter before the first fault with `after: any`.
func (j Job) RiskiestRenewal(events []history.Event) time.Duration {
	var entry history.Event
	var previous, longestGap, riskiest int64
	for _, e := range events {
		switch {
		case e.Kind == history.Entered:
			entry, previous, longestGap, riskiest = e, e.At, 0, 0
		case e.Kind == history.Renewed && history.Process(e.Client) == history.Process(entry.Client):
			// Of equal gaps the first is the worst, because most work is left.
			if gap := e.At - previous; gap > longestGap+int64(Travel(j.Scenario)) {
				longestGap, riskiest = gap, e.At-entry.At
			}
			previous = e.At
		case e.Kind == history.Fired && j.comesAtAnyMoment(e.Fault):
			return time.Duration(riskiest)
		}
	}
	return 0
}

func (j Job) comesAtAnyMoment(fault string) bool {
	for _, f := range j.Scenario.Faults {
		if f.ID == fault {
			return f.AnyMoment
		}
	}
	return false
}
