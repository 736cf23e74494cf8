// Package measure computes what a lock guarantees. Package guarantee defines its cases.
package measure

import (
	"context"
	"slices"
	"time"

	"github.com/lockchaos/simrun/internal/base/tally"
	"github.com/lockchaos/simrun/internal/guarantee"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/lockinfo"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/limit"
	"github.com/lockchaos/simrun/sim/internal/runner"
)

// The longest work that a guarantee tries, in leases.
const (
	declaredLeases = 10_000 // if the user declares that much
	unaskedLeases  = 100
	polledLeases   = 3 // if a waiter has to poll all the time
)

// Guarantee measures the limits of a lock. Package guarantee defines the cases.
type Guarantee struct {
	Lock    lockinfo.Lock
	Options runner.Options // with a Pool
}

// Measure returns the limits of a lock, if it has passed the whole test whose results are soFar. If a run proves a
// defect that is not accepted, it returns that run as a scenario instead.
func (g Guarantee) Measure(ctx context.Context, soFar results.Results) (verdict.Facts, error) {
	name := g.Lock.Name
	traits := verdict.TraitsOf(soFar, name)
	if soFar.Interrupted || verdict.OfLock(soFar, name) != results.Pass || traits == nil {
		return verdict.Facts{}, nil
	}
	tally.Note(tally.WholeTest)
	m := g.newMeasurer(ctx, traits)
	m.search.OnRun = m.note
	measured := m.measure(m.limitsOfFaults)
	proofs := m.prove(ctx)
	m.report(true)
	switch {
	case ctx.Err() != nil:
		return verdict.Facts{Interrupted: true}, nil
	case m.search.Err() != nil:
		return verdict.Facts{}, m.search.Err()
	case len(proofs.Scenarios) > 0:
		return proofs, nil
	}
	m.tabulate(&measured, sightingsOf(soFar, verdict.SweepOf(soFar, name), name))
	return verdict.Facts{Limits: []verdict.Limits{{Lock: g.Lock, Measured: measured}}}, nil
}

func (g Guarantee) newMeasurer(ctx context.Context, traits *history.Traits) *measurer {
	return &measurer{
		Guarantee: g, search: limit.New(ctx, g.Options.Pool, g.Lock), traits: *traits, calm: guarantee.FaultFree(traits, g.Lock.Quorum),
		loaded: map[guarantee.Case]limit.Scenario{}, flags: map[string]string{}, replayed: map[string]limit.Run{}, through: map[guarantee.Kind][]string{},
	}
}

// DeclaredWork returns the scenarios that run a lock with its own lease and its declared work, with and without
// a crash. It returns none if the lock declares no work. t may be nil.
func DeclaredWork(l lockinfo.Lock, t *history.Traits) []runner.Input {
	if l.MaxWork == 0 || t == nil || t.Barred != "" || t.SharedClient {
		return nil
	}
	c := guarantee.FaultFree(t, l.Quorum)
	c.Declared, c.Work = true, testedWork(l, c.Lease)
	crash := c
	crash.Kind, crash.At = guarantee.Crash, (min(c.Work, c.Lease) / 2).Round(time.Microsecond)
	// Work that only just fits shows its harm after a short pause.
	if beyond := c.Lease + c.Lease/20; !t.HasRenewals() && !history.FitsLease(int64(c.Work), int64(c.Lease)) && c.Work < beyond {
		c.Kind, c.Length, c.At = guarantee.Pause, (beyond - c.Work).Round(time.Microsecond), (c.Lease / 10).Round(time.Microsecond)
	}
	in, err := inputOf(c)
	if err != nil { // the lease is no valid time, and other scenarios report that
		return nil
	}
	if crashed, err := inputOf(crash); err == nil && !c.Polled && l.Releases() {
		return []runner.Input{in, crashed}
	}
	return []runner.Input{in}
}

// testedWork returns the declared work, within the bounds of a case.
func testedWork(l lockinfo.Lock, lease time.Duration) time.Duration {
	return max(min(l.MaxWork, declaredLeases*min(lease, time.Hour)), guarantee.ShortestWork).Round(time.Microsecond)
}

func inputOf(c guarantee.Case) (runner.Input, error) {
	sc, err := scenarios.Load(c.Name())
	return runner.Input{Scenario: sc}, err
}

// limitsFunc finds limits of faults in the case for any moment. work is the limit without a fault.
type limitsFunc func(c guarantee.Case, work results.Limit) []results.Limit

