package probe

import (
	"time"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/lockinfo"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
	"github.com/lockchaos/simrun/sim/internal/world/scope"
)

// step finds some traits. It may rely on those of earlier steps.
type step struct {
	when     func(*findings) bool // nil means always
	do       func(*findings)
	alsoLive bool // it is cheap enough for live mode
	mayDie   bool // the earlier traits count even if the lock now ends its process
}

var steps = []step{
	{when: (*findings).mayHaveKeyPerTick, do: (*findings).findKeyPerTick},
	{do: (*findings).locateKey, alsoLive: true},
	{when: (*findings).mayHavePermitKey, do: (*findings).findPermitKey},
	{when: func(f *findings) bool { return f.calm.run.Survey.Requests != nil }, do: (*findings).findScope, alsoLive: true},
	{do: (*findings).readCalmRun, alsoLive: true},
	{do: func(f *findings) { f.OneKey = f.hasOneKey(f.RawKey(), f.calm.run) }},
	{
		when: func(f *findings) bool { return !f.Keyed || overlaps(f.calm.run) },
		do:   func(f *findings) { f.AdmitsAll = f.admitsAll() },
	},
	{
		when: func(f *findings) bool { return f.calm.run.Survey.SentTime },
		do:   func(f *findings) { f.OwnClock = f.sendsOwnTime() },
	},
	{
		when: func(f *findings) bool { return f.calm.life > 0 },
		do:   (*findings).watchShortHold,
	},
	{
		when: func(f *findings) bool { return !f.Keyed && len(f.heldKeys) > 1 },
		do:   (*findings).measureKeys,
	},
	{when: (*findings).maySwap, do: func(f *findings) { f.PassesKey = f.swapsValue() }},
	{
		when:   func(f *findings) bool { return f.Endless },
		do:     func(f *findings) { f.TakesOver = f.takesOver() },
		mayDie: true,
	},
	{
		when: func(f *findings) bool { return engine.OwnLease(f.strategy, f.Traits) > 0 },
		do:   (*findings).adoptOwnLease,
	},
	{do: func(f *findings) { f.watchHolder(f.Traits, f.calm) }, alsoLive: true},
	{when: (*findings).renewsBesideLoop, do: func(f *findings) { f.Starves = f.starves() }, mayDie: true},
	{when: (*findings).mayHaveShortPermits, do: (*findings).measurePermit, mayDie: true},
	{when: (*findings).mayHaveResidents, do: func(f *findings) { f.Residents = f.findResidents() }, mayDie: true},
	{when: (*findings).leavesSomethingInRedis, do: func(f *findings) { f.Reused = f.findReused() }, alsoLive: true, mayDie: true},
	{when: (*findings).mayHaveCap, do: (*findings).measureCap, mayDie: true},
	{
		when:   (*findings).releaseHasResult,
		do:     func(f *findings) { f.MuteRelease = f.hasMuteRelease() },
		mayDie: true,
	},
	{when: (*findings).isGoHandler, do: (*findings).readReleaseError, mayDie: true},
	{
		when:   (*findings).waitersMayRest,
		do:     func(f *findings) { f.watchWaiter(f.Traits) },
		mayDie: true,
	},
	{when: (*findings).hasKeyThatExpires, do: func(f *findings) { f.TakesStandingKey = f.takesStandingKey() }, mayDie: true},
	{
		when:   (*findings).mayNotNeedBySections,
		do:     func(f *findings) { f.HelpsBySections = f.keyShowsHolder() },
		mayDie: true,
	},
	{
		when:   func(f *findings) bool { return f.AsksOnce },
		do:     func(f *findings) { f.AsksOnce = f.mindsSecondLost() },
		mayDie: true,
	},
	{
		when:   func(f *findings) bool { return f.strategy.HasShim() }, // clients in the bubble see the real host
		do:     func(f *findings) { f.HostToken = f.onOneHost().sharesToken() && !f.sharesToken() },
		mayDie: true,
	},
	{when: (*findings).hasOwnReleaseTiming, do: (*findings).measureNextHold, mayDie: true},
}

// findings is what the steps have found so far.
type findings struct {
	prober
	*history.Traits
	calm     sighting // of a long hold without faults
	heldKeys []string // see [prober.findKey]

	shortHoldLeaves bool // something in Redis; a long hold may lose its key, and release in another way
}

