package lock

import (
	"context"
	"errors"
	"time"
)

// attempt is one Acquire of a renewed lock.
type attempt struct {
	waiting
	b      *base
	once   bool  // it does not wait
	inside *hold // the hold to enter again, or nil
	claim  *claim
	late   bool    // copies of the claim's command may still arrive
	waiter *waiter // nil until it waits for a hint
}

// acquire asks for the lock until it is held or the wait ends, or only once. If o is not nil and
// holds the lock, it enters again.
func (b *base) acquire(ctx context.Context, o *Owner, once bool) (Lease, error) {
	if b == nil {
		return nil, errNilLock
	}
	a := &attempt{waiting: newWaiting(ctx, b.cfg), b: b, once: once}
	defer a.cancel()
	a.newClaim()
	begun := b.cfg.now()
	e, err := a.runFor(o)
	if err != nil {
		b.cfg.emit(Failed, a.claim.id, begun, err)
		return nil, err
	}
	b.cfg.emit(Acquired, e.hold.id, begun, nil)
	return e, nil
}

func (a *attempt) newClaim() {
	a.claim, a.late = &claim{id: a.cfg.newID()}, false
	if a.cfg.fair && !a.once {
		a.claim.place = a.claim.id + "@" + a.b.channel()
	}
}

func (a *attempt) run() (granted *entry, _ error) {
	if a.usesLine() {
		if a.b.line.pass(a.ctx) {
			a.adopt(a.b.line.reason())
		}
		defer func() { a.b.line.finish(granted) }()
	}
	for a.yield(); !a.ended(); a.yield() {
		sent := time.Now()
		e, got, err := a.request(sent)
		switch {
		case e != nil:
			a.stopListening(true)
			return e, nil
		case err != nil:
			a.noteFailure(err)
			a.b.line.report(a.failure)
			if a.once || isHopeless(a.failure) {
				return nil, a.giveUp()
			}
			a.pause(a.failures - 1)
		case got.retry > 0:
			a.noteRefusal()
			a.b.line.report(ErrNotAcquired)
			if a.once {
				return nil, a.giveUp()
			}
			a.awaitHint(sent, got.retry)
		}
	}
	return nil, a.giveUp()
}

// adopt notes why the attempt had to wait in its line, in case its wait ends before Redis answers.
func (a *attempt) adopt(reason error) {
	switch {
	case errors.Is(reason, ErrNotAcquired):
		a.noteRefusal()
	case reason != nil:
		a.failure = reason
	}
}

// usesLine reports whether the attempt first queues in its process.
func (a *attempt) usesLine() bool {
	if a.once || a.inside != nil {
		return false
	}
	return !a.cfg.fair || a.isHurried()
}

// yield gives other processes a head start, if the line asks for that. A fair lock needs none.
func (a *attempt) yield() {
	if a.once || a.cfg.fair {
		return
	}
	left := a.b.line.headStartLeft()
	if left <= 0 {
		return
	}
	a.refusals = max(a.refusals, 1) // if the wait ends here, the lock was busy
	a.sleep(max(left, headStart(a.cfg.lease)), nil)
}

var errLateGrant = errors.New("the reply took longer than the lease")

// request asks Redis for the lock once. If it returns no entry, error or refusal, the caller
// should ask again at once.
func (a *attempt) request(sent time.Time) (*entry, answer, error) {
	if a.inside != nil {
		e, err := a.inside.reenter(a.ctx, sent)
		if e == nil && err == nil {
			a.inside = nil // lost
		}
		return e, answer{}, err
	}
	copies := a.claim.copies.Load()
	got, err := a.b.enter(a.ctx, a.claim)
	copies = a.claim.copies.Load() - copies
	a.late = a.late || copies > 1 || copies == 1 && err != nil
	if got.held {
		if e := a.b.admit(a.claim, got.fence, sent, a.late); e != nil {
			return e, got, nil
		}
		a.undo() // granted, but over before it could be handed out
		got.spent = true
		if a.once {
			err = errLateGrant
		}
	}
	if got.spent {
		a.stopListening(false) // the place names the old claim
		a.newClaim()
	}
	return nil, got, err
}

// awaitHint waits after Redis has refused a request that was sent at asked, for at most limit. It
// also returns without a hint, since messages get lost and keys vanish without a release.
func (a *attempt) awaitHint(asked time.Time, limit time.Duration) {
	if !a.b.wakes() {
		a.sleep(backoff(a.refusals-1, a.cfg.pollMin, a.cfg.pollMax, a.cfg.jitter()), a.b.line.freed)
		return
	}
	if a.waiter == nil {
		a.waiter = newWaiter(a.ctx, a.b.store.rdb, a.b.channel(), a.claim.place, asked)
	}
	a.waiter.asked = asked
	jitter := a.cfg.jitter()
	if !a.waiter.isSubscribed() {
		limit = min(limit, backoff(a.refusals-1, a.cfg.pollMin, a.cfg.pollMax, jitter))
	}
	a.sleep(min(limit, spread(a.cfg.askEvery(), jitter)), a.waiter.hint)
}

func (a *attempt) stopListening(acquired bool) {
	if a.waiter != nil {
		a.waiter.leave(acquired)
		a.waiter = nil
	}
}

// giveUp returns why there is no lease, and leaves nothing in Redis.
func (a *attempt) giveUp() error {
	err := a.err()
	queued := a.claim.place != "" && a.claim.copies.Load() > 0
	if a.late || queued {
		a.undo()
	}
	a.stopListening(false) // this may wake another waiter, which should find the claim gone
	return err
}

// undo gives up what the claim has, or may yet get.
func (a *attempt) undo() {
	b, id, place, late := a.b, a.claim.id, a.claim.place, a.late
	patience := b.cfg.lease
	if late { // a partition may deliver the request after a lease, and the key lives from then
		patience = max(patience, tombstoneLife)
	}
	release{
		cfg: b.cfg, client: b.client(), id: id, retry: isTransient, expiry: time.Now().Add(patience),
		send: func(ctx context.Context) (bool, error) {
			return b.leave(ctx, &claim{id: id, place: place}, late)
		},
	}.undo(a.parent)
}
