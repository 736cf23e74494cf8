package question

import (
	"cmp"
	"slices"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
	"github.com/lockchaos/simrun/internal/judge/check"
)

// Wait asks why a client did not get a lock that was free.
type Wait struct {
	*Breach
	Thread string
	From   int64
	Log    attempt.Log // of its process, during the violation
	Bound  int64
}

func (b *Breach) aboutWait() []Question {
	if len(b.Clients) == 0 {
		return nil
	}
	w := &Wait{Breach: b, Thread: b.Clients[len(b.Clients)-1], From: b.At - b.Size, Bound: check.Bound(b.Header, b.Property)}
	w.Log = b.LogOfProcess(w.Thread).During(w.From, b.At)
	livelock := b.Property == "stuck" && w.FutileWins() >= attempt.Pattern // it has many keys, and none explains it
	if b.Property != "stuck" || livelock {
		return []Question{w}
	}
	// A key that blocks only the start of the wait does not explain the rest.
	key := KeyAt(b.Run, max(w.From+b.Slack, b.At-w.Bound))
	if key == nil || !b.Keyed() {
		return []Question{w}
	}
	zombie := key.Set != key.Locked && key.Set.Phase == attempt.Over && !key.Set.UnderWayAt(attempt.At(key.Set.Attempt.Released))
	if foreign := key.renewalByOther(); foreign != nil || zombie {
		return []Question{renewalAt(cmp.Or(foreign, key.Set))}
	}
	crashed := b.LogOf(key.Locked.Client).After(key.Locked).Until(b.At).First(attempt.Is(history.Crashed)) != nil
	withinLife := key.Until <= key.Set.At+key.Set.Dur && !b.TooLong(key.Set.Dur)
	renewedClaim := b.Header.Claim && key.Set != key.Locked // no release was meant to remove it
	skewed := b.LastFaultOn("", key.Locked.At, b.At, chaos.SkewsClock) != nil
	if ownerCouldRemove := withinLife && !crashed && !renewedClaim && !skewed; ownerCouldRemove {
		return []Question{b.orphanOf(key.Locked)}
	}
	return []Question{key}
}

// StrandedPermit returns the last attempt whose release a fault has hit, if the key shows that its permit still stood
// well into the wait. Otherwise it returns nil.
func (w *Wait) StrandedPermit() *attempt.Attempt {
	releasing := w.Latest(w.From, isDisturbedRelease)
	if releasing == nil {
		return nil
	}
	if p := releasing.Attempt.Permit(); !p.Listed || attempt.At(p.Ended) <= w.From+w.Bound {
		return nil
	}
	return releasing.Attempt
}

var isDisturbedRelease = attempt.Where("disturbed release", func(e *attempt.Event) bool {
	return e.Attempt.ReleaseFaults(attempt.Never).Any()
}, history.Releasing)

// FutileRelease returns the attempt that held the lock last, if it has released, and no fault has fired. A watched key
// would show more.
func (w *Wait) FutileRelease() *attempt.Attempt {
	entered := w.Latest(w.From, attempt.Is(history.Entered))
	if entered == nil || w.Keyed() || w.Header.Permits > 1 || w.HasMetFault() {
		return nil
	}
	if t := entered.Attempt; attempt.At(t.Released) <= w.From+w.Bound {
		return t
	}
	return nil
}

// FirstAcquire returns the start of the waiter's latest acquire when the wait passed its bound, or nil.
func (w *Wait) FirstAcquire() *attempt.Event {
	return w.LogOf(w.Thread).Until(w.From + w.Bound).Last(attempt.By(w.Thread, history.Waiting))
}

// ConstantFaults returns the faults that hit the waiter again and again, if they never left it alone for as
// long as its bound.
func (w *Wait) ConstantFaults() attempt.Faults {
	hit := w.FaultsOnRequests(w.Thread, w.From, w.At).Where(func(f *attempt.Fault) bool { return f.Process != "" })
	firings := slices.CompactFunc(slices.Clone(hit), func(a, b *attempt.Fault) bool { return a.Fired.At == b.Fired.At })
	if len(firings) < attempt.Pattern || hit.LongestGap(w.From, w.At) > w.Bound {
		return nil
	}
	return hit
}

// DeadConnection returns the faults that hit the waiter's first acquire of the violation, and also one that
// it began after their end and that did not connect anew. Its client has then kept a connection that they broke.
func (w *Wait) DeadConnection() attempt.Faults {
	asked := w.FirstAcquire()
	if asked == nil {
		return nil
	}
	return asked.Attempt.AcquireFaults().With(chaos.Blocks).Where(func(f *attempt.Fault) bool {
		later := w.LogOf(w.Thread).During(max(f.Until, asked.At), attempt.Never).First(attempt.By(w.Thread, history.Waiting))
		if later == nil || later.At <= f.Until {
			return false
		}
		t := later.Attempt
		reconnected := t.Log().After(later).Until(attempt.At(cmp.Or(t.Acquired, t.Refused))).Last(attempt.OpensConnection)
		return slices.Contains(t.AcquireFaults(), f) && !reconnected.SentIn(history.InAcquire)
	})
}