func (f *findings) releaseHasResult() bool {
	return !f.strategy.SilentRelease && f.strategy.Releases() && f.strategy.Serve == nil
}

func (f *findings) waitersMayRest() bool {
	return engine.KeyDecides(f.strategy, f.Traits) && !lockinfo.IsBuiltin(f.strategy.Name)
}

func (f *findings) mayNotNeedBySections() bool {
	s := f.strategy
	return s.BySections && !f.KeyPerTick && s.Permits <= 1 && !s.Quorum && s.Serve == nil && s.Holders == nil
}

// locateKey makes all later runs watch the right database and key.
func (f *findings) locateKey() {
	if f.Database = f.findDatabase(f.calm.run); f.Database > 0 {
		f.database = f.Database
		f.calm = f.watchRivals()
	}
	if f.KeyPerTick {
		return
	}
	key, held := f.findKey(f.calm.run)
	f.SetKey(key)
	f.heldKeys = held
	if f.Unwatched = f.findUnwatched(); f.Unwatched != nil {
		f.SetKey("") // at most the first request takes it
	}
	if f.Key != "" {
		f.strategy = f.strategy.Watching(key)
		f.calm = f.watchRivals()
	}
}

// findScope makes all later runs set the service's other requests apart.
func (f *findings) findScope() {
	run := *f.calm.run.Survey.Requests
	if f.KeyPerTick && f.Key != "" { // within one period, that key is all of the lock
		run.Header.BySections = false
	}
	f.Scope = scope.Find(run)
	if f.calm.keyed && !run.IsSpec {
		f.OtherLocks = run.OtherLocks()
	}
	if f.scope = f.Scope; f.Scope != nil && len(f.Scope.Service) > 0 {
		f.calm = f.watchRivals()
	}
}

// readCalmRun sets the traits that need no further run.
func (f *findings) readCalmRun() {
	calm := f.calm
	f.Keyed, f.Waits, f.Answers = calm.keyed, calm.waited >= time.Second, calm.asked
	f.Endless, f.ZeroLease = calm.keyed && calm.life == 0, zeroesLease(calm.run)
	f.ForOneThread = calm.run.Survey.ForOneThread
	f.Declared, f.Uncancelled = int64(max(f.strategy.Lease, 0)), calm.run.Survey.Uncancelled
	f.Tries, f.Overdue = patience(calm.run.Events, probeWait+f.acquireTime)
	f.AsksOnce = calm.run.Survey.HasLost && !lockinfo.IsBuiltin(f.strategy.Name) // until a step shows that a second call is safe
	f.CostlySites, f.OwnClient = calm.run.Survey.CostlySites, calm.run.Survey.OwnClient
	f.Sentinel = calm.run.Survey.Sentinel
	if step := 100 * time.Millisecond; calm.entered > step && !calm.live {
		f.AcquireTime = int64(calm.entered.Truncate(step) + step)
	}
	if calm.renewal > 0 && calm.renewal < calm.life*3/4 { // a lock may add a random part
		f.RenewedLease = int64(calm.renewal.Round(time.Millisecond))
	}
	f.pollingTime = pollingTime(calm)
	if calm.life > 0 && (calm.life-history.ProbeLease).Abs() > history.ProbeLease/20 {
		f.Lease = int64(calm.life.Round(time.Millisecond))
	}
}

// watchShortHold finds out how the lock chooses its lease, and what its release does to the key.
func (f *findings) watchShortHold() {
	alone := f.measureLease(f.Traits, f.calm.life)
	f.shortHoldLeaves = len(alone.Survey.Left) > 0
	f.PassesKey, f.NeverFrees = f.passesKey(alone), neverFrees(alone)
	f.GoesOn = alone.Survey.WrapsWork && goesOn(alone)
	f.LateRelease = f.strategy.Releases() && releasesLate(alone)
	f.WritesData = !f.PassesKey && f.strategy.Releases() && writesData(alone)
}

// adoptOwnLease gives all later runs the lease that the lock takes anyway.
func (f *findings) adoptOwnLease() {
	f.lease = engine.OwnLease(f.strategy, f.Traits)
	f.watchEagerness(f.Traits)
	if f.lease > longEnough-engine.ReplyTimeout {
		f.calm = f.watch(f.lease+engine.ReplyTimeout, "clients: 1")
	}
}
