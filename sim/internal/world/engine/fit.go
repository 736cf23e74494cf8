package engine

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/lockinfo"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/strategy"
)

// fittings lists, in order, each way in which a scenario is adapted to a lock.
// A fitting gets a shallow copy, so it clones a slice or a map before it changes one.
var fittings = []struct {
	step     fitStep
	optional bool // only for a scenario with `fit: to-lock`
	apply    func(scenarios.Scenario, testedLock) scenarios.Scenario
}{
	{step: fitServers, apply: onQuorumServers, optional: true},
	{step: fitWorkload, apply: scaledToLease, optional: true},
	{step: fitWorkload, apply: withinCap, optional: true},
	{step: fitWorkload, apply: withTimeToAcquire, optional: true},
	{step: fitWorkload, apply: withReleaseInNextHold, optional: true},
	{step: fitWorkload, apply: withTimeForSkippedPolls, optional: true},
	{step: fitWorkload, apply: withSmallCrowd, optional: true},
	{step: fitWorkload, apply: withOneHoldEach},
	{step: fitWorkload, apply: shortenedIfFutile, optional: true},
	{step: fitWorkload, apply: withClientsForPermits},
	{step: fitWorkload, apply: withBlockedThreads},
	{step: fitTriggers, apply: withVisibleTriggers},
}

// fitStep says when a fitting is applied.
type fitStep int

const (
	fitServers  fitStep = iota // by [Job.OnItsServers]; live mode has only the servers that it was given
	fitWorkload                // by [Job.Fitted]
	fitTriggers                // by [Job.Faults]; the original triggers decide whether the scenario applies
)

// testedLock is what a lock declares, and what its probe has found.
type testedLock struct {
	strategy.Strategy
	traits   history.Traits // zero without a probe
	ownLease time.Duration  // see [OwnLease]
}

func (j Job) testedLock() testedLock {
	return testedLock{j.Strategy, *cmp.Or(j.Traits, &history.Traits{}), OwnLease(j.Strategy, j.Traits)}
}

// scenarioAfter returns the job's scenario with the fittings of one step.
func (j Job) scenarioAfter(step fitStep) *scenarios.Scenario {
	s, l := *j.Scenario, j.testedLock()
	for _, f := range fittings {
		if f.step == step && (s.FitToLock || !f.optional) {
			s = f.apply(s, l)
		}
	}
	return &s
}

// OnItsServers returns the job's scenario with as many servers as its lock needs.
func (j Job) OnItsServers() *scenarios.Scenario { return j.scenarioAfter(fitServers) }

// Faults returns the scenario's faults, with triggers that the lock can set off.
func (j Job) Faults() []chaos.Plan { return j.scenarioAfter(fitTriggers).Faults }

// Fitted returns the job ready to run: its scenario fits the lock, its polling is planned, and the lock's key is watched.
func (j Job) Fitted() Job {
	original, traits := j.Scenario, j.testedLock().traits
	j.Scenario = j.scenarioAfter(fitWorkload)
	if j.Scenario.Lease != original.Lease {
		t := timingOf(original, j.Scenario.Lease)
		j.stretch, j.Optional = t.ratio, slices.Concat(j.Optional, t.faultsThatMayMiss(original))
	}
	if j.WorstMoment() != "" {
		j.Scenario = withLongestTimes(*j.Scenario)
	}
	if j.Staged.Kind != 0 {
		j = j.withStaging()
	}
	j.rests = j.planRests()
	j.Strategy = j.Strategy.In(j.Scenario)
	if traits.KeyPerTick {
		j.Strategy.BySections = true
	}
	if traits.Key != "" {
		j.Strategy = j.Strategy.Watching(traits.RawKey())
	}
	return j
}

// OwnLease returns the lease to which scenarios are scaled; see [history.Traits.TestedLease].
// It is 0 if the lock follows Env.Lease, or its unit is surely wrong.
func OwnLease(s strategy.Strategy, t *history.Traits) time.Duration {
	return t.TestedLease(s.Lease)
}

func onQuorumServers(s scenarios.Scenario, l testedLock) scenarios.Scenario {
	return *l.Info().OnItsServers(&s)
}

// withTimeToAcquire adds the time of a slow acquire to the caller's deadlines. A handler that queries a database
// before its work would otherwise never get there.
func withTimeToAcquire(s scenarios.Scenario, l testedLock) scenarios.Scenario {
	extra := time.Duration(l.traits.AcquireTime)
	if extra == 0 {
		return s
	}
	c := &s.Client
	for _, d := range []*time.Duration{&s.Wait, &c.AcquireEnds.Min, &c.AcquireEnds.Max, &c.RequestDeadline.Min} {
		if *d > 0 {
			*d += extra
		}
	}
	if c.RequestDeadline.Max > 0 { // deadlines still pass at any step, and most of them after the acquire
		c.RequestDeadline.Max += 3 * extra
	}
	return withLongerBounds(withLagBeforeGrant(withTimeToTakeOver(s, extra), extra), extra, "stuck")
}

// withTimeToTakeOver lets a fault that must outlast the next client's acquire do so, although that is slow.
func withTimeToTakeOver(s scenarios.Scenario, acquire time.Duration) scenarios.Scenario {
	if !slices.Contains(s.Happens, "taken-over") {
		return s
	}
	s.Faults = slices.Clone(s.Faults)
	for i, f := range s.Faults {
		if f.For.Min > s.Lease {
			s.Faults[i].For = chaos.Range{Min: f.For.Min + acquire, Max: f.For.Max + acquire}
		}
	}
	return s
}

