package measure

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/lockchaos/simrun/internal/guarantee"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/internal/verdict/thresholds"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/sim/internal/runner"
	"github.com/lockchaos/simrun/sim/internal/runner/limit"
)

// This file checks the thresholds of a lock in a test that measures no guarantee.

// ForThresholds returns as much of the guarantee as decides the lock's thresholds, or nil if ctx has ended or the
// probe has failed. given has the numbers that flags have set.
func (g Guarantee) ForThresholds(ctx context.Context, soFar results.Results, given runner.Changes) (*results.LockGuarantee, error) {
	probed := verdict.TraitsOf(soFar, g.Lock.Name)
	if probed == nil {
		return nil, nil
	}
	traits := *probed
	if given.Lease > 0 && !traits.Fixed {
		traits.Declared = int64(given.Lease)
	}
	g.Lock.MaxWork = cmp.Or(given.Work.Max, g.Lock.MaxWork)
	m := g.newMeasurer(ctx, &traits)
	m.changes = runner.Changes{Renew: given.Renew, Cap: given.Cap, CapTime: given.CapTime}
	m.search.OnRun = func(limit.Run) { m.report(false) }
	measure := func(limits limitsFunc) (*results.LockGuarantee, bool) {
		measured := m.measure(limits)
		m.tabulate(&measured, sightingsOf(soFar, verdict.SweepOf(soFar, g.Lock.Name), g.Lock.Name))
		judged := thresholds.Check{Lock: g.Lock, Guarantee: measured, Traits: traits}.Judge()
		return &measured, slices.ContainsFunc(judged, func(t results.Threshold) bool { return t.Status == results.ThresholdMissed })
	}
	measured, isMissed := measure(m.limitsAtThresholds)
	if isMissed {
		measured, _ = measure(m.limitsForAdvice)
	}
	m.report(true)
	if ctx.Err() != nil {
		return nil, nil
	}
	return measured, m.search.Err()
}

// limitsAtThresholds tries each fault that a threshold names at that length.
func (m *measurer) limitsAtThresholds(c guarantee.Case, work results.Limit) (all []results.Limit) {
	for _, c.Kind = range guarantee.Faults {
		needed := m.neededLength(c.Kind)
		if needed == 0 {
			continue
		}
		longest := needed + limit.Lead(needed, guarantee.Latency)
		if m.holds.Margin > 0 { // only a run with harm shows how much room jitter needs
			longest = m.longestFault(c.Kind, work)
		}
		all = append(all, m.limitOfOneHolder(c, longest.Round(time.Millisecond)))
	}
	return append(all, m.neededWait()...)
}

// limitsForAdvice finds the limits from which a lease that meets all thresholds is computed.
func (m *measurer) limitsForAdvice(c guarantee.Case, work results.Limit) (all []results.Limit) {
	for _, c.Kind = range guarantee.Faults {
		if m.neededLength(c.Kind) > 0 || c.Kind == guarantee.ClockJump {
			all = append(all, m.limitOfOneHolder(c, m.longestFault(c.Kind, work)))
		}
	}
	return append(all, m.neededWait()...)
}

// neededLength returns the threshold for a kind of fault, or 0.
func (m *measurer) neededLength(kind guarantee.Kind) time.Duration {
	switch {
	case kind == guarantee.Pause:
		return m.Lock.Thresholds.Pause
	case kind.IsOutage():
		return m.Lock.Thresholds.Outage
	}
	return 0
}

// neededWait measures the wait after a crash, if it has a threshold.
func (m *measurer) neededWait() []results.Limit {
	if m.Lock.Thresholds.Wait == 0 {
		return nil
	}
	return []results.Limit{m.waitAfterCrash()}
}
