package forms

import (
	"context"
	"sync/atomic"
	"time"
)

// hold lasts from a grant to its release or loss.
type hold struct {
	token string
	alive context.Context // ends with the hold
	stop  context.CancelFunc
	timer *time.Timer               // calls stop before the lease can be over
	end   atomic.Pointer[time.Time] // when the timer is due
}

// stopAt sets or moves the timer.
func (h *hold) stopAt(end time.Time) {
	if h.end.Swap(&end) == nil {
		h.timer = time.AfterFunc(time.Until(end), h.stop)
	} else {
		h.timer.Reset(time.Until(end))
	}
}

// beginHold starts the timer and the renewals. Neither depends on the context of the acquire, and
// the timer fires even while a renewal hangs.
func (l *Lock) beginHold(_ context.Context, token string, sent time.Time) *hold {
	h := &hold{token: token}
	h.alive, h.stop = context.WithCancel(l.open) // l.open ends only with Close
	h.stopAt(l.deadline(sent))
	go l.keep(h, sent)
	return h
}

// withMargin returns when the holder must stop. The lease counts from before the request, and a
// tenth of it is left for clock drift and for the holder to stop.
func (l *Lock) withMargin(sent time.Time) time.Time {
	return sent.Add(l.lease * 9 / 10)
}

// keepRenewing renews until the release or the loss.
func (l *Lock) keepRenewing(h *hold, sent time.Time) {
	defer h.timer.Stop()
	next := sent.Add(l.lease / 3)
	for sleep(h.alive, time.Until(next)) == nil {
		next = l.renew(h)
	}
}

// renewOnce renews the lease, and returns when to do so again.
func (l *Lock) renewOnce(h *hold) time.Time {
	sent := time.Now()
	switch kept, err := l.extend(h.alive, h.token); {
	case err != nil:
		return time.Now().Add(retryPause) // the timer ends the retries
	case kept:
		h.stopAt(l.deadline(sent))
	default:
		h.stop()
	}
	return sent.Add(l.lease / 3)
}

// extendIfOwner compares and extends in one step. It never creates the key.
func (l *Lock) extendIfOwner(ctx context.Context, token string) (bool, error) {
	const script = `
		if redis.call('GET', KEYS[1]) ~= ARGV[1] then return 0 end
		return redis.call('PEXPIRE', KEYS[1], ARGV[2])`
	return l.eval(ctx, script, []string{l.key}, token, l.lease.Milliseconds()).Bool()
}

// lossChannel is closed by the hold's timer, and by a renewal that Redis denies. It also compares the
// clock, because the work may run before the timer after a pause.
func (l *Lock) lossChannel() <-chan struct{} {
	if l.hold == nil {
		return nil
	}
	if end := l.hold.end.Load(); end != nil && !time.Now().Before(*end) {
		l.hold.stop()
	}
	return l.hold.alive.Done()
}

// hasToken asks the primary whether the key has this token.
func (l *Lock) hasToken(ctx context.Context, token string) (bool, error) {
	const script = `return redis.call('GET', KEYS[1]) == ARGV[1] and 1 or 0`
	return l.eval(ctx, script, []string{l.key}, token).Bool()
}

// stopHolder ends the hold. The key stays until the holder calls Unlock, or the lease is over.
func (l *Lock) stopHolder() error {
	l.shut() // ends l.open, and with it the hold's context
	return nil
}