// measure first finds the longest work with one holder, and then tries faults during such work.
func (m *measurer) measure(limitsOfFaults limitsFunc) results.LockGuarantee {
	g := results.LockGuarantee{Strategy: m.Lock.Name, MaxWorkMS: ms(m.Lock.MaxWork)}
	if m.traits.KeyPerTick { // it keeps no two holders apart, so it has no such limits
		g.WorkMS = g.MaxWorkMS
		return g
	}
	longest, work := m.limitOfWork()
	watched := m.watch(work)
	c := m.atAnyMoment(work, watched)
	if g.Limits, g.WorkMS = []results.Limit{longest}, ms(work); !g.CoversDeclaredWork() {
		g.WorkMS = ms(c.Work)
	}
	if sc, err := m.scenarioOf(c); err == nil {
		m.holds = m.search.Holds(sc, 0)
	} else {
		m.search.Fail(err)
	}
	m.watchedWork, m.hangWork, m.strongest = work, c.Work, limit.Stronger(m.holds.Strongest, watched.Strongest)
	if len(m.holds.All) == 0 {
		for _, kind := range append([]guarantee.Kind{guarantee.Crash}, guarantee.Faults...) {
			g.Limits = append(g.Limits, results.Limit{Kind: kind, Unknown: m.holds.Unknown})
		}
	} else {
		g.LeaseMS = ms(m.holds.All[0].Lease.Round(time.Millisecond))
		g.Limits = append(g.Limits, limitsOfFaults(c, longest)...)
	}
	if m.calm.Polled && !m.traits.TakesStandingKey {
		g.LeaseMS = ms(m.traits.ShorterLease(time.Duration(m.traits.Declared)))
	}
	m.markUnknownOnOlderKey(g.Limits)
	g.Runs = m.search.Runs()
	return g
}

// watch returns the lock's first hold with some work, and without a fault.
func (m *measurer) watch(work time.Duration) limit.Holds {
	sc, err := m.scenarioOf(m.calm.AtAnyMoment(work))
	if m.search.Fail(err); err != nil {
		return limit.Holds{}
	}
	return m.search.FirstHold(sc, 0)
}

// atAnyMoment returns the case for faults during some work. It leaves out the leases in which the watched hold only
// repeats its renewals.
func (m *measurer) atAnyMoment(work time.Duration, watched limit.Holds) guarantee.Case {
	var settled time.Duration
	if len(watched.All) > 0 {
		settled = watched.All[0].Settled().Truncate(m.calm.Lease)
	}
	return m.calm.AtAnyMoment(min(work, settled+polledLeases*m.calm.Lease))
}

func (m *measurer) limitsOfFaults(c guarantee.Case, work results.Limit) (all []results.Limit) {
	for i, kind := range guarantee.Faults {
		c.Kind, m.partsLeft = kind, len(guarantee.Faults)-i
		all = append(all, m.limitOfFault(c, m.longestFault(c.Kind, work)))
	}
	c.Kind, m.partsLeft = guarantee.Hang, 0
	all = append(all, m.waitAfterCrash(), m.limitOfFault(c, m.longestFault(c.Kind, work)), m.limitOfEviction(c))
	if m.traits.Starves {
		all = append(all, m.limitOfBlock(c, all[slices.Index(guarantee.Faults, guarantee.Pause)]))
	}
	m.reconnect = m.waitBeforeReconnect()
	if stop := m.limitOfStop(); stop.BreaksMS > 0 {
		all = append(all, stop)
	}
	return all
}

// limitOfWork finds the longest work that has one holder without a fault. It also returns the work for the other limits.
func (m *measurer) limitOfWork() (results.Limit, time.Duration) {
	c, declared := m.calm, testedWork(m.Lock, m.calm.Lease)
	leases := time.Duration(unaskedLeases)
	if c.Polled || !m.traits.HasRenewals() {
		leases = polledLeases
	}
	longest := min(max(leases*c.Lease, declared), guarantee.LongestTime)
	s := limit.OfOneRun(1, m.scenarioOf, longest, c.With)
	s.Harms = func(run limit.Run) bool { return limit.HasTwoHolders(run) || run.Aborted > 0 } // a fault may stop the holder, but its work alone may not
	if !m.traits.HasRenewals() {
		s.Likely = int64(m.traits.ShorterLease(c.Lease))
	}
	if m.Lock.Permits > 1 && !m.traits.HasRenewals() { // the probe has seen the shortest life of a permit
		s.Most = int64(m.traits.ShorterLease(guarantee.LongestTime))
	}
	found := m.search.Find(s)
	l := m.stated(c.Kind, found)
	declaresCap := m.traits.Cap.Meant || m.Lock.MaxHold > 0 || m.Lock.Spec // a spec has no other cap than max-renewals
	l.Meant = l.BreaksMS > 0 && (declaresCap || found.Culprit.Hold != nil && found.Culprit.Hold.ReportsCap)
	safe, breaks := guarantee.FromMS(l.SafeMS), guarantee.FromMS(l.BreaksMS)
	switch {
	case m.Lock.MaxWork > 0 && (breaks == 0 || declared < breaks):
		return l, declared
	case !m.traits.HasRenewals(): // the work and the fault then share one limit
		return l, guarantee.ShortestWork
	case breaks > 0:
		return l, max(safe, guarantee.ShortestWork)
	}
	return l, max(safe, polledLeases*c.Lease)
}

func ms(d time.Duration) float64 { return float64(d) / 1e6 }
