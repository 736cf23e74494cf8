package engine

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/lockinfo"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/limit/moment"
)

// This file sets up the hold that a fault with `after: any` hits at a [moment.Moment].

// Staged is such a run. The zero value is an ordinary one.
type Staged struct {
	moment.Staging
	Point    *moment.Point   // nil if the fault does not come
	Arrivals []time.Duration // of each group of rivals; see [moment.Contest.Arrivals]
	Cuts     []moment.Cut    // a later one replaces an earlier one of its client

	shortestWork time.Duration // of the scenario, whose staging has only the longest
}

// Moment returns the moment that the job's seed stands for. It reports false if the seed draws the moments.
func (j Job) Moment() (moment.Moment, bool) {
	m, isMoment := moment.Of(j.momentSeed())
	return m, isMoment && m.Fault < len(j.Scenario.AnyMomentFaults())
}

// hasCast reports whether the staging, and not the scenario, says what each client does.
func (s Staged) hasCast() bool { return s.Kind != 0 && s.Kind != moment.AsWritten }

func (j Job) stagedFault() chaos.Plan { return j.Scenario.AnyMomentFaults()[j.Staged.Fault] }

// isStaged reports whether a fault comes at the job's point. So do all that name the same hold.
func (j Job) isStaged(f chaos.Plan) bool {
	return j.Staged.Kind != 0 && f.AnyMoment && SameHold(f, j.stagedFault())
}

// SameHold reports whether the triggers of two faults with `after: any` first name the same hold.
func SameHold(a, b chaos.Plan) bool {
	return namedClient(a) == namedClient(b) && firstHit(a) == firstHit(b)
}

func namedClient(f chaos.Plan) string {
	if f.Client == "any" || f.Client == "all" {
		return ""
	}
	return f.Client
}

func firstHit(f chaos.Plan) int { return max(f.Nth, f.Every, 1) }

// Victim returns the client whose hold is staged, unless the staging is [moment.AsWritten].
func (j Job) Victim() string { return cmp.Or(namedClient(j.stagedFault()), "A") }

// StagedEntry returns the index of the entry that begins the staged hold, or -1.
func (j Job) StagedEntry(events []history.Event) int {
	if f := j.stagedFault(); j.Staged.Kind == moment.AsWritten {
		return moment.NthEntry(events, namedClient(f), firstHit(f))
	}
	return moment.NthEntry(events, j.Victim(), j.Staged.EarlierHolds()+1)
}

// MostArrivals returns how many groups of rivals the job may get. The second enters beside the first, if a late
// request of the victim has removed its key.
func (j Job) MostArrivals() int {
	switch {
	case !j.Staged.hasCast():
		return 0
	case j.Strategy.Permits > 1:
		return 1
	}
	return min(j.Scenario.Clients-1, 2)
}

// HaltsWork reports whether the staged fault keeps its victim from going on with its work.
func (j Job) HaltsWork() bool {
	fault := j.stagedFault()
	return fault.Has(chaos.Stops) || fault.Has(chaos.Hangs)
}

// groupSize returns how many clients it takes to fill the lock.
func (j Job) groupSize() int { return max(j.Strategy.Permits, 1) + j.Scenario.Client.Readers }

// earlierHolders counts the clients that make the victim wait.
func (j Job) earlierHolders() int {
	if j.Staged.Kind == moment.AfterWait {
		return j.groupSize()
	}
	return 0
}

// otherClient returns the name of the nth client beside the victim, from 0.
func (j Job) otherClient(nth int) string {
	all := (&scenarios.Scenario{Clients: nth + 2}).ClientNames()
	return slices.DeleteFunc(all, func(name string) bool { return name == j.Victim() })[nth]
}

// LatestHolder returns the first client of the latest group of rivals, or else the victim.
func (j Job) LatestHolder() string {
	if groups := len(j.Staged.Arrivals); groups > 0 {
		return j.otherClient(j.earlierHolders() + (groups-1)*j.groupSize())
	}
	return j.Victim()
}