// withLagBeforeGrant lets a failover during the work still lose the key, although the grant is much older than the entry.
func withLagBeforeGrant(s scenarios.Scenario, sinceGrant time.Duration) scenarios.Scenario {
	s.Faults = slices.Clone(s.Faults)
	for i, f := range s.Faults {
		lag := f.Args.Durations["lag"]
		if f.Spec.Name != "failover" || f.On != string(history.Entered) || sinceGrant+f.After.Max < lag {
			continue
		}
		f.Args.Durations = maps.Clone(f.Args.Durations)
		f.Args.Durations["lag"] = lag + sinceGrant
		if f.Make() == nil {
			s.Faults[i] = f
		}
	}
	return s
}

// withTimeForSkippedPolls allows for a waiter that notices a release late, because simrun has skipped its polls.
func withTimeForSkippedPolls(s scenarios.Scenario, l testedLock) scenarios.Scenario {
	if pause := pauseBetweenAcquires(&s, l); pause > 0 {
		return withLongerBounds(s, pause, "stuck")
	}
	return s
}

// withLongerBounds allows extra time before each of the properties is violated.
func withLongerBounds(s scenarios.Scenario, extra time.Duration, properties ...string) scenarios.Scenario {
	bounds := map[string]time.Duration{}
	maps.Copy(bounds, s.Bounds)
	for _, property := range properties {
		bounds[property] = s.Bound(property) + extra
	}
	s.Bounds = bounds
	return s
}

// withSmallCrowd shrinks the crowd of a built-in scenario if clients are costly: each of an adapter's may load a whole
// application, each of a claim's takes a lease, and with costly sites each slows all others down.
// They arrive closer together, so that as many pairs meet.
func withSmallCrowd(s scenarios.Scenario, l testedLock) scenarios.Scenario {
	const crowd = 8
	costly := l.HasShim() || l.Claim || l.traits.CostlySites
	if !costly || s.Origin == scenarios.FromFile || s.Clients <= crowd {
		return s
	}
	s.Think = rangeTimes(s.Think, float64(crowd*crowd)/float64(s.Clients*s.Clients))
	s.Clients, s.MinSections = crowd, s.MinSections*crowd/s.Clients
	return s
}

// withOneHoldEach is for a lock that is held until its process ends. Each handover takes a lease, so a crowd becomes a few.
func withOneHoldEach(s scenarios.Scenario, l testedLock) scenarios.Scenario {
	const few = 4
	if !l.UntilExit {
		return s
	}
	if s.FitToLock && s.Client.Readers == 0 {
		s.Clients = min(s.Clients, few)
	}
	s.Sections, s.MinSections = 1, 1
	return s
}

// shortenedIfFutile ends a run early if hours of it would show no more than its first seconds.
func shortenedIfFutile(s scenarios.Scenario, l testedLock) scenarios.Scenario {
	missesVictim := l.traits.SharedClient && len(s.Faults) > 0
	if l.traits.Barred != "" || missesVictim {
		s.Limit = min(s.Limit, 15*time.Second)
	}
	return s
}

// withClientsForPermits gives a semaphore one more client for each further permit. Otherwise nobody would wait.
func withClientsForPermits(s scenarios.Scenario, l testedLock) scenarios.Scenario {
	return *lockinfo.ForPermits(&s, l.Permits)
}

// withBlockedThreads lets the fault block excuse nothing but a hang, if the lock has no event loop.
func withBlockedThreads(s scenarios.Scenario, l testedLock) scenarios.Scenario {
	s.Faults = slices.Clone(s.Faults)
	for i, f := range s.Faults {
		if _, isBlock := f.Fault.(chaos.Block); isBlock {
			s.Faults[i].Fault = chaos.Block{HasOwnThread: !l.traits.HasEventLoop(history.LanguageOf(l.Name))}
		}
	}
	return s
}

// withVisibleTriggers replaces each event that a fault waits for, and the lock never shows, by the nearest that it does.
func withVisibleTriggers(s scenarios.Scenario, l testedLock) scenarios.Scenario {
	s.Faults = slices.Clone(s.Faults)
	keyed := l.Keyed()
	for i := range s.Faults {
		f := &s.Faults[i]
		if f.On == string(history.Renewed) && (!keyed || l.Holders != nil) {
			f.On = chaos.Renewing
		}
		if f.On == string(history.Locked) && !keyed {
			atGrant(f)
		}
		// Others enter and leave a semaphore at any time, which says nothing about the victim's lease.
		awaitsRival := f.Until == string(history.Entered) || f.Until == string(history.Released) && s.FitToLock
		if f.Until == string(history.Expired) && !keyed || awaitsRival && l.Permits > 1 && !countsTries(&s) {
			forLease(f, s.Lease)
		}
	}
	return s
}

// atGrant times a fault by the grant of a lock whose key is not watched. A pause must begin while
// the reply is in flight: no lock can protect a holder that is paused later.
func atGrant(f *chaos.Plan) {
	if m, _ := f.Fault.(chaos.Message); m.Reply || f.Has(chaos.Stops) {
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
