package engine

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/base/limits"
	"github.com/lockchaos/simrun/internal/guarantee"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/history/check"
	"github.com/lockchaos/simrun/internal/strategy"
	"github.com/lockchaos/simrun/internal/strategy/lockinfo"
	"github.com/lockchaos/simrun/internal/sweep"
	"github.com/lockchaos/simrun/scenarios"
)

// This file decides how a scenario is fitted to its lock.

// Fitted adapts the job to its lock's key. If the scenario allows it, Fitted also scales it to the lock's lease
// and cap, and plans the rests. Scenarios assume one holder, so a semaphore gets one more client for each further
// permit. Otherwise nobody would wait.
func (j Job) Fitted() Job {
	if own := OwnLease(j.Strategy, j.Traits); own > 0 && own != j.Scenario.Lease && j.Scenario.FitToLock {
		j = j.scaled(own)
	}
	j = j.withinCap().withTimeToAcquire().withReleaseInNextHold()
	if j.rests = j.planRests(); j.rests.length > 0 { // such a waiter may oversleep the release
		j = j.withLongerWaits(j.rests.length)
	}
	j = j.withSmallCrowd()
	if j.Strategy.UntilExit {
		j = j.onceEach()
	}
	if j.futile() {
		s := *j.Scenario
		s.Limit = min(s.Limit, 15*time.Second)
		j.Scenario = &s
	}
	j.Strategy = j.Strategy.In(j.Scenario)
	if j.Traits != nil && j.Traits.KeyPerTick {
		j.Strategy.BySections = true
	}
	if j.Traits != nil && j.Traits.Key != "" {
		j.Strategy = j.Strategy.Watching(j.Traits.Key)
	}
	j.Scenario = lockinfo.ForPermits(j.Scenario, j.Strategy.Permits)
	return j
}

// withLongerWaits lets nobody be inside for that much longer, before the clients count as stuck.
func (j Job) withLongerWaits(extra time.Duration) Job { return j.withLongerBounds(extra, "stuck") }

func (j Job) withLongerBounds(extra time.Duration, properties ...string) Job {
	s := *j.Scenario
	s.Bounds = map[string]time.Duration{}
	maps.Copy(s.Bounds, j.Scenario.Bounds)
	for _, property := range properties {
		s.Bounds[property] = time.Duration(check.Bound(j.Header(""), property)) + extra
	}
	j.Scenario = &s
	return j
}

// OwnLease returns the lease to which scenarios are scaled; see [history.Traits.TestedLease].
// It is 0 if the lock follows Env.Lease, or its unit is surely wrong.
func OwnLease(s strategy.Strategy, t *history.Traits) time.Duration {
	return t.TestedLease(s.Lease)
}

// MayRest reports whether the job's waiters may rest.
func (j Job) MayRest() bool { return j.planRests().pause > 0 }

// planRests decides whether and how the waiters rest. The reference locks keep their true polls, because
// people compare their counts.
func (j Job) planRests() restPlan {
	s, c := j.Scenario, j.Scenario.Client
	var t history.Traits
	if j.Traits != nil {
		t = *j.Traits
	}
	plan := restPlan{pause: time.Duration(t.Pause), polls: t.Polls, truePolls: j.truePolls(), holderHasTimers: t.Renews || t.NeedsContext || t.Signals}
	plan.seesKey = s.Servers <= 1 && c.Readers == 0 && c.Neighbours == ""
	measure, isMeasure := guarantee.Parse(s.Name)
	isLongMeasure := isMeasure && !measure.Polled && s.Lease > LongLease
	t.Eager = t.Eager || isLongMeasure && lockinfo.IsBuiltin(j.Strategy.Name) // beside the user's lock, nobody sees its counts
	switch {
	case j.RestTrial.Length > 0:
		plan.longest = j.RestTrial.Length
	case !s.FitToLock && isLongMeasure: // each acquire stays as it is, because it decides the limit
		plan.oneKey = plan.seesKey && KeyDecides(j.Strategy, &t)
		return plan
	case !s.FitToLock:
		return restPlan{}
	case t.Eager || j.Strategy.Claim: // it would poll through a lease of hours, or a lease for each section
		plan.pause, plan.length = cmp.Or(plan.pause, RetryPause), s.Lease/30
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

// LongWaits names the built-in scenarios whose waiters keep their polls through a long wait.
var LongWaits = []string{"expiry", "overrun", "hung-holder", "drain"}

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
	case isInLibrary(s.Name) && !slices.Contains(LongWaits, s.Name): // a report also runs those without their faults
	case work > s.Lease+s.Lease/3:
		return inLongWork
	}
	return inOthers
}

