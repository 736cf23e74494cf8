// Package measure computes what a lock guarantees. Package guarantee defines its cases, and package wording its words.
package measure

import (
	"cmp"
	"context"
	"time"

	"github.com/lockchaos/simrun/internal/guarantee"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/history/check"
	"github.com/lockchaos/simrun/internal/report/wording"
	"github.com/lockchaos/simrun/internal/strategy/lockinfo"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/runner"
)

// Seeds is the number of seeds behind each number of a guarantee.
const Seeds = 3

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

// AddTo adds the guarantee to the results of the lock's whole test, if the lock has passed it. After an interrupt,
// it marks the results as incomplete instead.
func (g Guarantee) AddTo(ctx context.Context, r *results.Results) error {
	v := wording.ReviewOf(*r, g.Lock.Name)
	if r.Interrupted || !v.Passes() || wording.VerdictOf(*r, g.Lock.Name) != results.Pass || v.Probed == nil {
		return nil
	}
	m := &measurer{Guarantee: g, ctx: ctx, traits: *v.Probed, calm: calmCase(g.Lock, v.Probed)}
	measured := m.measure()
	m.report(true)
	switch {
	case ctx.Err() != nil:
		r.Interrupted, r.Verdict = true, r.Verdict.Worse(results.Unknown)
	case m.err != nil:
		return m.err
	default:
		r.Guarantees = append(r.Guarantees, v.State(measured, g.Lock))
	}
	return nil
}

// DeclaredWork returns the scenarios that run a lock with its own lease and its declared work, with and without
// a crash. It returns none if the lock declares no work. t may be nil.
func DeclaredWork(l lockinfo.Lock, t *history.Traits) []runner.Input {
	if l.MaxWork == 0 || t == nil || t.Barred != "" || t.SharedClient {
		return nil
	}
	c := calmCase(l, t)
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

// calmCase returns the case of a lock without a fault, and without work.
func calmCase(l lockinfo.Lock, t *history.Traits) guarantee.Case {
	lease := cmp.Or(time.Duration(t.Declared), t.FixedLease(), history.UsualLease)
	return guarantee.Case{
		Kind: guarantee.Work, Lease: lease.Round(time.Microsecond),
		Polled: !t.Keyed || t.Endless && t.TakesOver, Quorum: l.Quorum,
	}
}

// testedWork returns the declared work, within the bounds of a case.
func testedWork(l lockinfo.Lock, lease time.Duration) time.Duration {
	return max(min(l.MaxWork, declaredLeases*min(lease, time.Hour)), guarantee.ShortestWork).Round(time.Microsecond)
}

func inputOf(c guarantee.Case) (runner.Input, error) {
	sc, err := scenarios.Load(c.Name())
	return runner.Input{Scenario: sc}, err
}

// measure finds all limits. It first finds the longest safe work, and then tries the faults during such work.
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
	hold, seed, unknown := m.weakestHold(c)
	for _, kind := range m.faults() {
		if c.Kind = kind; hold == nil {
			g.Limits = append(g.Limits, results.Limit{Kind: kind, Unknown: unknown})
		} else {
			g.Limits = append(g.Limits, m.limitOfFault(c, *hold, seed))
		}
	}
	if hold != nil {
		g.LeaseMS = ms(hold.Lease.Round(time.Millisecond))
	}
	if m.calm.Polled {
		g.LeaseMS = ms(m.traits.ShorterLease(time.Duration(m.traits.Declared)))
	}
	g.Runs = m.runs
	return g
}

// faults lists the kinds of fault that can matter to the lock.
func (m *measurer) faults() []guarantee.Kind {
	kinds := []guarantee.Kind{guarantee.Pause, guarantee.Partition}
	// Elsewhere no single reply grants the lock, or no key shows that it came late.
	if !m.calm.Polled && !m.Lock.Quorum {
		kinds = append(kinds, guarantee.LateGrant)
	}
	if m.traits.HasRenewals() {
		kinds = append(kinds, guarantee.Reset)
	}
	return append(kinds, guarantee.ClockJump, guarantee.Crash)
}

