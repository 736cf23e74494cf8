package engine

import (
	"cmp"
	"slices"
	"time"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/base/limits"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/lockinfo"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/strategy"
)

// This file decides which polls the waiters of a run may skip.

// MayRest reports whether the job's waiters may rest.
func (j Job) MayRest() bool { return j.planRests().pause > 0 }

// planRests decides whether and how the waiters rest. The reference locks keep their true polls, because
// people compare their counts.
func (j Job) planRests() restPlan {
	l := j.testedLock()
	s, c, t := j.Scenario, j.Scenario.Client, l.traits
	plan := restPlan{pause: time.Duration(t.Pause), polls: t.Polls, truePolls: j.truePolls(), holderHasTimers: t.Renews || t.NeedsContext || t.Signals}
	plan.seesKey = s.Servers <= 1 && c.Readers == 0 && c.Neighbours == ""
	switch {
	case j.RestTrial.Length > 0:
		plan.longest = j.RestTrial.Length
	case !s.FitToLock && measuresLongLease(s): // each acquire stays as it is, because it decides the limit
		plan.oneKey = plan.seesKey && KeyDecides(j.Strategy, &t)
		return plan
	case !s.FitToLock:
		return restPlan{}
	case pauseBetweenAcquires(s, l) > 0:
		plan.pause, plan.length = cmp.Or(plan.pause, RetryPause), pauseBetweenAcquires(s, l)
		plan.seesKey = plan.seesKey && KeyDecides(j.Strategy, &t)
	case !plan.seesKey:
		return restPlan{}
	}
	// With several keys, only the expiry of the last one is a planned moment. A fast poller has to do with that.
	plan.oneKey = plan.seesKey && (c.Keys <= 1 || t.Polls.AreFast())
	plan.confirms, plan.numbered = j.TruePolls, j.Survey && j.RestTrial.Length == 0
	// Rests change when a lock that counts its tries gives up, so it keeps its polls where that is under test.
	waitsItOut := c.Attempts == 0 && s.Wait > 2*countedTimeout && c.AcquireEnds.Max == 0 && c.RequestDeadline.Max == 0
	needsRests := t.Polls.AreFast() && (waitsItOut || !t.Polls.Counted)
	enoughConnections := c.Pool == 0 || c.Pool >= c.Threads // a Go thread keeps its connection while it rests
	// Each poll of a thread may race with another's on the lock object that they share.
	plan.testsRaces = c.Threads > 1 && len(s.Faults) == 0 && !t.Polls.AreFast()
	plan.inAcquire = plan.seesKey && !plan.numbered && enoughConnections && (t.Patient && s.Wait <= LongWait(s.Lease) || needsRests)
	if t.Overdue > 0 {
		plan.ownTimeout = time.Duration(t.GivesUp)
	}
	return plan
}

// KeyDecides reports whether one key decides who may enter.
func KeyDecides(s strategy.Strategy, t *history.Traits) bool {
	return t.Keyed && s.Releases() && s.Permits <= 1 && s.Serve == nil && s.Holders == nil && !s.Quorum
}

// measuresLongLease reports whether s measures the guarantee of a long lease, and needs no rival that polls throughout.
func measuresLongLease(s *scenarios.Scenario) bool {
	return s.Origin == scenarios.FromGuarantee && s.Lease > LongLease && !slices.Contains(s.Happens, "contended")
}

// pauseBetweenAcquires returns for how long a waiter skips its polls if it would otherwise poll through a lease of
// hours, or through a lease for each section. For other waiters, it returns 0.
func pauseBetweenAcquires(s *scenarios.Scenario, l testedLock) time.Duration {
	hidesCounts := measuresLongLease(s) && lockinfo.IsBuiltin(l.Name) // it runs only beside the user's lock
	if l.traits.Eager || l.Claim || hidesCounts {
		return s.Lease / 30
	}
	return 0
}

// truePolls returns how many polls the waiters send before any of them rests. A waiter's own count, clock or
// backoff shows only in a long wait with true polls. Each test has such waits: those of every fifth seed, in the
// scenarios that do not disturb the lock. Most of the budget goes to those whose work clearly outlasts the lease.
func (j Job) truePolls() int {
	const inLongWork, inOthers = 20_000, 2_000
	s := j.Scenario
	switch work, undisturbed := undisturbedWork(s); {
	case j.TruePolls:
		return limits.Idle
	case j.Seed%5 != 1 || !undisturbed || j.Survey:
		return 0
	case s.Origin == scenarios.FromGuarantee:
	case s.Origin == scenarios.FromLibrary && !s.Library.LongPolling: // a report also runs those without their faults
	case work > s.Lease+s.Lease/3:
		return inLongWork
	}
	return inOthers
}

// undisturbedWork returns how long some holder is sure to work, or false if a fault disturbs the lock. To a lock,
// a holder that hangs only works longer.
func undisturbedWork(s *scenarios.Scenario) (time.Duration, bool) {
	work := s.Work.Min
	for _, f := range s.Faults {
		if f.On != string(history.Entered) || !f.Has(chaos.Hangs) {
			return 0, false
		}
		work = max(work, f.For.Min)
	}
	return work, true
}

// mostRetryGrowth keeps a client's pause between two tries below a second, which no property counts as a lock-out.
const mostRetryGrowth = 10

// fewRefusals is how many tries of a client come at the full rate in any scenario.
const fewRefusals = 20

// countsTries reports whether a scenario tests what a lock does after many failed tries. Their rate does not depend
// on the lease, so neither do the lengths of its faults.
func countsTries(s *scenarios.Scenario) bool { return s.Client.Attempts > fewRefusals }

// retryGrowth returns the factor for those pauses in a long wait. It follows the lease, so a longer lease costs no
// more tries. Each wait for a claim takes a whole lease.
func (j Job) retryGrowth() float64 {
	switch {
	case countsTries(j.Scenario):
		return 1
	case j.Strategy.Claim && j.Scenario.FitToLock:
		return mostRetryGrowth
	}
	return min(j.stretch, mostRetryGrowth)
}

// isDeepInFault reports whether the fault of a limit blocks the client's requests until after even a grown pause.
// Such a fault lasts for leases, and each failed try may leave a clean-up with retries of its own. The tries
// around the fault's end decide a limit, so they keep their usual pauses. The scenario failed-tries has the full rate.
func (a *Actor) isDeepInFault() bool {
	return a.isBlockedUntil != nil && a.isBlockedUntil(a.clock.Now()+(mostRetryGrowth+pausesAwake)*RetryPause)
}
