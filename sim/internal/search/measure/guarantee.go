// Package measure computes what a lock guarantees. Package guarantee defines its cases.
package measure

import (
	"cmp"
	"context"
	"time"

	"github.com/lockchaos/simrun/internal/guarantee"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/lockinfo"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/runner"
)

// Seeds is the number of seeds behind each number of a guarantee.
const Seeds = 3

// jitterSeeds replaces Seeds if those disagree.
const jitterSeeds = 30

const nobodyEntered = "nobody got the lock"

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
	m := &measurer{Guarantee: g, ctx: ctx, traits: *traits, calm: guarantee.FaultFree(traits, g.Lock.Quorum), through: map[guarantee.Kind][]string{}}
	measured := m.measure()
	proofs := m.prove()
	m.report(true)
	switch {
	case ctx.Err() != nil:
		return verdict.Facts{Interrupted: true}, nil
	case m.err != nil:
		return verdict.Facts{}, m.err
	case len(proofs.Scenarios) > 0:
		return proofs, nil
	}
	m.tabulate(&measured, sightingsOf(soFar, verdict.SweepOf(soFar, name), name))
	return verdict.Facts{Limits: []verdict.Limits{{Lock: g.Lock, Measured: measured}}}, nil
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

// measure finds all limits. It first finds the longest work with one holder, and then tries the faults during such work.
func (m *measurer) measure() results.LockGuarantee {
	g := results.LockGuarantee{Strategy: m.Lock.Name, MaxWorkMS: ms(m.Lock.MaxWork)}
	if m.traits.KeyPerTick { // it keeps no two holders apart, so it has no such limits
		g.WorkMS = g.MaxWorkMS
		return g
	}
	longest, work := m.limitOfWork()
	g.Limits, g.WorkMS = []results.Limit{longest}, ms(work)
	c := m.calm
	c.Work = work
	w := m.weakestHold(c)
	if w.hold == nil {
		for _, kind := range append([]guarantee.Kind{guarantee.Crash}, lastingFaults...) {
			g.Limits = append(g.Limits, results.Limit{Kind: kind, Unknown: w.unknown})
		}
	} else {
		g.LeaseMS = ms(w.hold.Lease.Round(time.Millisecond))
		g.Limits = append(g.Limits, m.limitsOfFaults(w, longest)...)
	}
	if m.calm.Polled {
		g.LeaseMS = ms(m.traits.ShorterLease(time.Duration(m.traits.Declared)))
	}
	m.markUnknownOnOlderKey(g.Limits)
	g.Runs = len(m.played)
	return g
}

// lastingFaults are the kinds that have a length, and can begin at any moment.
var lastingFaults = []guarantee.Kind{guarantee.Pause, guarantee.Partition, guarantee.LateGrant, guarantee.Reset, guarantee.ClockJump}

func (m *measurer) limitsOfFaults(w weakness, work results.Limit) (all []results.Limit) {
	m.acquireTime = cmp.Or(w.hold.Locked, w.hold.Entered)
	for _, kind := range lastingFaults {
		all = append(all, m.limitOfFault(kind, w))
	}
	all = append(all, m.waitAfterCrash(w), m.limitOfHang(w, work), m.limitOfEviction(w))
	m.reconnect = m.waitBeforeReconnect(w.seed)
	if stop := m.limitOfStop(); stop.BreaksMS > 0 {
		all = append(all, stop)
	}
	return all
}

// longestFault returns the length up to which a kind of fault is tried: two leases, or a higher threshold.
func (m *measurer) longestFault(kind guarantee.Kind, lease time.Duration) time.Duration {
	needs := m.Lock.Thresholds
	needed := map[guarantee.Kind]time.Duration{guarantee.Pause: needs.Pause, guarantee.Partition: needs.Outage, guarantee.Reset: needs.Outage}[kind]
	return max(2*lease, (needed + time.Millisecond - 1).Truncate(time.Millisecond))
}