// withStaging returns the job with the scenario of its staging. The required events belong to the scenario's own runs.
func (j Job) withStaging() Job {
	s := *withLongestTimes(*j.Scenario)
	j.Staged.shortestWork = j.Scenario.Work.Min
	s.Happens, s.MinSections, s.Rollback.Min = nil, 1, s.Rollback.Max
	if j.Staged.Point != nil { // the fault may keep the holder out
		s.MinSections = 0
	}
	j.Optional = nil
	for _, f := range s.Faults {
		j.Optional = append(j.Optional, f.ID)
	}
	if j.Staged.hasCast() {
		s = j.withCast(s)
	}
	if s.Clients*max(s.Client.Threads, s.Servers) > lockinfo.MaxThreads {
		j.Unplayable = "a run cannot have enough clients to fill the lock"
	}
	j.Staged.Fault = slices.IndexFunc(s.AnyMomentFaults(), func(f chaos.Plan) bool { return f.ID == j.stagedFault().ID })
	j.Scenario = &s
	return j
}

// withCast leaves out the clients that have no part, and the other faults, which are meant for other holds.
func (j Job) withCast(s scenarios.Scenario) scenarios.Scenario {
	others := j.earlierHolders() + len(j.Staged.Arrivals)*j.groupSize()
	s.Clients = max(1+others, slices.Index(s.ClientNames(), j.Victim())+1, s.Client.Readers)
	s.Faults = slices.DeleteFunc(s.Faults, func(f chaos.Plan) bool { return !j.isStaged(f) })
	s.Sections, s.Think = 1+j.Staged.EarlierHolds(), chaos.Range{}
	staged := j.Staged.Time(s.Lease)
	s.Limit += staged + time.Duration(s.Sections+2)*(s.Work.Max+5*s.Lease)
	s.Stock = max(s.Stock, int64(s.Sections+s.Clients))
	switch j.Staged.Kind {
	case moment.BeforeNext:
		s.Sections++
	case moment.Nested:
		s.Client.Depth = max(s.Client.Depth, 2)
	case moment.Patient:
		s.Client.ReplyTimeout = s.Limit
	case moment.AfterWait:
		s = withLongerBounds(s, staged, "stuck", "starved")
	}
	return s
}

// Latency draws the time that a message takes. In a staged run, the network is slowest once a fault has come. So a
// request that is due just when the key expires is late, and no limit depends on luck.
func (s *Stage[P]) Latency(r *rand.Rand) time.Duration {
	switch network := s.Scenario.Network; {
	case s.Staged.Kind == 0:
		return Draw(r, network)
	case s.countFirings() > 0:
		return network.Max
	default:
		return (network.Min + network.Max) / 2
	}
}

// part is what a thread does in a run with a cast.
type part struct {
	sections int
	cue      <-chan struct{} // nil if it begins at once
	delay    time.Duration   // after that
	work     []time.Duration // of its first sections; the others have the scenario's
	cut      time.Duration   // if not 0, the work of its last section
	rests    []time.Duration // after its first sections, from the end of the work to the next acquire

	canReenter bool // it did so without the fault, so a refusal is the fault's doing
}

// WorkBeforeRest returns the work of the hold before one of the kind [moment.AfterRest]. It is long enough for a renewal.
func WorkBeforeRest(s *scenarios.Scenario) time.Duration { return min(s.Work.Max, s.Lease/2) }

// partOf returns the part of a client's first thread.
func (s *Stage[P]) partOf(client string) part {
	if client == s.Victim() {
		return s.afterEarlierHolds(s.victimsPart())
	}
	for nth := range s.earlierHolders() + len(s.Staged.Arrivals)*s.groupSize() {
		switch {
		case s.otherClient(nth) != client:
		case nth < s.earlierHolders():
			return part{sections: 1, work: []time.Duration{s.Staged.Time(s.Scenario.Lease)}}
		default:
			return part{sections: 1, cue: s.victimAsked.Done(), delay: s.Staged.Arrivals[(nth-s.earlierHolders())/s.groupSize()]}
		}
	}
	return part{}
}

