package engine

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/check"
)

// Most commands of a test are polls that cannot succeed. This file lets a waiter skip them, as if it had
// overslept. A rest saves time, but never decides: a run with true polls must confirm what it may have caused.

const (
	// pollsBeforeRest is how many requests a waiter sends after each change.
	pollsBeforeRest = 4
	// pausesAwake is for how many of its pauses a waiter polls before and after a planned moment.
	pausesAwake = 2
	// RetryPause is the longest that a client pauses after its first refusals; see [Actor.backoff].
	RetryPause = 100 * time.Millisecond
	// countedTimeout is the timeout for a lock that turns it into tries. It may cut that to whole seconds.
	countedTimeout = 1100 * time.Millisecond
)

// LongWait is the longest acquire in which a waiter may rest.
func LongWait(lease time.Duration) time.Duration { return max(15*time.Minute, 30*lease) }

// RestTrial lets the waiters of a probe run rest, to see whether the lock notices.
type RestTrial struct {
	Length   time.Duration // of each rest
	Commands int           // of each client; a waiter that cannot rest would poll through the whole wait
}

// restPlan says how the waiters of a run may rest. The zero plan lets nobody rest.
type restPlan struct {
	pause      time.Duration // between two requests of a waiter
	truePolls  int           // of all waiters together, before the first rest
	inAcquire  bool          // a waiter may rest inside an acquire, and not only between two
	seesKey    bool          // the events show who has a key
	oneKey     bool          // one key shows when a waiter cannot succeed; otherwise only a lock-out does
	testsRaces bool          // inside an acquire, threads rest only in a lock-out
	numbered   bool          // the run numbers its polls, so it has all those of a run whose fault counts them
	confirms   bool          // it repeats a run with true polls
	// length, if not 0, is that of a rest between two short acquires, where the key does not say how long to rest.
	length time.Duration

	polls           history.Polls
	ownTimeout      time.Duration // of an acquire that ignores its caller's; else 0
	longest         time.Duration // if not 0, all waiters are awake at each multiple of it
	holderHasTimers bool          // a process cannot rest while one of its threads holds the lock
}

// Rests lets waiters rest while they cannot get the lock. A nil Rests lets nobody rest.
type Rests struct {
	restPlan
	clock *Clock
	emit  func(history.Event)
	over  <-chan struct{}
	lease time.Duration

	mu      sync.Mutex
	polled  int           // requests of all acquires so far
	rested  time.Duration // by all waiters so far, outside of proven lock-outs
	turned  time.Duration // when the key last changed hands, or a fault ended
	lockOut lockOut
	owner   string               // of the key; "" if it is free
	expiry  []time.Duration      // the end of the key's lease, and that of its TTL
	planned []time.Duration      // when faults begin or end, when work ends, and the run's limit
	victims map[int]string       // of the faults that last, by firing; "" stands for the server
	waiters map[string]*waiter   // by thread
	threads map[string][]*waiter // by process, and by thread
	// ownerAskedAgain means that the owner has left the acquire that took the key, so its old key may refuse it.
	ownerAskedAgain bool
	restedInAcquire bool
	changed         chan struct{} // closed at the next change; nil unless a waiter rests
}

// waiter is what [Rests] knows of a thread.
type waiter struct {
	name      string
	latest    history.Kind  // its latest step in holding the lock, such as Acquired
	polls     int           // since the latest change
	deadline  time.Duration // of its acquire; 0 unless it is in one that waits
	resting   bool
	hasPolled bool // in its present acquire
	rng       *rand.Rand
}

// AllowRests lets the waiters rest as [Job.Fitted] has planned. Call it before the first event.
func (s *Stage[P]) AllowRests() {
	if s.rests.pause == 0 {
		return
	}
	s.Rests = &Rests{
		restPlan: s.rests, clock: s.Clock, emit: s.Emit, over: s.Over.Done(), lease: s.Scenario.Lease,
		planned: []time.Duration{s.Scenario.Limit}, victims: map[int]string{}, waiters: map[string]*waiter{}, threads: map[string][]*waiter{},
	}
	// With a long lease, the pause after a rest can pass the limit. Only a last try shows that the client still waits.
	if s.Scenario.Lease > LongLease {
		s.Rests.planned = append(s.Rests.planned, s.Scenario.Limit-waitBeforeRest)
	}
	if s.rests.seesKey && !s.PollsThroughLockOut {
		s.Rests.lockOut.bound = time.Duration(check.Bound(s.header, "stuck"))
	}
	for _, name := range s.header.Clients {
		w := &waiter{name: name, rng: Generator(s.Seed, "rest "+name)}
		s.Rests.waiters[name], s.Rests.threads[name] = w, []*waiter{w}
		if process := history.Process(name); process != name {
			s.Rests.threads[process] = append(s.Rests.threads[process], w)
		}
	}
}

