package limit

import (
	"cmp"
	"slices"
	"time"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/lockinfo"
	"github.com/lockchaos/simrun/sim/internal/limit/moment"
	"github.com/lockchaos/simrun/sim/internal/runner/pool"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
)

// This file chooses the holds in which a fault is tried. Runs without the fault show which have least of the lease left.

// Draws is the number of runs that must agree. If they do not, as with jitter, JitterDraws replaces it.
const Draws, JitterDraws = 3, 30

// Hold is a staging with its run without the fault.
type Hold struct {
	moment.Staging
	*moment.Hold
}

// Holds are those in which one fault is tried. They do not depend on its kind or length.
type Holds struct {
	All     []Hold        // the first is the weakest first hold; empty if nobody entered
	Unknown string        // why there is none
	Margin  time.Duration // by which another run may have less slack; 0 if the draws agree

	// Strongest is the hold whose key had most time left at some moment. It need not be among All.
	Strongest Hold

	missed            moment.Staging  // whose run has not given a hold, if Unknown
	from              pool.Definition // the scenario of their runs
	keyKeepsOut       bool
	travel, tolerance time.Duration     // within which two moments, and two rests of a lease, count as equal
	only              func(Moment) bool // nil for all
}

// In marks a scenario as one that has these holds, because only its fault differs. It passes on the error of its loader.
func (h Holds) In(sc Scenario, err error) (Scenario, error) {
	sc.holdsFrom = &h.from
	return sc, err
}

// Weakest returns the hold with the least slack.
func (h Holds) Weakest() Hold {
	weakest := h.All[0]
	for _, other := range h.All {
		if isWeaker(other, weakest) {
			weakest = other
		}
	}
	return weakest
}

func isWeaker(a, b Hold) bool {
	return a.Hold != nil && (b.Hold == nil || a.Slack < b.Slack-b.Slack.Abs()/200)
}

// stager looks for the holds of one fault of a scenario.
type stager struct {
	*Search
	sc   Scenario
	base moment.Staging
}

// observe returns the holds of some stagings. One that shows none, or that does harm by itself, has a nil Hold.
func (s stager) observe(stagings ...moment.Staging) (holds []Hold) {
	var seeds []uint64
	for _, staging := range stagings {
		seeds = append(seeds, moment.Moment{Staging: staging}.Seed())
	}
	for i, run := range s.PlayAll(s.sc, seeds) {
		hold := Hold{Staging: stagings[i]}
		if isSound := run.Staged != nil && (!run.Staged.IsUnsound || stagings[i].Kind == moment.AsWritten); isSound {
			hold.Hold = run.Staged
		}
		holds = append(holds, hold)
	}
	return holds
}

func (s stager) staging(kind moment.Kind, d time.Duration) moment.Staging {
	staging := s.base
	staging.Kind, staging.Parts = kind, moment.PartsOf(d, s.sc.Lease)
	return staging
}

// FirstHold returns the weakest first hold of the scenario's nth fault with `after: any`, from 0.
func (s *Search) FirstHold(sc Scenario, fault int) Holds {
	h := Holds{from: sc.Definition, travel: engine.Travel(sc.Scenario), tolerance: sc.Lease/200 + engine.Travel(sc.Scenario)}
	var draws []Hold
	for wanted := Draws; len(draws) < wanted; {
		var stagings []moment.Staging
		for draw := len(draws); draw < wanted; draw++ {
			stagings = append(stagings, moment.Staging{Kind: moment.First, Fault: fault, Draw: draw})
		}
		for _, next := range (stager{Search: s, sc: sc}).observe(stagings...) {
			if next.Hold == nil {
				return s.without(sc, next.Staging)
			}
			draws = append(draws, next)
		}
		if h.Margin = marginOf(draws, sc.Lease); h.Margin > 0 {
			wanted = JitterDraws
		}
	}
	first := Holds{All: draws}.Weakest()
	for _, other := range draws {
		if h.Strongest = Stronger(h.Strongest, other); !isWeaker(first, other) && other.Weakest < first.Weakest-h.tolerance { // it makes shorter runs
			first = other
		}
	}
	h.All = []Hold{first}
	return h
}

// without returns the holds of a lock that has missed one which the search needs.
func (s *Search) without(sc Scenario, missed moment.Staging) Holds {
	return Holds{Unknown: cmp.Or(s.Play(sc, moment.Moment{Staging: missed}.Seed()).Doubt(), NobodyEntered), missed: missed}
}

