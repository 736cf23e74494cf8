package measure

import (
	"context"
	"slices"
	"time"

	"github.com/lockchaos/simrun/internal/guarantee"
	"github.com/lockchaos/simrun/internal/guarantee/thresholds"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/sim/internal/limit"
	"github.com/lockchaos/simrun/sim/internal/runner"
)

// This file checks the thresholds of a lock in a test that measures no guarantee.

// ForThresholds returns as much of the guarantee as decides the lock's thresholds, or nil if ctx has ended or the
// probe has failed. given has the numbers that flags have set.
func (g Guarantee) ForThresholds(ctx context.Context, soFar results.Results, given runner.Changes) (*results.LockGuarantee, error) {
	probed := verdict.TraitsOf(soFar, g.Lock.Name)
	if probed == nil {
		return nil, nil
	}
	m := g.At(ctx, *probed, given).m
	seen := sightingsOf(soFar, verdict.SweepOf(soFar, g.Lock.Name), g.Lock.Name)
	check := m.check(m.limitsAtThresholds, seen)
	if slices.ContainsFunc(check.Judge(), func(t results.Threshold) bool { return t.Status == results.ThresholdMissed }) {
		check = m.check(m.limitsForAdvice, seen)
	}
	m.report(true)
	if ctx.Err() != nil {
		return nil, nil
	}
	return &check.Guarantee, m.search.Err()
}

func (m *measurer) check(limits limitsFunc, seen []sighting) thresholds.Check {
	measured := m.measure(limits)
	m.tabulate(&measured, seen)
	return thresholds.Check{Lock: m.Lock, Guarantee: measured, Traits: m.traits}
}

// limitsAtThresholds tries each fault that a threshold names at that length, until one does harm.
func (m *measurer) limitsAtThresholds(c guarantee.Case, work results.Limit) []results.Limit {
	all := m.neededWait()
	for _, c.Kind = range append([]guarantee.Kind{guarantee.Hang}, guarantee.Faults...) {
		l, isNeeded := results.Limit{Kind: c.Kind}, false
		if length := m.lengthForOneHolder(c.Kind); length > 0 {
			longest, find := m.atLength(c.Kind, length, work, limit.HasTwoHolders)
			l, isNeeded = m.stated(c.Kind, m.lowestLimit(c, longest, find)), true
		}
		isMissed := l.BreaksMS > 0 && l.SafeMS < ms(m.lengthForOneHolder(c.Kind))
		if m.needsHungWait(c.Kind) {
			l, isNeeded = m.limitOfOneHolder(c, m.longestFault(c.Kind, work)), true
		}
		if length := m.lengthForData(c.Kind); length > 0 && !isMissed {
			longest, find := m.atLength(c.Kind, length, work, limit.LosesData)
			l.Data, isNeeded = m.limitOfData(c, longest, find), true
			isMissed = l.Data != nil && l.Data.BreaksMS > 0 && l.Data.SafeMS < ms(length)
		}
		if isNeeded {
			all = append(all, l)
		}
		if isMissed {
			break
		}
	}
	return all
}

// atLength returns the search that shows whether a fault of some length does a harm, and the longest fault of its series.
func (m *measurer) atLength(kind guarantee.Kind, length time.Duration, work results.Limit, harms func(limit.Run) bool) (time.Duration, finder) {
	longest, find := (length + limit.Lead(length, guarantee.Latency)).Round(time.Millisecond), m.search.Try
	if m.holds.Margin > 0 { // only a run with harm shows how much room jitter needs
		longest, find = m.longestFault(kind, work), m.search.Find
	}
	return longest, func(s limit.Series) limit.Limit {
		s.Harms = harms
		return find(s)
	}
}

// limitsForAdvice finds the limits from which a lease that meets all thresholds is computed.
func (m *measurer) limitsForAdvice(c guarantee.Case, work results.Limit) (all []results.Limit) {
	outages := m.belowLeastSoFar()
	for _, c.Kind = range append(slices.Clip(guarantee.Faults), guarantee.Hang) {
		switch longest := m.longestFault(c.Kind, work); {
		case m.lengthForData(c.Kind) > 0:
			all = append(all, m.limitOfFault(c, longest))
		case m.lengthForOneHolder(c.Kind) > 0 && c.Kind.IsOutage():
			all = append(all, m.stated(c.Kind, m.lowestLimit(c, longest, outages)))
		case m.lengthForOneHolder(c.Kind) > 0, m.needsHungWait(c.Kind), c.Kind == guarantee.ClockJump:
			all = append(all, m.limitOfOneHolder(c, longest))
		}
	}
	return append(all, m.neededWait()...)
}

// belowLeastSoFar returns a search for several series, of which only the least limit counts.
func (m *measurer) belowLeastSoFar() finder {
	var least limit.Limit
	return func(s limit.Series) limit.Limit {
		below, mayBeLower := s.Below(least)
		if !mayBeLower {
			return limit.Limit{}
		}
		found := m.search.Find(below)
		least = limit.Lower(least, found)
		return found
	}
}

// lengthForOneHolder returns the threshold up to which a kind of fault must leave one holder, or 0.
func (m *measurer) lengthForOneHolder(kind guarantee.Kind) time.Duration {
	switch {
	case kind == guarantee.Pause:
		return m.Lock.Thresholds.Pause
	case kind.IsOutage():
		return m.Lock.Thresholds.Outage
	case kind == guarantee.ClockJump:
		return m.Lock.Thresholds.ClockJump
	}
	return 0
}

// lengthForData returns the threshold up to which it must lose no update, or 0.
func (m *measurer) lengthForData(kind guarantee.Kind) time.Duration {
	if !slices.Contains(thresholds.DataFaults, kind) {
		return 0
	}
	return m.Lock.Thresholds.Data
}

// needsHungWait reports whether a threshold needs the limit of a hang, which shows when a hung holder loses its key.
func (m *measurer) needsHungWait(kind guarantee.Kind) bool {
	return kind == guarantee.Hang && m.Lock.Thresholds.Hang > 0
}

// neededWait measures the wait after a crash, if a threshold needs it. That after a hang ends in the same way.
func (m *measurer) neededWait() []results.Limit {
	if m.Lock.Thresholds.Wait == 0 && m.Lock.Thresholds.Hang == 0 {
		return nil
	}
	return []results.Limit{m.waitAfterCrash()}
}