// LateTimeout returns the refusal with which the waiter's acquire gave a lost request up, and how long it had waited
// for the reply, if that is far longer than Redis clients usually do. Otherwise it returns nil.
func (w *Wait) LateTimeout() (refused *attempt.Event, waited int64) {
	t, lost := w.lostAcquire()
	if lost == nil {
		return nil, 0
	}
	until := lost.AwaitedUntil(t.Refused.At)
	if until-max(lost.Sent, w.From) <= w.Bound+history.ReplyTimeout {
		return nil, 0
	}
	return t.Refused, until - lost.Sent
}

// SleptAfterTimeout reports whether the waiter's acquire gave a lost request up, slept for longer than its bound, and
// then returned by itself.
func (w *Wait) SleptAfterTimeout() bool {
	t, lost := w.lostAcquire()
	return lost != nil && !t.Refused.HasEndedContext() && t.Refused.At-lost.AwaitedUntil(t.Refused.At) > w.Bound
}

// lostAcquire returns the waiter's attempt and its last send, if a fault left that without a reply, and the acquire failed.
func (w *Wait) lostAcquire() (*attempt.Attempt, *attempt.Event) {
	asked := w.FirstAcquire()
	if asked == nil || asked.Sent == 0 || asked.Attempt.Refused == nil {
		return nil, nil
	}
	t := asked.Attempt
	if t.Refused.HasEndedContext() && !endedInLostRequest(t) || !t.AcquireFaults().With(chaos.Blocks).Any() || !t.LostConnection() {
		return nil, nil
	}
	return t, t.LastAcquireSend()
}

// endedInLostRequest reports whether an acquire still waited for the reply to a try at its deadline, and then returned at once.
func endedInLostRequest(t *attempt.Attempt) bool {
	last := t.LastAcquireSend()
	isTry := last != nil && !history.Blocks(last.Detail) && !history.Housekeeping(last.Detail)
	return isTry && t.Refused.Dur == 0 && last.Answered == 0 && last.Hits().Any()
}

// SleptBeforeRefusal reports whether the waiter's acquire got its last answer, slept into the violation, and then
// returned by itself.
func (w *Wait) SleptBeforeRefusal() bool {
	asked := w.FirstAcquire()
	if asked == nil {
		return false
	}
	refused := asked.Attempt.Refused
	last := asked.Attempt.LastAcquireSend()
	if refused == nil || last == nil || refused.HasEndedContext() || refused.HasNetworkError() {
		return false
	}
	return attempt.IsRequest.Match(last) && last.Undisturbed() && refused.At-last.At > w.Bound
}

// LostHold returns the end of the waiter's last key, if that was no release, and the waiter has been refused with
// that key's token ever since. Otherwise it returns nil.
func (w *Wait) LostHold() *attempt.Event {
	l := w.LogOf(w.Thread).Until(w.From + w.Bound)
	locked := l.Last(attempt.By(w.Thread, history.Locked))
	ended := l.After(locked).First(attempt.EndsKeyOf(w.Thread))
	if ended == nil || ended.Client == w.Thread || locked.Request == nil || locked.Attempt.Acquired == nil {
		return nil
	}
	hasOtherState := w.Spread || w.Header.Keys > 1 || w.Latest(w.At, attempt.Is(history.Queued)) != nil
	tries := w.Log.After(ended).Until(w.From + w.Bound).All(attempt.IsRequest).Events
	differs := func(e *attempt.Event) bool {
		return e.Call != history.InAcquire || e.Reply != history.Error && (e.Token != locked.Request.Token || e.Reply != history.NotHeld)
	}
	if hasOtherState || len(tries) < attempt.Pattern || tries[len(tries)-1].Reply == history.Error || slices.ContainsFunc(tries, differs) {
		return nil
	}
	return ended
}

// FutileWins counts the keys that the waiter took, if it never entered.
func (w *Wait) FutileWins() int {
	if w.Log.First(attempt.Is(history.Entered)) != nil {
		return 0
	}
	return w.Log.All(attempt.ByProcessOf(w.Thread, history.Locked)).Len()
}