// marginOf returns by how much a further draw may have less slack than some draws, or 0 if they agree.
func marginOf(draws []Hold, lease time.Duration) time.Duration {
	spread := func(of func(Hold) time.Duration) (least, width time.Duration) {
		compare := func(a, b Hold) int { return cmp.Compare(of(a), of(b)) }
		least = of(slices.MinFunc(draws, compare))
		return least, of(slices.MaxFunc(draws, compare)) - least
	}
	slack, bySlack := spread(func(h Hold) time.Duration { return h.Slack })
	_, byMoment := spread(func(h Hold) time.Duration { return h.Weakest }) // in long work, each draw comes near the least slack
	if slack <= 0 || max(bySlack, byMoment) <= lease/100 {
		return 0
	}
	return max(bySlack/8, lease/200)
}

// Stronger returns the hold whose key had more time left at some moment, or else a.
func Stronger(a, b Hold) Hold {
	if b.Hold != nil && (a.Hold == nil || b.Longest > a.Longest+a.Longest/200) {
		return b
	}
	return a
}

// NobodyEntered is why a limit is unknown if no run says more.
const NobodyEntered = "nobody got the lock"

// Holds returns that hold, and the others: after rests, many holds or a wait, with a second entry, and before a next hold.
func (s *Search) Holds(sc Scenario, fault int) Holds {
	h := s.FirstHold(sc, fault)
	traits, err := s.Pool.Traits(s.ctx, s.Lock.Name)
	if s.Fail(err); len(h.All) == 0 {
		return h
	}
	first, t := h.All[0], *cmp.Or(traits, new(history.Traits))
	st := stager{s, sc, first.Staging}
	h.keyKeepsOut = t.KeyKeepsOut() && first.Lease > 0
	var all []Hold
	// The user's own Redis client may wait longer for a reply than Env.Redis does.
	if hasOwnClient := t.OwnClient || history.LanguageOf(s.Lock.Name) != ""; !hasOwnClient && sc.Client.ReplyTimeout == 0 {
		all = st.observe(st.staging(moment.Patient, 0))
	}
	if later := st.afterRests(t); len(later) > 0 {
		all = append(all, later...)
		for _, isBrief := range slices.Compact([]bool{false, sc.Work.Min < sc.Work.Max}) {
			watched := st.watchHolds(isBrief)
			if last := watched[len(watched)-1]; last.Hold == nil {
				return s.without(sc, last.Staging)
			}
			for _, one := range watched {
				h.Strongest = Stronger(h.Strongest, one)
			}
			all = append(all, st.newAmong(watched, h)...)
		}
	}
	// The reference locks are compared for the plain use that all of them allow.
	mayNest := sc.Client.Depth == 1 && sc.Client.Threads == 1 && s.Lock.Permits <= 1 && s.Lock.Releases()
	if mayNest && !lockinfo.IsBuiltin(s.Lock.Name) {
		all = append(all, st.observe(st.staging(moment.Nested, 0))...)
	}
	if fitsTwice := 2*s.Lock.Permits < lockinfo.MaxThreads/max(sc.Client.Threads, sc.Servers); sc.Clients > 1 && fitsTwice {
		all = append(all, st.afterWait(cmp.Or(first.Lease, sc.Lease), t))
	}
	if s.Lock.Releases() && !t.NeverFrees && first.Rest > 0 && s.Lock.Permits <= 1 {
		all = append(all, st.beforeNext(first)...)
	}
	h.All = append(h.All, slices.DeleteFunc(all, func(one Hold) bool { return one.Hold == nil })...)
	return h
}

func (s stager) sample(kind moment.Kind, times ...time.Duration) []Hold {
	var stagings []moment.Staging
	for _, d := range times {
		stagings = append(stagings, s.staging(kind, d))
	}
	return s.observe(stagings...)
}

// weakest returns the weakest of some holds of one kind, or else the first. If their slack depends on their time, it
// moves from that hold towards less slack, in ever smaller steps.
func (s stager) weakest(sample []Hold) Hold {
	best, mostSlack, longest := sample[0], time.Duration(0), 0
	for _, h := range sample {
		if longest = max(longest, h.Parts); h.Hold != nil {
			mostSlack = max(mostSlack, h.Slack)
		}
		if isWeaker(h, best) {
			best = h
		}
	}
	if best.Hold == nil || best.Slack <= 0 || mostSlack-best.Slack <= s.sc.Lease/100 {
		return best
	}
	for step := min(moment.LeaseParts, longest) / 4; step >= moment.LeaseParts/2000; step /= 2 {
		earlier, later := best.Staging, best.Staging
		earlier.Parts, later.Parts = max(best.Parts-step, 0), min(best.Parts+step, longest)
		for _, h := range s.observe(earlier, later) {
			if h.Hold != nil && h.Slack < best.Slack {
				best = h
			}
		}
	}
	return best
}
