package engine

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"github.com/lockchaos/simrun/internal/history"
)

// Most commands of a test are polls that cannot succeed. This file lets a waiter skip them, as if it had
// overslept. A rest saves time, but never decides: package pool repeats a run that fails with true polls.

const (
	// pollsBeforeRest is how many requests a waiter sends after each change.
	pollsBeforeRest = 4
	// pausesAwake is for how many of its pauses a waiter polls before and after a planned moment.
	pausesAwake = 2
	// waitBeforeRest is for how long a waiter asks before rests of a fixed length. It outlasts go-redis's
	// timeouts, and the short faults of the built-in scenarios.
	waitBeforeRest = 20 * time.Second
	// waitBetweenRests is the limit of its acquires from then on.
	waitBetweenRests = 400 * time.Millisecond
)

// restPlan says how the waiters of a run may rest. The zero plan lets nobody rest.
type restPlan struct {
	pause     time.Duration // between two requests of a waiter
	truePolls int           // of all waiters together, before the first rest
	inAcquire bool          // a waiter may rest inside an acquire, and not only between two
	// length is 0 if a rest lasts until the key may change hands. Otherwise each rest has this length, and
	// lies between two short acquires. That suits any lock, whether or not one key shows its holder.
	length time.Duration
}

// Rests lets waiters rest while they cannot get the lock. A nil Rests lets nobody rest.
type Rests struct {
	restPlan
	clock *Clock
	emit  func(history.Event)
	over  <-chan struct{}
	lease time.Duration

	mu      sync.Mutex
	polled  int             // requests of all acquires so far
	rested  time.Duration   // by all waiters so far
	owner   string          // of the key; "" if it is free
	expiry  []time.Duration // the end of the key's lease, and that of its TTL
	planned []time.Duration // when faults begin or end, when work ends, and the run's limit
	victims map[int]string  // of the faults that last, by firing; "" stands for the server
	waiters map[string]*waiter
	// ownerAskedAgain means that the owner has left the acquire that took the key, so its old key may refuse it.
	ownerAskedAgain bool
	changed         chan struct{} // closed at the next change; nil unless a waiter rests
}

// waiter is what [Rests] knows of a client.
type waiter struct {
	polls    int           // since the latest change
	deadline time.Duration // of its acquire; 0 unless it is in one that waits
	resting  bool
	rng      *rand.Rand
}

// AllowRests lets the waiters rest as [Job.Fitted] has planned. Call it before the first event.
func (s *Stage[P]) AllowRests() {
	if s.rests.pause == 0 {
		return
	}
	s.Rests = &Rests{
		restPlan: s.rests, clock: s.Clock, emit: s.Emit, over: s.Over.Done(), lease: s.Scenario.Lease,
		planned: []time.Duration{s.Scenario.Limit}, victims: map[int]string{}, waiters: map[string]*waiter{},
	}
	for _, name := range s.header.Clients {
		s.Rests.waiters[name] = &waiter{rng: Generator(s.Seed, "rest "+name)}
	}
}