// limitOfWork finds the longest work that has one holder without a fault. It also returns the work for the other limits.
func (m *measurer) limitOfWork() (results.Limit, time.Duration) {
	c, declared := m.calm, testedWork(m.Lock, m.calm.Lease)
	leases := time.Duration(unaskedLeases)
	if c.Polled || !m.traits.HasRenewals() {
		leases = polledLeases
	}
	c.Work = min(max(leases*c.Lease, declared), guarantee.LongestTime)
	tries := []time.Duration{c.Work}
	first := m.play(c, 1)
	if first.hold != nil && first.hold.Lasted > 0 {
		tries = append(around(first.hold.Lasted), c.Work)
	}
	most := guarantee.LongestTime
	if m.Lock.Permits > 1 && !m.traits.HasRenewals() { // the probe has seen the shortest life of a permit
		most = m.traits.ShorterLease(most)
	}
	l := m.find(c.Kind, series{at: varying(c), seed: 1, tries: tries, most: most})
	declaresCap := m.traits.Cap.Meant || m.Lock.MaxHold > 0 || m.Lock.Spec // a spec has no other cap than max-renewals
	l.Meant = l.BreaksMS > 0 && (declaresCap || first.hold != nil && first.hold.ReportsCap)
	safe, breaks := guarantee.FromMS(l.SafeMS), guarantee.FromMS(l.BreaksMS)
	switch {
	case m.Lock.MaxWork > 0 && (breaks == 0 || declared < breaks):
		return l, declared
	case !m.traits.HasRenewals(): // the work and the fault then share one limit
		return l, guarantee.ShortestWork
	case breaks > 0:
		return l, max(safe, guarantee.ShortestWork)
	}
	return l, polledLeases * c.Lease
}

// afterEntry returns the timed case whose fault begins as soon as A works.
func afterEntry(kind guarantee.Kind, w weakness) guarantee.Case {
	c := w.Case
	c.Kind, c.Timed, c.At = kind, true, (w.hold.Entered + guarantee.ShortestWork/4).Truncate(time.Millisecond)
	return c
}

// limitOfHang finds for how long work can be stuck, and deaf to its lock, before another client enters.
func (m *measurer) limitOfHang(w weakness, work results.Limit) results.Limit {
	c := afterEntry(guarantee.Hang, w)
	c.Work = guarantee.ShortestWork
	longest := max(guarantee.FromMS(work.SafeMS), guarantee.FromMS(work.BreaksMS).Round(w.lease)+polledLeases*w.lease).Round(time.Millisecond)
	s := series{at: varying(c), seed: w.seed, tries: append(around(w.lease), longest)}
	if hold := m.play(with(c, longest), w.seed).hold; hold != nil && hold.Exposed > c.At {
		s.tries = append(around(hold.Exposed-c.At), longest)
	}
	if c.Polled && !m.traits.HasRenewals() { // the probe has seen the shortest life of a permit
		s.most = w.lease
	}
	return m.find(c.Kind, s)
}

// limitOfEviction finds out whether the loss of its keys gives the lock two holders.
func (m *measurer) limitOfEviction(w weakness) results.Limit {
	c := afterEntry(guarantee.Eviction, w)
	c.Work = max(min(c.Work, w.lease/10), 2*guarantee.ShortestWork+2*w.hold.Entered).Truncate(time.Millisecond)
	run := m.contest(c, w.seed)
	return results.Limit{Kind: c.Kind, Harm: run.harm, Unknown: run.unknown, Replay: m.replay(run.trial)}
}

// limitOfStop finds how soon work must stop once its lock has cancelled it. It is zero if the lock never did.
func (m *measurer) limitOfStop() results.Limit {
	run := m.hurried
	if run.hold == nil {
		return results.Limit{}
	}
	at := func(value time.Duration, _ uint64) guarantee.Case {
		c := run.Case
		c.Rollback = value
		return c
	}
	grace := run.hold.Grace
	return m.find(guarantee.Stop, series{at: at, seed: run.seed, tries: append(around(grace), grace+run.Lease), most: grace})
}

func ms(d time.Duration) float64 { return float64(d) / 1e6 }