// Asleep reports whether the waiter was silent for most of the violation, or for longer
// than its bound.
func (w *Wait) Asleep() bool {
	longest, last := int64(0), max(w.From, w.HorizonOf(w.Thread))
	for _, e := range w.Log.All(attempt.IsRequest).Events {
		if !history.Blocks(e.Detail) {
			longest, last = max(longest, w.silence(last, e.At)), e.At
		}
	}
	until := w.At
	if e := w.Log.Last(attempt.By(w.Thread, history.Waiting, history.Refused)); e != nil && e.Kind == history.Refused {
		until = e.At // it has stopped waiting, and others have not
	}
	return w.Property == "stuck" && max(longest, w.silence(last, until)) > min(w.Bound, attempt.MostOf(w.Size))
}

// silence returns how much of a time without requests the waiter spent waiting. The waiters of a semaphore
// get the other places in turn, so they may have worked in between.
func (w *Wait) silence(from, until int64) int64 {
	if w.Header.Permits <= 1 {
		return until - from
	}
	asked := w.LogOf(w.Thread).Until(until).Last(attempt.By(w.Thread, history.Waiting))
	if asked == nil {
		return until - from
	}
	t := asked.Attempt
	return min(until, attempt.At(t.Acquired), attempt.At(t.Refused)) - max(from, asked.At)
}

// Hung returns the grant after which the waiter neither returned nor asked Redis again, or nil.
func (w *Wait) Hung() *attempt.Event {
	l := w.LogOf(w.Thread)
	asked := l.Until(w.At).Last(attempt.By(w.Thread, history.Waiting))
	since := l.After(asked)
	locked := since.Last(attempt.By(w.Thread, history.Locked))
	if locked == nil || since.First(attempt.Is(history.Acquired, history.Refused, history.Crashed)) != nil {
		return nil
	}
	if since.During(locked.At+w.Grace, attempt.Never).First(attempt.IsRequest) != nil {
		return nil
	}
	return locked
}

// AwaitedForever returns the waiter's last request if it got no reply and the acquire was then found
// blocked, or nil. For a request that never arrived, it returns the fault.
func (w *Wait) AwaitedForever() *attempt.Event {
	l := w.LogOf(w.Thread).Until(w.At)
	if blocked := l.Last(attempt.IsBlockedCall); blocked != nil {
		if lost := blocked.Attempt.LostBeforeArrival(); lost.Any() {
			return lost.Fired()
		}
	}
	last := l.Last(attempt.Where("request of "+w.Thread, func(e *attempt.Event) bool {
		isOfOtherCode := e.Call == history.InBackground && (e.Attempt.Thread != w.Thread || e.Of == 0)
		holdsUpAcquire := e.Kind == history.OtherCommand && e.Call == history.InAcquire
		return attempt.IsRequest.Match(e) && !isOfOtherCode || holdsUpAcquire
	}, history.Command, history.OtherCommand))
	if last == nil || last.Call != history.InAcquire || last.Answered != 0 || l.After(last).First(attempt.IsBlockedCall) == nil {
		return nil
	}
	return last
}

// Overdue returns the event with which the waiter's acquire returned, if it had waited for a lost request
// until long after its deadline.
func (w *Wait) Overdue() *attempt.Event {
	l := w.LogOf(w.Thread)
	returned := l.During(w.From, attempt.Never).First(attempt.By(w.Thread, history.Acquired, history.Refused))
	if returned == nil || returned.Dur == 0 {
		return nil
	}
	t := returned.Attempt
	if !t.AcquireFaults().With(chaos.Blocks).Any() || t.FaultsBetween(attempt.At(t.Asked), returned.At, chaos.Stops).Any() {
		return nil
	}
	return returned
}

// Heedless returns the start of the waiter's acquire that ran during the violation, if it went on under a context
// that had ended, so that none of its requests could leave. Otherwise it returns nil.
func (w *Wait) Heedless() *attempt.Event {
	asked := w.FirstAcquire()
	if asked == nil || !asked.HasEndedContext() || attempt.At(asked.Attempt.Refused) <= w.From+w.Bound {
		return nil
	}
	return asked
}

// Absentees returns the faults that hit other clients while they waited, shortly before or during
// the violation. Each client counts once.
func (w *Wait) Absentees() (found []*attempt.Event) {
	for _, thread := range w.Header.Clients {
		if attempt.SameProcess(thread, w.Thread) {
			continue
		}
		e := w.LogOf(thread).Until(w.At).Last(attempt.By(thread, history.Crashed))
		if e == nil {
			e = w.LastFaultOn(thread, w.From, w.At, chaos.Stops, chaos.Blocks)
		}
		if e != nil && e.Client != "" && w.AttemptAt(thread, e).PhaseAt(e) != attempt.Holding {
			found = append(found, e)
		}
	}
	return found
}
