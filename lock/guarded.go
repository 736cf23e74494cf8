package lock

import (
	"context"
	"time"

	"github.com/redis/go-redis/v9"
)

// Guarded is a [Watchdog] that also tracks its lease on its own clock, and so
// learns of its end even while cut off from Redis.
//
// It counts from before the last successful acquisition or renewal was sent, and
// ends its lease a margin early; see [WithDrift]. No lease protects against a
// holder that is stopped, or whose clock jumps: for that, see [Fenced].
//
// With [WithMaxRenewals], it has a cap as [Capped] does.
type Guarded struct{ *base }

// NewGuarded makes a guarded lock. It fails with [ErrInvalidOption].
func NewGuarded(rdb redis.UniversalClient, key string, opts ...Option) (*Guarded, error) {
	return wrap[Guarded](newBase(rdb, key, policy{guard: true, mayCap: true}, opts))
}

// Acquire waits for the lock; see [Locker].
func (l *Guarded) Acquire(ctx context.Context) (Lease, error) { return take(ctx, l, false) }

// TryAcquire tries once; see [Trier].
func (l *Guarded) TryAcquire(ctx context.Context) (Lease, error) { return take(ctx, l, true) }

// isTimed reports whether a lease ends on its holder's clock. A lease without renewals always does,
// because no renewal would ever report its loss.
func (c *config) isTimed() bool { return c.guard || !c.renews() }

// hasExpiredLocked reports whether a timed lease has ended on its holder's clock.
func (hd *hold) hasExpiredLocked(now time.Time) bool {
	return hd.cfg.isTimed() && !now.Before(hd.believed)
}

// guardLocked starts the timer that ends a timed lease, whatever its renewal is
// doing. Before the first renewal is sent there is nothing to guard: the lease is
// longer than the time to it.
func (hd *hold) guardLocked() {
	if hd.cfg.isTimed() && hd.guard == nil {
		hd.guard = time.AfterFunc(time.Until(hd.believed), hd.loseIfExpired)
	}
}

// loseIfExpired ends a lease whose time is over. The holder's questions call it as well as the timer:
// when a paused process wakes, its work may run before its timers do.
func (hd *hold) loseIfExpired() {
	hd.mu.Lock()
	expired := !hd.over && hd.hasExpiredLocked(time.Now())
	hd.mu.Unlock()
	if expired {
		hd.lose(errNotRenewed)
	}
}

// driftMargin is the time by which a guarded holder shortens its lease: a
// fraction of the lease for clocks that run at different rates, plus a fixed time
// for the rounding of Redis's expiry (antirez, Redlock: 1 % and 2 ms).
func driftMargin(lease time.Duration, fraction float64, fixed time.Duration) time.Duration {
	return time.Duration(float64(lease)*fraction) + fixed
}

// leaseEnd is when a holder must consider its lease over. Redis counts from when
// it receives the command, which is never before the command was sent.
func leaseEnd(sent time.Time, lease, margin time.Duration) time.Time {
	return sent.Add(lease - margin)
}