// event follows the history.
func (r *Rests) event(e *history.Event) {
	if r == nil {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.followLockOut(e)
	switch e.Kind {
	case history.Waiting, history.Refused:
		if e.Client == r.owner {
			r.ownerAskedAgain = true
		}
		if w := r.waiters[e.Client]; w != nil {
			if e.Kind == history.Refused && !w.hasPolled { // or the true polls would never end
				r.polled++
			}
			w.hasPolled = false
		}
		return
	case history.Rested, history.Scripted:
		return
	case history.Queued, history.Dequeued:
		if r.polls.AreFast() { // see [Rests.Wrote]
			return
		}
	case history.Command:
		r.command(e)
		return
	case history.OtherCommand:
		if !slices.ContainsFunc(r.threads[e.Client], isResting) { // or else its reply may be behind the rest
			return
		}
	case history.Renewed, history.Shortened:
		if r.setExpiry(e); e.Kind == history.Renewed && e.Client == r.owner {
			return
		}
	case history.Locked:
		r.owner, r.ownerAskedAgain = e.Client, false
		r.setExpiry(e)
		r.turned = time.Duration(e.At)
	case history.Unlocked, history.Expired:
		r.turned = time.Duration(e.At)
		r.owner = ""
	case history.Acquired, history.Releasing, history.Released, history.Crashed, history.Restarted:
		if w := r.waiters[e.Client]; w != nil {
			w.latest = e.Kind
		}
	case history.Fired:
		if e.Dur > 0 {
			r.victims[e.Firing] = history.Process(e.Client)
		}
	case history.Over:
		delete(r.victims, e.Firing)
		r.turned = time.Duration(e.At)
	}
	r.change()
}

func (r *Rests) command(e *history.Event) {
	switch w := r.waiters[cmp.Or(e.Thread, e.Client)]; {
	case history.Housekeeping(e.Detail):
	case w != nil && w.resting, e.Call != history.InAcquire && slices.ContainsFunc(r.threads[e.Client], isResting):
		r.change() // its reply may be behind the rest
	case w == nil:
	case e.Call == history.InAcquire:
		w.polls++
		r.polled++
		w.hasPolled = true
	default:
		w.polls = 0
	}
}

func isResting(w *waiter) bool { return w.resting }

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

// Wrote notes that the latest command has written beside the lock's key. Such a poll may keep a place in a queue,
// so only a fast poller skips it.
func (r *Rests) Wrote() {
	if r != nil && !r.polls.AreFast() {
		r.Needed()
	}
}

// Needed notes that the latest command must not be skipped if it is a poll, as when a fault counts it.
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
	if at > 0 {
		at = max(at, r.clock.Now()+r.ownTimeout)
	}
	r.waiters[client].deadline = at
}

// InAcquire lets a thread, or a process with all its threads, rest between two requests of an acquire. The rest ends
// when early receives; it may be nil.
func (r *Rests) InAcquire(client string, early <-chan struct{}) {
	if r != nil && r.inAcquire {
		rested, d := r.untilChange(client, true, 0, early)
		for _, w := range rested {
			r.record(w.name, r.emit, d)
		}
	}
}

// timeout returns the timeout that the lock gets for an acquire. A lock that turns it into tries would have
// thousands left at its deadline, because rests use up none.
func (r *Rests) timeout(wait time.Duration) time.Duration {
	if r == nil || !r.shortensTimeout() {
		return wait
	}
	return min(wait, max(r.truePollsLeft(), countedTimeout))
}

func (r *Rests) shortensTimeout() bool { return r.inAcquire && r.oneKey && r.polls.Counted }

// truePollsLeft returns how long a waiter takes for its share of the remaining true polls.
func (r *Rests) truePollsLeft() time.Duration {
	r.mu.Lock()
	defer r.mu.Unlock()
	return time.Duration(r.truePollsDue()/len(r.waiters)) * r.gap()
}

// gap is the mean time between two requests of a waiter.
func (r *Rests) gap() time.Duration { return cmp.Or(time.Duration(r.polls.Gap), r.pause) }

// record notes a rest, unless it took no time.
func (r *Rests) record(client string, emit func(history.Event), d time.Duration) {
	if d == 0 {
		return
	}
	r.mu.Lock()
	r.rested += max(d-r.lockedOutFor(), 1)
	r.restedInAcquire = r.restedInAcquire || r.waiters[client].deadline > 0
	r.mu.Unlock()
	emit(history.Event{Kind: history.Rested, Client: client, Dur: int64(d)})
}

// doubts returns [Outcome].SkippedPolls and Overslept.
func (r *Rests) doubts(report check.Report) (skippedPolls int, overslept bool) {
	if r == nil {
		return 0, false
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.restedInAcquire || dependsOnAsking(report) {
		skippedPolls = int((r.rested + r.gap() - 1) / r.gap())
	}
	return skippedPolls, r.lockOut.overslept || r.lockOut.skipped && len(report.Findings) > 0
}

// dependsOnAsking reports whether a run might hold the time in which nobody asked against the lock.
func dependsOnAsking(report check.Report) bool {
	return report.Unknown != "" || len(report.Findings) > 0 || slices.ContainsFunc(report.Violations, check.Violation.IsDelay)
}
