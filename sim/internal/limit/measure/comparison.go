package measure

import (
	"context"
	"slices"
	"time"

	"github.com/lockchaos/simrun/internal/guarantee"
	"github.com/lockchaos/simrun/internal/guarantee/statement"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/lockinfo"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/runner"
)

// This file runs a lock beside the reference locks, at its own lease and work, to show whether renewals would help it.

// comparedSeeds is small, because each case times its fault.
const comparedSeeds = 2

// faultyLeases bounds the work of a case with a fault, in leases. More would only repeat the renewals.
const faultyLeases = 10

// longestOutage bounds the cost of a comparison: the reference locks retry their renewals throughout an outage.
const longestOutage = 5 * time.Minute

// Compare returns the comparison for the lock's guarantee in soFar. It returns nil if there is none, or if the
// reference locks could not replace the lock. After an interrupt, the comparison has the cases that are complete.
func (g Guarantee) Compare(ctx context.Context, soFar results.Results) (*results.LockComparison, error) {
	stated, t := soFar.GuaranteeOf(g.Lock.Name), verdict.TraitsOf(soFar, g.Lock.Name)
	if stated == nil || t == nil || !isComparable(g.Lock, t, *stated) {
		return nil, nil
	}
	locks := append([]string{g.Lock.Name}, statement.References()...)
	plan := runner.Plan{
		Strategies: func(*scenarios.Scenario) []string { return locks },
		Own:        []lockinfo.Lock{g.Lock}, First: 1, Count: comparedSeeds, KeepRests: true, MayVary: true,
	}
	calm := guarantee.FaultFree(t, g.Lock.Quorum)
	calm.Work = comparedWork(g.Lock, calm.Lease, *stated)
	cases := comparedCases(calm, g.comparedPause(ctx, t, calm, *stated))
	for _, c := range cases {
		in, err := inputOf(c)
		if err != nil {
			return nil, nil // some leases leave no valid time for a fault, and the guarantee stands without a comparison
		}
		plan.Scenarios = append(plan.Scenarios, in)
	}
	o := g.Options
	o.Dir, o.Found = "", nil // the runs leave no histories, and report no defects
	ran, err := runner.Run(ctx, plan, o)
	if err != nil {
		return nil, err
	}
	compared := results.LockComparison{WorkMS: ms(calm.Work), Renews: t.HasRenewals(), Interrupted: len(ran.NotRun) > 0}
	for _, sc := range ran.Judged() {
		if !slices.ContainsFunc(ran.NotRun, func(n results.NotRun) bool { return n.Scenario == sc.Name }) {
			compared.Cases = append(compared.Cases, onlyCounts(sc))
		}
	}
	if len(compared.Cases) == 0 {
		return nil, nil
	}
	return &compared, nil
}

// isComparable reports whether the reference locks do the lock's job, and get the same TTL from its cases.
func isComparable(l lockinfo.Lock, t *history.Traits, g results.LockGuarantee) bool {
	isMutex := l.Releases() && l.Permits <= 1 && !l.Quorum && !l.OwnServer
	lease := guarantee.FaultFree(t, l.Quorum).Lease
	return isMutex && !lockinfo.IsBuiltin(l.Name) && !t.Endless && (guarantee.FromMS(g.LeaseMS)-lease).Abs() <= lease/50
}

// comparedWork returns the declared work, or else the longest that the guarantee allows. Both are bounded, because
// each renewal costs time.
func comparedWork(l lockinfo.Lock, lease time.Duration, g results.LockGuarantee) time.Duration {
	if l.MaxWork > 0 {
		return min(testedWork(l, lease), unaskedLeases*lease)
	}
	longest, _ := g.Limit(guarantee.Work)
	return max(min(guarantee.FromMS(longest.SafeMS), polledLeases*lease), guarantee.ShortestWork)
}

// comparedPause returns a pause that watchdog only just survives at any moment. It comes when it does most harm to
// the lock, or else to a lock without renewals, so it separates the locks if any pause does.
func (g Guarantee) comparedPause(ctx context.Context, t *history.Traits, calm guarantee.Case, stated results.LockGuarantee) guarantee.Case {
	c, firstRenewal := calm, calm.Lease/3
	c.Work = min(c.Work, faultyLeases*c.Lease)
	survived := c.Lease - min(c.Work, firstRenewal)
	c.Length = twoDigits(survived - survived/25)
	weakest := c.Work
	if c.Work > c.Lease { // a lock without renewals fails anyway
		weakest = firstRenewal
	}
	if limit, _ := stated.Limit(guarantee.Pause); t.HasRenewals() && limit.BreaksMS > 0 && guarantee.FromMS(limit.BreaksMS) <= c.Length {
		if holds := g.newMeasurer(ctx, t).watch(calm.Work).All; len(holds) > 0 { // an error recurs in the runs of the comparison
			weakest, c.Work = holds[0].Weakest, min(calm.Work, holds[0].Weakest+faultyLeases*c.Lease)
		}
	}
	c.Kind, c.At = guarantee.Pause, max(weakest-max(c.Lease/1000, guarantee.ShortestWork/4), 0).Truncate(time.Millisecond)
	return c
}

// comparedCases returns the cases of a comparison, the one without a fault first.
func comparedCases(calm, pause guarantee.Case) []guarantee.Case {
	beyondLease := (calm.Lease * 3 / 2).Round(time.Millisecond)
	early := func(kind guarantee.Kind, length time.Duration) guarantee.Case {
		c := calm
		c.Kind, c.Length, c.At, c.Work = kind, length, guarantee.ShortestWork/2, min(c.Work, faultyLeases*c.Lease)
		return c
	}
	cases := []guarantee.Case{calm, pause, pause.With(beyondLease)}
	if beyondLease <= longestOutage {
		cases = append(cases, early(guarantee.Partition, beyondLease))
	}
	crash := early(guarantee.Crash, 0)
	crash.Work = guarantee.ShortestWork // the chart subtracts the work from the wait
	cases = append(cases, crash)
	if calm.Work < calm.Lease {
		cases = append(cases, calm.With(beyondLease))
	}
	// The hang outlasts the cap of capped, which is two leases.
	return append(cases, early(guarantee.Hang, 4*calm.Lease))
}

// twoDigits rounds a time down to two digits.
func twoDigits(d time.Duration) time.Duration {
	unit := time.Microsecond
	for d >= 100*unit {
		unit *= 10
	}
	return d.Truncate(unit)
}

// onlyCounts drops all but the counts from the results of a case. Its violations are no findings, and a Go test
// cannot replay a reference lock.
func onlyCounts(sc results.Scenario) results.Scenario {
	c, _ := guarantee.Parse(sc.Name)
	sc.Verdict = results.Pass
	for i, s := range sc.Strategies {
		if !c.Waits() { // a lock-out of 0 would flatter every lock
			s.Price = nil
		}
		if s.Guarantee == results.NotApplicable && s.Sections > 0 { // the lock stopped its holder, which is a result here
			s.Guarantee = results.Holds
		}
		sc.Strategies[i] = results.Strategy{
			Name: s.Name, Verdict: results.Pass, Expectation: results.NotAsked, Guarantee: s.Guarantee, Harm: s.Harm,
			Runs: s.Runs, UnknownRuns: s.UnknownRuns, UnknownReason: s.UnknownReason, NotJudged: s.NotJudged,
			Sections: s.Sections, Aborted: s.Aborted, RejectedWrites: s.RejectedWrites,
			Violations: s.Violations, Price: s.Price, NoFencing: s.NoFencing,
		}
	}
	return sc
}
