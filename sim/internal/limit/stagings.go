package limit

import (
	"cmp"
	"slices"
	"time"

	"github.com/lockchaos/simrun/internal/guarantee"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/limit/moment"
	"github.com/lockchaos/simrun/sim/internal/runner/pool"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
)

// This file finds the holds beside the first.

// watchHolds returns many holds of one client, or nil if it does not get them. Only the last has points, and all of the work.
func (s stager) watchHolds(isBrief bool) (all []Hold) {
	staging := s.staging(moment.First, 0)
	staging.After, staging.IsBrief = moment.MaxAfter, isBrief
	last := s.observe(staging)[0]
	if last.Hold == nil {
		return []Hold{last}
	}
	for staging.After = range last.Earlier {
		all = append(all, Hold{staging, &last.Earlier[staging.After]})
	}
	return append(all, last)
}

// newAmong returns the weakest of some watched holds, and the first of those with which they end, unless those repeat
// the second hold.
func (s stager) newAmong(watched []Hold, h Holds) []Hold {
	last, earlier := watched[len(watched)-1], watched[:len(watched)-1]
	isLikeLast := func(one Hold) bool {
		other := earlier[len(earlier)-1]
		return max((one.Lease-other.Lease).Abs(), (one.Longest-other.Longest).Abs(), (one.Interval-other.Interval).Abs()) <= h.tolerance
	}
	var stagings []moment.Staging
	if weakest := (Holds{All: earlier[1:]}).Weakest(); weakest.After > 1 {
		stagings = append(stagings, weakest.Staging)
	}
	if changed := earlier[slices.IndexFunc(earlier, isLikeLast)]; changed.After > 1 && h.Margin == 0 {
		stagings = append(stagings, changed.Staging)
	}
	holds := s.observe(slices.Compact(stagings)...)
	if isWeaker(last, Holds{All: slices.Concat(h.All, holds)}.Weakest()) {
		holds = append(holds, last)
	}
	return holds
}

// afterRests returns the weakest second hold, and one of each other form that some rest gives.
func (s stager) afterRests(t history.Traits) (holds []Hold) {
	if s.Lock.UntilExit {
		return nil
	}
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
	long := s.sample(moment.OtherWork, 2*lease)[0]
	shared := s.onSharedTimer(holds[0], long)
	if len(shared) == 0 {
		return holds
	}
	// The phases of short holds would hide a timer that changes its pace.
	s.base.After, s.base.IsBrief = moment.MaxAfter, true
	if late := s.sample(moment.OtherWork, 2*lease)[0]; late.Hold != nil && !late.hasTimerOf(long) {
		shared = append(shared, s.onSharedTimer(late, late)...)
	}
	return append(holds, shared...)
}

// hasTimerOf reports whether the renewals of two long holds have the same pace, whatever their phase.
func (h Hold) hasTimerOf(other Hold) bool {
	return len(h.Renewals) == 2 && len(other.Renewals) == 2 && h.Renewals[1].HasPaceOf(other.Renewals[1])
}

// onSharedTimer returns further second holds, if their renewals follow a timer that all holds share. The worst phase of
// that timer depends on the fault, but it is one at which a renewal or an expiry has just passed a fixed time of the hold.
// long is a hold with enough work to show the timer.
func (s stager) onSharedTimer(second, long Hold) []Hold {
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
