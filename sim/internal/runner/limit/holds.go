package limit

import (
	"cmp"
	"slices"
	"time"

	"github.com/lockchaos/simrun/internal/guarantee/moment"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/lockinfo"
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

	only func(Moment) bool // nil for all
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
		if isSound := run.Staged != nil && (!run.Staged.IsCrowded || stagings[i].Kind == moment.AsWritten); isSound {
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
func (s *Search) FirstHold(sc Scenario, fault int) (h Holds) {
	var first Hold
	var mostSlack time.Duration
	for draw := 0; draw < Draws || h.Margin > 0 && draw < JitterDraws; draw++ {
		staging := moment.Staging{Kind: moment.First, Fault: fault, Draw: draw}
		next := stager{Search: s, sc: sc}.observe(staging)[0]
		if next.Hold == nil {
			return Holds{Unknown: cmp.Or(s.Play(sc, moment.Moment{Staging: staging}.Seed()).Doubt(), NobodyEntered)}
		}
		if isWeaker(next, first) {
			first = next
		}
		if mostSlack = max(mostSlack, next.Slack); draw > 0 && first.Slack > 0 && mostSlack-first.Slack > sc.Lease/100 {
			h.Margin = (mostSlack - first.Slack) / 8
		}
	}
	h.All = []Hold{first}
	return h
}

// NobodyEntered is why a limit is unknown if no run says more.
const NobodyEntered = "nobody got the lock"

// Holds returns that hold, and the later ones: after rests, after a long wait, and before a next hold.
func (s *Search) Holds(sc Scenario, fault int) Holds {
	h := s.FirstHold(sc, fault)
	traits, err := s.Pool.Traits(s.ctx, s.Lock.Name)
	if s.Fail(err); len(h.All) == 0 {
		return h
	}
	first, t := h.All[0], *cmp.Or(traits, new(history.Traits))
	st := stager{s, sc, first.Staging}
	var all []Hold
	// The user's own Redis client may wait longer for a reply than Env.Redis does.
	if hasOwnClient := t.OwnClient || history.LanguageOf(s.Lock.Name) != ""; !hasOwnClient && sc.Client.ReplyTimeout == 0 {
		all = st.observe(st.staging(moment.Patient, 0))
	}
	if !s.Lock.UntilExit {
		all = append(all, st.afterRests(t)...)
	}
	if fitsTwice := 2*s.Lock.Permits < lockinfo.MaxThreads/max(sc.Client.Threads, sc.Servers); sc.Clients > 1 && fitsTwice {
		all = append(all, st.afterWait(cmp.Or(first.Lease, sc.Lease), t))
	}
	if s.Lock.Releases() && !t.NeverFrees && first.Rest > 0 && s.Lock.Permits <= 1 {
		all = append(all, st.beforeNext(first.Rest)...)
	}
	h.All = append(h.All, slices.DeleteFunc(all, func(one Hold) bool { return one.Hold == nil })...)
	return h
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

// afterWait returns the weakest hold after a wait. lease is that of the lock's key.
func (s stager) afterWait(lease time.Duration, t history.Traits) Hold {
	longest := longestWaitPolls * max(time.Duration(t.Pause), engine.RetryPause)
	within := min(lease*4/5, longest)
	waits := []time.Duration{within, within * 57 / 100, within * 23 / 100, within / 50}
	if beyond := min(lease*21/10, longest); t.HasRenewals() && beyond > within {
		waits = append(waits, beyond)
	}
	return s.weakest(s.sample(moment.AfterWait, waits...))
}

// beforeNext returns holds after which the same client may go on with the rest of its lease, if its release fails.
// A renewal can save an early next hold, and a lock may refuse to resume a late one. The next hold that
// begins at once is the first that a late release can hit.
func (s stager) beforeNext(rest time.Duration) []Hold {
	work := min(s.sc.Work.Max, rest)
	return s.sample(moment.BeforeNext, rest-work/20, rest-work/2, rest-work*9/10, 0)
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
