package lock

import (
	"context"
	"math"
	"time"

	"github.com/redis/go-redis/v9"
)

// Capped is a [Watchdog] that renews a lease only a number of times, so that a bug
// or a hang cannot keep the lock for ever; see [WithMaxRenewals].
//
// When the next renewal is due it first cancels the holder, even if an earlier renewal is still
// waiting for Redis: Lost is closed, with [ErrRenewalCapped]. The holder should roll back and
// release. If it has not done so shortly before its last lease ends, the lock deletes the key.
// [Extend] postpones the cap until the extension is over.
type Capped struct{ *base }

// NewCapped makes a capped lock. It fails with [ErrInvalidOption].
func NewCapped(rdb redis.UniversalClient, key string, opts ...Option) (*Capped, error) {
	return wrap[Capped](newBase(rdb, key, policy{capped: true}, opts))
}

// Acquire waits for the lock; see [Locker].
func (l *Capped) Acquire(ctx context.Context) (Lease, error) { return take(ctx, l, false) }

// TryAcquire tries once; see [Trier].
func (l *Capped) TryAcquire(ctx context.Context) (Lease, error) { return take(ctx, l, true) }

func (c *config) isCapped() bool { return c.capped && c.renews() }

// capLocked returns the time at which the renewals end and the holder is cancelled. It counts the
// renewals that are due, so failures and retries do not move the cap. Only Extend does.
func (hd *hold) capLocked() time.Time {
	every := hd.cfg.renewEvery
	renewals := min(time.Duration(hd.cfg.maxRenewals), math.MaxInt64/every-1) // no overflow
	end := hd.start.Add((renewals + 1) * every)
	if hd.extended.After(end) {
		return hd.extended
	}
	return end
}

// startCapTimerLocked starts the timer that ends a capped lease, whatever its renewal is doing.
// The cap comes after the first renewal, so a shorter section needs no timer.
func (hd *hold) startCapTimerLocked() {
	if hd.cfg.isCapped() && hd.capTimer == nil {
		hd.capTimer = time.AfterFunc(time.Until(hd.capLocked()), hd.capOutIfDue)
	}
}

// capOutIfDue ends the hold, or sets the timer again if Extend has postponed the cap.
func (hd *hold) capOutIfDue() {
	hd.mu.Lock()
	left := time.Until(hd.capLocked())
	if left > 0 && !hd.over {
		hd.capTimer.Reset(left)
	}
	hd.mu.Unlock()
	if left <= 0 {
		hd.capOut()
	}
}

// capOut cancels the holder, so that it rolls back, and only then frees the key:
// when the holder has released, or shortly before the key would expire. In the
// other order a successor would enter while the holder does not know yet.
func (hd *hold) capOut() {
	if !hd.lose(ErrRenewalCapped) {
		return // the cap's timer and a renewal can be due at once
	}
	hd.mu.Lock()
	defer hd.mu.Unlock()
	if hd.entries > 0 {
		hd.next = time.AfterFunc(time.Until(hd.expiry.Add(-hd.cfg.margin())), hd.forfeit)
	}
}

// forfeit takes the key away from a holder that has not released it.
func (hd *hold) forfeit() {
	hd.mu.Lock()
	if hd.entries == 0 {
		hd.mu.Unlock()
		return
	}
	hd.forfeited = true
	hd.mu.Unlock()
	ctx, cancel := context.WithTimeout(context.Background(), hd.cfg.lease)
	defer cancel()
	if _, err := hd.leave(ctx, &claim{id: hd.id}, hd.late); err != nil {
		hd.mu.Lock()
		defer hd.mu.Unlock()
		hd.forfeited = false // the key is left to its holder, or to its expiry
	}
}
