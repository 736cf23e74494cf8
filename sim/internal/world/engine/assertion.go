package engine

import (
	"slices"
	"time"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/base/host"
	"github.com/lockchaos/simrun/internal/base/stack"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/sim/internal/strategy/errclass"
)

// This file decides whether a failed assertion is a broken rule of the application. Code may also assert that an
// acquire or a release succeeds, so an assertion counts only while the lock has worked without any disturbance.
// A fault that hits only the work, or the requests of the service, is none.

const assertionRule = "no assertion fails"

// soleHolder follows whether each holder of a run has had the lock to itself. The recorder's mutex guards it.
type soleHolder struct {
	inside    *history.Event // the entry of the thread that works now, or nil
	disturbed bool           // stays set, because a later holder may find the damage
}

func (r *Recorder) followSoleHolder(e *history.Event) {
	s := &r.sole
	if s.disturbed {
		return
	}
	switch e.Kind {
	case history.Entered:
		s.inside, s.disturbed = e, s.inside != nil
	case history.Left:
		s.inside, s.disturbed = nil, s.inside != nil && r.mayExpireUnseen(e.At-s.inside.At)
	case history.Expired:
		s.disturbed = r.isKeyInUse()
	case history.Unlocked:
		s.disturbed = e.Owner != e.Client && r.isKeyInUse()
	case history.Fired:
		s.disturbed = r.changesLockReplies(e.Fault)
		for _, t := range r.attempts {
			t.noteStep()
		}
	case history.Noticed, history.Retrying, history.WorkFailed, history.Closed, history.Crashed:
		s.disturbed = true
	}
}

// changesLockReplies reports whether a fault can change what Redis answers to the lock, without hitting a request.
// One without any effect of its own, such as a flush of the scripts, is meant to.
func (r *Recorder) changesLockReplies(fault string) bool {
	effects := r.header.EffectsOf(fault)
	expiresUnseen := slices.Contains(effects, chaos.SkewsClock) && (r.header.BySections || r.header.Told)
	return len(effects) == 0 || expiresUnseen || slices.Contains(effects, chaos.LosesKey) || slices.Contains(effects, chaos.StallsReplica)
}

// noteTrouble notes that a request was held up, refused or lost.
func (r *Recorder) noteTrouble(q *Request) {
	r.sole.disturbed = r.sole.disturbed || r.firings > 0 && !q.ofService
}

// noteStep notes a fault, or a request of the service. After the release, either may explain an assertion. t may be nil.
func (t *attempt) noteStep() {
	if t != nil && !t.granted && (t.hadKey || t.releasing != nil && t.releasing.Sent > 0) {
		t.wentOn = true
	}
}

// mayExpireUnseen reports whether a hold of this length may have outlasted a lease whose end no event shows.
func (r *Recorder) mayExpireUnseen(held int64) bool {
	h := r.header
	return (h.BySections || h.Told) && !history.FitsLease(held, int64(h.Traits.ShorterLease(time.Duration(h.Lease))))
}

func (r *Recorder) isKeyInUse() bool {
	for _, t := range r.attempts {
		if t.hasGotLock() {
			return true
		}
	}
	return false
}

// hasGotLock reports whether a running attempt has the lock, or has had it.
func (t *attempt) hasGotLock() bool { return t != nil && !t.ended && (t.hadKey || t.entered != nil) }

// NoteAssertion records a failed assertion of a sole holder. It has ended the call in, or a background thread of the
// process if that is nil. An assertion before the release also ends its call only after the release.
func (r *Recorder) NoteAssertion(process string, in host.Call, text string, at *stack.Site) {
	if thread, counts := r.assertingHolder(process, in); counts {
		r.Emit(history.Event{Kind: history.Violated, Client: thread, Detail: assertionRule, Text: errclass.Scrub(text), Site: at})
	}
}

func (r *Recorder) assertingHolder(process string, in host.Call) (thread string, found bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	inside := r.sole.inside
	mayHaveExpired := inside != nil && r.mayExpireUnseen(int64(r.clock.Now())-inside.At)
	switch c, _ := in.(*call); {
	case r.sole.disturbed, mayHaveExpired:
	case c != nil && c.attempt != nil && c.attempt.wentOn && r.firings > 0:
	case c != nil && c.attempt.hasGotLock():
		refusesReentry := c.name == history.InAcquire && c.attempt.entered != nil
		return c.thread, !refusesReentry
	case c == nil && inside != nil:
		return inside.Client, history.Process(inside.Client) == process
	}
	return "", false
}