func isInLibrary(scenario string) bool {
	return !strings.HasPrefix(scenario, sweep.Prefix) && scenarios.Text(scenario) != nil
}

// undisturbedWork returns how long some holder is sure to work, or false if a fault disturbs the lock. To a lock,
// a holder that hangs only works longer.
func undisturbedWork(s *scenarios.Scenario) (time.Duration, bool) {
	work := s.Work.Min
	for _, f := range s.Faults {
		if f.On != string(history.Entered) || !slices.Contains(f.Effects(), chaos.Hangs) {
			return 0, false
		}
		work = max(work, f.For.Min)
	}
	return work, true
}

// mostRetryGrowth keeps a client's pause between two tries below a second, which no property counts as a lock-out.
const mostRetryGrowth = 10

// retryGrowth returns the factor for those pauses in a long wait. It follows the lease, so a longer lease costs no
// more tries. Each wait for a claim takes a whole lease.
func (j Job) retryGrowth() float64 {
	if j.Strategy.Claim && j.Scenario.FitToLock {
		return mostRetryGrowth
	}
	return min(j.stretch, mostRetryGrowth)
}

// withSmallCrowd shrinks the crowd of a built-in scenario if clients are costly: each of an adapter's may load a whole
// application, each of a claim's takes a lease, and with costly sites each slows all others down.
// They arrive closer together, so that as many pairs meet.
func (j Job) withSmallCrowd() Job {
	const crowd = 8
	s, costly := *j.Scenario, j.Strategy.HasShim() || j.Strategy.Claim || j.Traits != nil && j.Traits.CostlySites
	if !costly || !s.FitToLock || s.File != "" || s.Clients <= crowd {
		return j
	}
	s.Think = rangeTimes(s.Think, float64(crowd*crowd)/float64(s.Clients*s.Clients))
	s.Clients, s.MinSections = crowd, s.MinSections*crowd/s.Clients
	j.Scenario = &s
	return j
}

// onceEach returns the job for clients that hold the lock once. Each handover takes a lease, so a crowd becomes a few.
func (j Job) onceEach() Job {
	const few = 4
	s := *j.Scenario
	if s.FitToLock && s.Client.Readers == 0 {
		s.Clients = min(s.Clients, few)
	}
	s.Sections, s.MinSections = 1, 1
	j.Scenario = &s
	return j
}

// futile reports whether hours of the scenario would show no more than its first seconds.
func (j Job) futile() bool {
	if j.Traits == nil || !j.Scenario.FitToLock {
		return false
	}
	missesVictim := j.Traits.SharedClient && len(j.Scenario.Faults) > 0
	return j.Traits.Barred != "" || missesVictim
}

// Faults returns the scenario's faults. If the lock never shows the event that a fault waits for,
// the fault gets the nearest event that the lock does show.
func (j Job) Faults() []chaos.Plan {
	faults := slices.Clone(j.Scenario.Faults)
	keyed := j.Strategy.Keyed()
	for i := range faults {
		f := &faults[i]
		if f.On == string(history.Renewed) && (!keyed || j.Strategy.Holders != nil) {
			f.On = chaos.Renewing
		}
		if f.On == string(history.Locked) && !keyed {
			atGrant(f)
		}
		// Others enter and leave a semaphore at any time, which says nothing about the victim's lease.
		awaitsRival := f.Until == string(history.Entered) || f.Until == string(history.Released) && j.Scenario.FitToLock
		if f.Until == string(history.Expired) && !keyed || awaitsRival && j.Strategy.Permits > 1 {
			forLease(f, j.Scenario.Lease)
		}
	}
	return faults
}

// atGrant times a fault by the grant of a lock whose key is not watched. A pause must begin while
// the reply is in flight: no lock can protect a holder that is paused later.
func atGrant(f *chaos.Plan) {
	if m, _ := f.Fault.(chaos.Message); m.Reply || f.Spec.StopsProcess {
		f.On = chaos.Locking
	} else {
		f.On = string(history.Acquired)
	}
}

// forLease ends a fault when the lease is over and a waiter has had time to notice.
func forLease(f *chaos.Plan, lease time.Duration) {
	length := lease + min(lease, 2*time.Second) + f.Plus.Max
	f.Until, f.For = "", chaos.Range{Min: min(f.For.Min, length), Max: min(f.For.Max, length)}
	if m, ok := f.Fault.(chaos.Message); ok {
		m.By = min(m.By, length)
		f.Fault = m
	}
}
