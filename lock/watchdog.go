package lock

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/redis/go-redis/v9"
)

// Watchdog adds renewal to a [Token] lock, so that work may outlast the lease: a timer resets the
// key's expiry until the holder releases or dies. Like Redisson's RLock, it also announces each
// release to its waiters, and an [Owner] can enter it again.
//
// Unlike RLock, it stops its holder when it learns of a loss: it closes [Lease.Lost], and [Do] cancels
// the work. That, and not the renewal, is what can save the data after a pause that outlasts the lease.
//
// A holder learns of its loss only from a renewal that Redis answers: cut off from
// Redis, it trusts its lease for ever. A holder that hangs keeps the lock for ever.
type Watchdog struct{ *base }

// NewWatchdog makes a watchdog lock. It fails with [ErrInvalidOption].
func NewWatchdog(rdb redis.UniversalClient, key string, opts ...Option) (*Watchdog, error) {
	return wrap[Watchdog](newBase(rdb, key, policy{}, opts))
}

// Acquire waits for the lock; see [Locker].
func (l *Watchdog) Acquire(ctx context.Context) (Lease, error) { return take(ctx, l, false) }

// TryAcquire tries once; see [Trier].
func (l *Watchdog) TryAcquire(ctx context.Context) (Lease, error) { return take(ctx, l, true) }

// watchLocked sets the timer for the first renewal. The end of the hold stops it.
func (hd *hold) watchLocked() {
	first := firstRenewal(hd.start, hd.believed, hd.cfg.renewEvery)
	hd.next = time.AfterFunc(time.Until(first), hd.renewal)
}

// renewal renews the key once and sets the timer for the next time. Failures do not
// end the renewing, however many: the key may still live, and the network may recover
// before it expires.
func (hd *hold) renewal() {
	sent := time.Now()
	hd.mu.Lock()
	if hd.over {
		hd.mu.Unlock()
		return
	}
	if hd.cfg.isCapped() && !sent.Before(hd.capLocked()) {
		hd.mu.Unlock()
		hd.capOut()
		return
	}
	if hd.hasExpiredLocked(sent) {
		hd.mu.Unlock()
		hd.lose(errNotRenewed)
		return
	}
	hd.expectLocked(sent, hd.cfg.lease)
	hd.guardLocked()
	hd.startCapTimerLocked()
	hd.mu.Unlock()
	life := hd.lifetime()
	held, err := hd.renew(life, life, hd.id, hd.cfg.lease)
	hd.renewed(sent, held, err)
}

// renewed records the answer to a renewal.
func (hd *hold) renewed(sent time.Time, held bool, err error) {
	hd.mu.Lock()
	over := hd.over
	if !over && err == nil && held {
		hd.prolongLocked(sent, hd.cfg.lease)
	}
	hd.mu.Unlock()
	if over {
		return
	}
	if err == nil && !held {
		err = errKeyGone
	}
	hd.cfg.emit(Renewed, hd.id, sent, err)
	switch {
	case errors.Is(err, redis.ErrClosed):
		hd.lose(fmt.Errorf("%w: %w", ErrLeaseLost, err))
	case errors.Is(err, errKeyGone):
		hd.lose(err)
	}
	hd.mu.Lock()
	defer hd.mu.Unlock()
	if !hd.over {
		hd.next.Reset(time.Until(nextRenewal(hd.start, time.Now(), hd.cfg.renewEvery, err != nil)))
	}
}

// renewalsDue is the number of renewals that a hold should have made by now.
func renewalsDue(start, now time.Time, every time.Duration) int {
	return int(now.Sub(start) / every)
}

// firstRenewal is the time of the first renewal of a lease that was granted now: one
// interval later, or sooner if the reply took so long that the lease would end before.
func firstRenewal(now, end time.Time, every time.Duration) time.Time {
	if left := end.Sub(now); 0 < left && left <= every {
		return now.Add(left / 2)
	}
	return now.Add(every)
}

// nextRenewal is the time of the next renewal: the next multiple of every since
// start, or sooner after a failure, since most failures are brief.
func nextRenewal(start, now time.Time, every time.Duration, failed bool) time.Time {
	next := start.Add(time.Duration(renewalsDue(start, now, every)+1) * every)
	if soon := now.Add(every / 4); failed && soon.Before(next) {
		return soon
	}
	return next
}