// event follows the history.
func (r *Rests) event(e *history.Event) {
	if r == nil {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	switch e.Kind {
	case history.Waiting, history.Refused:
		if e.Client == r.owner {
			r.ownerAskedAgain = true
		}
		return
	case history.Rested, history.Scripted:
		return
	case history.Command:
		r.command(e)
		return
	case history.Renewed, history.Shortened:
		if r.setExpiry(e); e.Kind == history.Renewed && e.Client == r.owner {
			return
		}
	case history.Locked:
		r.owner, r.ownerAskedAgain = e.Client, false
		r.setExpiry(e)
	case history.Unlocked, history.Expired:
		r.owner = ""
	case history.Fired:
		if e.Dur > 0 {
			r.victims[e.Firing] = e.Client
		}
	case history.Over:
		delete(r.victims, e.Firing)
	}
	r.change()
}

func (r *Rests) command(e *history.Event) {
	switch w := r.waiters[cmp.Or(e.Thread, e.Client)]; {
	case w == nil || history.Housekeeping(e.Detail):
	case w.resting:
		r.change()
	case e.Call == history.InAcquire:
		w.polls++
		r.polled++
	default:
		w.polls = 0
	}
}

func (r *Rests) setExpiry(e *history.Event) {
	at := time.Duration(e.At)
	r.expiry = append(r.expiry[:0], at+r.lease, at+time.Duration(e.Dur))
}

// change wakes all waiters, and makes them poll before they rest again.
func (r *Rests) change() {
	r.resetPolls()
	if r.changed != nil {
		close(r.changed)
		r.changed = nil
	}
}

func (r *Rests) resetPolls() {
	for _, w := range r.waiters {
		w.polls = 0
	}
}

// Needed notes that the latest command must not be skipped if it is a poll: it keeps a place in a queue, or a
// fault counts it.
func (r *Rests) Needed() {
	if r == nil {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.resetPolls()
}

// Plan notes that something will happen after d, for which all waiters must be awake.
func (r *Rests) Plan(d time.Duration) {
	if r == nil {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.planned = append(r.planned, r.clock.Now()+d)
	r.change()
}

// setDeadline notes when a client's acquire must end. It is 0 outside an acquire that waits.
func (r *Rests) setDeadline(client string, at time.Duration) {
	if r == nil {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.waiters[client].deadline = at
}

// InAcquire lets a client rest between two requests of its acquire. The rest ends when early receives; it may be nil.
func (r *Rests) InAcquire(client string, early <-chan struct{}) {
	if r != nil && r.inAcquire {
		r.record(client, r.emit, r.untilChange(client, true, 0, early))
	}
}

// limitWait returns the limit of the next acquire, for a client that has waited so long already.
func (r *Rests) limitWait(usual, waited time.Duration) time.Duration {
	if r == nil || r.length == 0 {
		return usual
	}
	return min(usual, max(r.awakeFor(waited), waitBetweenRests))
}

// awakeFor returns how much longer a client must ask before rests of a fixed length.
func (r *Rests) awakeFor(waited time.Duration) time.Duration {
	r.mu.Lock()
	defer r.mu.Unlock()
	share := (r.truePolls - r.polled) / len(r.waiters)
	return max(waitBeforeRest-waited, time.Duration(share)*r.pause)
}

// afterRefusal lets a client rest before its next acquire. took is how long the last one lasted.
func (r *Rests) afterRefusal(a *Actor, waited, took time.Duration) {
	switch {
	case r == nil:
	case r.length == 0 && a.scenario.Client.Attempts == 0:
		r.record(a.Name, a.Emit, r.untilChange(a.Name, false, took, nil))
	case r.length > 0 && r.awakeFor(waited) <= 0:
		a.driver.Spend(r.length)
		r.record(a.Name, a.Emit, r.length)
	}
}

// record notes a rest, unless it took no time.
func (r *Rests) record(client string, emit func(history.Event), d time.Duration) {
	if d == 0 {
		return
	}
	r.mu.Lock()
	r.rested += d
	r.mu.Unlock()
	emit(history.Event{Kind: history.Rested, Client: client, Dur: int64(d)})
}

// skippedPolls estimates how many polls the rests have saved. It is 0 only if nobody has rested.
func (r *Rests) skippedPolls() int {
	if r == nil {
		return 0
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	return int((r.rested + r.pause - 1) / r.pause)
}

// untilChange rests until shortly before the next planned moment, or until something else changes, and returns
// for how long. It ends at a random point of the waiter's cycle, which is a pause or a whole acquire.
func (r *Rests) untilChange(client string, inAcquire bool, cycle time.Duration, early <-chan struct{}) time.Duration {
	r.mu.Lock()
	defer r.mu.Unlock()
	w := r.waiters[client]
	if w == nil || r.polled < r.truePolls || !r.isRefused(client) || inAcquire != (w.deadline > 0) {
		return 0
	}
	lead := pausesAwake*r.pause + time.Duration(w.rng.Int64N(int64(max(r.pause, cycle))))
	began := r.clock.Now()
	for woken := false; !woken && r.nextMoment(w)-lead-r.clock.Now() > r.pause; {
		if w.resting = true; r.changed == nil {
			r.changed = make(chan struct{})
		}
		changed, d := r.changed, r.nextMoment(w)-lead-r.clock.Now()
		r.mu.Unlock()
		if woken = r.wait(d, changed, early); woken {
			time.Sleep(time.Duration(1 + w.rng.Int64N(int64(time.Millisecond)))) // leaves the instant of the change
		}
		r.mu.Lock()
	}
	w.resting = false
	return r.clock.Now() - began
}

// isRefused reports whether a client is refused again and again, although no fault hinders it.
func (r *Rests) isRefused(client string) bool {
	for _, victim := range r.victims {
		if victim == "" || victim == client {
			return false
		}
	}
	w, taken := r.waiters[client], r.owner != "" && (r.owner != client || r.ownerAskedAgain)
	return taken && !w.resting && w.polls >= pollsBeforeRest
}

// nextMoment returns the earliest moment for which a waiter must be awake. It may have just passed.
func (r *Rests) nextMoment(w *waiter) time.Duration {
	passed := func(at time.Duration) bool { return at+pausesAwake*r.pause < r.clock.Now() }
	r.planned = slices.DeleteFunc(r.planned, passed)
	moments := slices.DeleteFunc(slices.Concat(r.planned, r.expiry), passed)
	if w.deadline > 0 {
		moments = append(moments, w.deadline)
	}
	if len(moments) == 0 { // the run is past its limit
		return 0
	}
	return slices.Min(moments)
}

// wait reports whether the wait was cut short.
func (r *Rests) wait(d time.Duration, changed, early <-chan struct{}) (woken bool) {
	timer := time.NewTimer(d)
	defer timer.Stop()
	select {
	case <-timer.C:
		return false
	case <-changed:
	case <-early:
	case <-r.over:
	}
	return true
}