// limitOfWork finds the longest work that is safe without a fault. It also returns the work for the other limits.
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
	l := m.search(c, 1, tries, most)
	declaresCap := m.traits.Cap.Meant || m.Lock.MaxHold > 0 || m.Lock.Spec // a spec has no other cap than max-renewals
	l.Meant = l.BreaksMS > 0 && (declaresCap || first.hold != nil && first.hold.ReportsCap)
	safe, breaks := fromMS(l.SafeMS), fromMS(l.BreaksMS)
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

// weakestHold returns the hold with the least slack among some runs without a fault, and its seed. If a run shows
// no hold, it says why.
func (m *measurer) weakestHold(c guarantee.Case) (weakest *guarantee.Hold, seed uint64, unknown string) {
	for s := uint64(1); s <= Seeds; s++ {
		run := m.play(c, s)
		if run.hold == nil {
			return nil, 0, cmp.Or(run.unknown, "nobody got the lock")
		}
		if weakest == nil || run.hold.Slack < weakest.Slack-weakest.Slack/200 {
			weakest, seed = run.hold, s
		}
	}
	return weakest, seed, ""
}

// limitOfFault finds the longest fault that is safe at the worst moment of a hold.
func (m *measurer) limitOfFault(c guarantee.Case, hold guarantee.Hold, seed uint64) results.Limit {
	if c.Kind == guarantee.Crash {
		return m.waitAfterCrash(c, hold)
	}
	lease := cmp.Or(hold.Lease, m.traits.ShorterLease(c.Lease))
	// The fault must come before the request that ends the weak moment is sent.
	lead := max(lease/1000, guarantee.ShortestWork/4)
	if c.Kind != guarantee.LateGrant {
		c.At = max(hold.Weakest-lead, 0).Truncate(time.Millisecond)
	}
	if c.Kind == guarantee.ClockJump && c.Polled { // right after the last renewal, so that B has time for a poll
		c.At = (max(hold.Weakest-lease+hold.Slack, 0) + lead).Truncate(time.Millisecond)
	}
	c.Work = min(c.Work, c.At+polledLeases*lease)
	// A lock may guard against long faults alone, so shorter ones are tried as well.
	tries := append(around(hold.Slack+lead), lease-lease/50, 2*lease)
	if c.Kind == guarantee.LateGrant { // A then enters just after B, however short their work is
		tries = append(tries, lease+guarantee.ShortestWork/2)
	}
	most := guarantee.LongestTime
	if c.Polled && hold.Slack > 0 { // B's last poll may come well before the lease ends
		most = hold.Slack + lead
	}
	return m.search(c, seed, tries, most)
}

// waitAfterCrash measures how long B waits if A crashes when its key has most time left.
func (m *measurer) waitAfterCrash(c guarantee.Case, hold guarantee.Hold) results.Limit {
	c.At = (hold.Strongest + guarantee.ShortestWork/2).Truncate(time.Millisecond)
	c.Work = c.At + guarantee.ShortestWork
	l := results.Limit{Kind: c.Kind}
	for seed := uint64(1); seed <= Seeds; seed++ {
		switch run := m.play(c, seed); {
		case run.hold == nil || run.hold.Waited == 0 && run.unknown != "" && !m.traits.HasNoLease():
			return results.Limit{Kind: c.Kind, Unknown: cmp.Or(run.unknown, "nobody got the lock")}
		case run.hold.Waited == 0:
			return results.Limit{Kind: c.Kind, Harm: check.LockedOut, Replay: m.replay(c, seed)}
		case ms(run.hold.Waited) > l.SafeMS:
			l.SafeMS, l.Replay = ms(run.hold.Waited), m.replay(c, seed)
		}
	}
	return l
}

// around returns a time just below an estimate, and one just above it.
func around(estimate time.Duration) []time.Duration {
	return []time.Duration{estimate - estimate/200, estimate + estimate/200 + guarantee.ShortestWork/4}
}

func ms(d time.Duration) float64 { return float64(d) / 1e6 }

func fromMS(ms float64) time.Duration { return time.Duration(ms * 1e6).Round(time.Microsecond) }