func (s *Stage[P]) victimsPart() part {
	const afterAllHolders = 5 * time.Millisecond
	switch staged := s.Staged.Time(s.Scenario.Lease); s.Staged.Kind {
	case moment.AfterRest:
		return part{sections: 2, work: []time.Duration{WorkBeforeRest(s.Scenario)}, rests: []time.Duration{staged}}
	case moment.BeforeNext:
		return part{sections: 2, rests: []time.Duration{staged}}
	case moment.AfterWait:
		return part{sections: 1, cue: s.firstEntry.Done(), delay: afterAllHolders}
	case moment.Nested:
		return part{sections: 1, canReenter: s.Staged.Point != nil}
	case moment.OtherWork:
		return part{sections: 1, work: []time.Duration{staged}}
	}
	return part{sections: 1}
}

// afterEarlierHolds puts the holds that [moment.Staging].After counts before a part.
func (s *Stage[P]) afterEarlierHolds(p part) part {
	work, rest := moment.LongWork(s.Scenario.Work.Max, s.Scenario.Lease), time.Duration(0)
	if s.Staged.IsBrief {
		work = s.Staged.shortestWork
	}
	if leavesKey := !s.Strategy.Releases() || s.Traits != nil && s.Traits.NeverFrees; leavesKey { // it would poll through each lease
		rest = s.Scenario.Lease * 5 / 2
	}
	p.sections += s.Staged.After
	p.work = append(slices.Repeat([]time.Duration{work}, s.Staged.After), p.work...)
	p.rests = append(slices.Repeat([]time.Duration{rest}, s.Staged.After), p.rests...)
	return p
}

// takePart gives an actor its part. A restarted process has missed its cue.
func (s *Stage[P]) takePart(a *Actor) {
	if !s.Staged.hasCast() {
		return
	}
	if a.thread == 0 {
		a.part = s.partOf(a.life.Name)
	}
	for _, cut := range s.Staged.Cuts {
		if cut.Client == a.life.Name {
			a.part.cut = cut.Work
		}
	}
	if a.last = a.part.sections; a.life.previous != nil {
		a.part.cue = nil
	}
}

// awaitTurn waits until the thread's part begins its next section.
func (a *Actor) awaitTurn() {
	switch section := a.Section(); {
	case section == 0 && a.part.cue != nil:
		<-a.part.cue
		a.driver.Spend(a.part.delay)
	case section > 0 && section <= len(a.part.rests) && a.part.rests[section-1] > 0:
		a.driver.Spend(max(a.part.rests[section-1]-(a.clock.Now()-a.leftAt), 0))
	}
}

// nextWork draws the length of the current section's work.
func (a *Actor) nextWork() time.Duration {
	if a.part.cut > 0 && a.Section() == a.part.sections {
		return a.part.cut
	}
	if i := a.Section() - 1; i >= 0 && i < len(a.part.work) {
		return a.part.work[i]
	}
	return Draw(a.rng, a.scenario.Work)
}

// atPoint reports whether an event is the step from which the staged faults count.
func (f *armedFault) atPoint(p *moment.Point, e *history.Event) bool {
	if p == nil || e.Kind != p.Step || history.Process(e.Client) != p.Client {
		return false
	}
	f.seen++
	return f.seen == p.Nth
}

// observeStaged schedules a staged fault at its point, or returns its injection if that is now. The mutex is held.
func (n *Nemesis) observeStaged(f *armedFault, e *history.Event) (now []func()) {
	if !f.atPoint(n.point, e) || n.ended {
		return nil
	}
	victim := n.point.Client
	if f.plan.Client == "all" {
		victim = "all"
	}
	inject := n.injection(f, victim)
	if n.point.After == 0 && f.plan.Spec.Target {
		return []func(){inject}
	}
	// The waiters do not hear of this timer, so the run stays like the one without the fault until then.
	n.timers = append(n.timers, n.clock.AfterFunc(n.point.After+f.stagger, inject))
	return nil
}
