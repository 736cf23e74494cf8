package engine

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/sweep"
	"github.com/lockchaos/simrun/scenarios"
)

// Most commands of a test are polls that cannot succeed. This file lets a waiter skip them, as if it had
// overslept. CONTRIBUTING.md explains why that hides no defect.

const (
	// pollsBeforeRest is how many requests a waiter sends after each change.
	pollsBeforeRest = 4
	// pausesAwake is for how many of its pauses a waiter polls before and after a planned moment.
	pausesAwake = 2
)

// Rests lets waiters rest while another client has the key and nothing changes. A nil Rests lets nobody rest.
type Rests struct {
	clock     *Clock
	emit      func(history.Event)
	over      <-chan struct{}
	lease     time.Duration
	pause     time.Duration // the longest between two requests of a waiter
	inAcquire bool          // a waiter may rest inside an acquire, and not only between two

	mu      sync.Mutex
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

// MayRest reports whether the job's waiters may rest. The reference locks and the user's own scenarios
// keep their true polls, because people compare their counts. So does a survey, which numbers the commands.
func (j Job) MayRest() bool {
	s, c := j.Scenario, j.Scenario.Client
	_, swept := sweep.Parse(s.Name)
	ours := (s.IsBuiltin() || swept) && !j.Survey || j.triesRests
	steady := j.Traits != nil && j.Traits.Pause > 0 // the probe leaves it 0 for a reference lock
	oneKey := s.Servers <= 1 && c.Keys <= 1 && c.Readers == 0 && c.Neighbours == ""
	return ours && steady && oneKey
}

// AllowRests lets the waiters rest if the lock and the scenario are fit for it. Call it before the first event.
func (s *Stage[P]) AllowRests() {
	if !s.MayRest() {
		return
	}
	// Threads share connections and timers, so a rest inside one's acquire would hold up the others.
	inAcquire := s.Traits.Patient && s.Scenario.Wait <= longWait(s.Scenario.Lease) && s.Scenario.Client.Threads <= 1
	s.Rests = &Rests{
		clock: s.Clock, emit: s.Emit, over: s.Over.Done(), lease: s.Scenario.Lease,
		pause: time.Duration(s.Traits.Pause), inAcquire: inAcquire,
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
		r.rest(client, true, 0, early)
	}
}

// afterRefusal lets a client rest before its next acquire. took is how long the last one lasted.
func (r *Rests) afterRefusal(client string, took time.Duration, c scenarios.Client) {
	if r != nil && c.Attempts == 0 {
		r.rest(client, false, took, nil)
	}
}

// rest waits until shortly before the next planned moment, or until something else changes. It ends at a
// random point of the waiter's cycle, which is a pause or a whole acquire.
func (r *Rests) rest(client string, inAcquire bool, cycle time.Duration, early <-chan struct{}) {
	r.mu.Lock()
	w := r.waiters[client]
	if w == nil || !r.isRefused(client) || inAcquire != (w.deadline > 0) {
		r.mu.Unlock()
		return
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
	rested := w.resting
	w.resting = false
	r.mu.Unlock()
	if rested {
		r.emit(history.Event{Kind: history.Rested, Client: client, Dur: int64(r.clock.Now() - began)})
	}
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
