package limit

import (
	"cmp"
	"slices"
	"time"

	"github.com/lockchaos/simrun/internal/guarantee"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/lockinfo"
	"github.com/lockchaos/simrun/scenarios"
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
	return moment.Staging{Kind: kind, Fault: s.base.Fault, Draw: s.base.Draw, Parts: moment.PartsOf(d, s.sc.Lease)}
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
				return Holds{Unknown: cmp.Or(s.Play(sc, moment.Moment{Staging: next.Staging}.Seed()).Doubt(), NobodyEntered)}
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
	if !s.Lock.UntilExit {
		all = append(all, st.afterRests(t)...)
		all = append(all, st.afterHolds(&h, moment.AfterLongHolds)...)
	}
	if !s.Lock.UntilExit && sc.Work.Min < sc.Work.Max {
		all = append(all, st.afterHolds(&h, moment.AfterShortHolds)...)
	}
	if mayNest := sc.Client.Depth == 1 && sc.Client.Threads == 1 && s.Lock.Permits <= 1; mayNest && s.Lock.Releases() {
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

// WatchedHolds is how many holds of one client are watched without a fault.
const WatchedHolds = 50

// afterHolds watches many holds of one client. It returns the weakest, and the first that is like the last, unless those
// repeat the second. It notes the strongest in h.
func (s stager) afterHolds(h *Holds, kind moment.Kind) []Hold {
	after := func(earlier int) moment.Staging {
		return moment.Staging{Kind: kind, Fault: s.base.Fault, Draw: s.base.Draw, Parts: earlier}
	}
	last := s.observe(after(WatchedHolds))[0]
	if last.Hold == nil || len(last.Earlier) != WatchedHolds {
		return nil
	}
	var watched []Hold
	for i := range last.Earlier {
		watched = append(watched, Hold{after(i), &last.Earlier[i]})
		h.Strongest = Stronger(h.Strongest, watched[i])
	}
	h.Strongest = Stronger(h.Strongest, last)
	isLike := func(a, b Hold) bool {
		return max((a.Lease-b.Lease).Abs(), (a.Longest-b.Longest).Abs(), (a.Interval-b.Interval).Abs()) <= h.tolerance
	}
	var stagings []moment.Staging
	if weakest := (Holds{All: watched[1:]}).Weakest(); weakest.Parts > 1 {
		stagings = append(stagings, weakest.Staging)
	}
	latest := watched[slices.IndexFunc(watched, func(one Hold) bool { return isLike(one, watched[WatchedHolds-1]) })]
	if latest.Parts > 1 && h.Margin == 0 {
		stagings = append(stagings, latest.Staging)
	}
	holds := s.observe(slices.Compact(stagings)...)
	if isWeaker(last, Holds{All: append(holds, h.All[0])}.Weakest()) { // only the last hold has all of the work
		holds = append(holds, last)
	}
	return holds
}

// afterRests returns the weakest second hold, and one of each other form that some rest gives.
func (s stager) afterRests(t history.Traits) (holds []Hold) {
	lease := s.sc.Lease
	// The odd lengths meet a timer that all holds share at different phases.
	all := s.sample(moment.AfterRest, lease*231/100, lease*119/100, lease*71/100, lease*37/100, lease*13/100, 0)
	for _, h := range append([]Hold{s.weakest(all)}, all...) {
		if h.Hold != nil && !slices.ContainsFunc(holds, h.hasFormOf) {
			holds = append(holds, h)
		}
	}
	if len(holds) == 0 || !t.HasRenewals() {
		return holds
	}
	return append(holds, s.onSharedTimer(holds[0])...)
}

// onSharedTimer returns further second holds, if their renewals follow a timer that all holds share. The worst phase of
// that timer depends on the fault, but it is one at which a renewal or an expiry has just passed a fixed time of the hold.
func (s stager) onSharedTimer(second Hold) []Hold {
	long := s.sample(moment.OtherWork, 2*s.sc.Lease)[0]
	if long.Hold == nil || len(long.Renewals) < 2 {
		return nil
	}
	tick, work := long.Renewals[0], s.sc.Work.Max
	period, step := long.Renewals[1].At-tick.At, s.sc.Lease/300+engine.Travel(s.sc.Scenario)
	var rests []time.Duration
	for _, due := range []time.Duration{step, second.Lease + step, work + step, work - tick.Life - 2*step} {
		rest := tick.At - due - engine.WorkBeforeRest(s.sc.Scenario)
		rests = append(rests, rest%period+2*period)
	}
	all := slices.DeleteFunc(s.sample(moment.AfterRest, rests...), func(h Hold) bool { return h.Hold == nil })
	renewsOtherwise := func(h Hold) bool { return (h.firstRenewal(work) - second.firstRenewal(work)).Abs() > step }
	if !slices.ContainsFunc(all, renewsOtherwise) {
		return nil
	}
	return all
}

// firstRenewal returns its time, or the end of the work if there is none.
func (h Hold) firstRenewal(work time.Duration) time.Duration {
	if len(h.Renewals) == 0 {
		return work
	}
	return h.Renewals[0].At
}

// hasFormOf reports whether two holds have the same steps and requests before and after their work.
func (h Hold) hasFormOf(other Hold) bool {
	form := func(of Hold) (texts []string) {
		for _, p := range of.Points {
			if p.Phase != moment.Working {
				texts = append(texts, p.Text)
			}
		}
		return texts
	}
	return slices.Equal(form(h), form(other))
}

// longestWaitPolls bounds the cost of a wait.
const longestWaitPolls = 300

// afterWait returns the weakest hold after a wait, or else the one after the shortest. lease is that of the lock's key.
func (s stager) afterWait(lease time.Duration, t history.Traits) Hold {
	longest := longestWaitPolls * max(time.Duration(t.Pause), engine.RetryPause)
	within := min(lease*4/5, longest)
	waits := []time.Duration{within / 50, within * 23 / 100, within * 57 / 100, within}
	if beyond := min(lease*21/10, longest); t.HasRenewals() && beyond > within {
		waits = append(waits, beyond)
	}
	sample := s.sample(moment.AfterWait, waits...)
	// A long wait costs many polls in each run, so it must have a request that the shortest lacks.
	if i := slices.IndexFunc(sample, func(h Hold) bool { return h.Hold != nil && !sample[0].hasRequestsOf(h) }); i > 0 {
		sample[0], sample[i] = sample[i], sample[0]
	}
	return s.weakest(sample)
}

func (h Hold) hasRequestsOf(other Hold) bool {
	return h.Hold != nil && !slices.ContainsFunc(other.Points, func(p moment.Point) bool {
		return p.Phase == moment.Acquiring && !slices.ContainsFunc(h.Points, p.Repeats)
	})
}

// beforeNext returns holds after which the same client asks again. The next hold that begins at once is the first that
// a late release can hit. If the client goes on with the rest of its lease after a failed release, a renewal can save
// an early next hold, and the lock may refuse to resume a late one.
func (s stager) beforeNext(first Hold) []Hold {
	if !s.goesOnWithOldKey(cmp.Or(first.Lease, s.sc.Lease)) {
		return s.sample(moment.BeforeNext, 0)
	}
	rest, work := first.Rest, min(s.sc.Work.Max, first.Rest)
	return s.sample(moment.BeforeNext, rest-work/20, rest-work/2, rest-work*9/10, 0)
}

// goesOnWithOldKey reports whether the lock may enter on the key that a refused or a lost release has left. lease is that
// of the key.
func (s stager) goesOnWithOldKey(lease time.Duration) bool {
	c := guarantee.Case{Lease: s.sc.Lease.Round(time.Microsecond), Quorum: s.Lock.Quorum}.AtAnyMoment(guarantee.ShortestWork)
	calm, err := builtinCase(c)
	if err != nil {
		return true
	}
	for _, hold := range (stager{Search: s.Search, sc: calm}).sample(moment.BeforeNext, lease*9/10, lease/3) {
		if hold.Hold == nil {
			return true
		}
		release := 1 + slices.IndexFunc(hold.Points, func(p moment.Point) bool { return p.Phase == moment.Releasing && p.Message == moment.Request })
		for _, c.Kind = range []guarantee.Kind{guarantee.Refused, guarantee.Dropped} {
			sc, err := builtinCase(c.With(hold.Time(c.Lease) * 9 / 10))
			if sc.holdsFrom = &calm.Definition; err != nil || s.Play(sc, moment.Moment{Staging: hold.Staging, Nth: release}.Seed()).Effect.OnOlderKey {
				return true
			}
		}
	}
	return false
}

func builtinCase(c guarantee.Case) (Scenario, error) {
	sc, err := scenarios.Load(c.Name())
	return Scenario{Scenario: sc, Definition: pool.Definition{Name: c.Name()}}, err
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
