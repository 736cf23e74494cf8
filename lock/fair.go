package lock

import (
	"context"
	"time"

	"github.com/redis/go-redis/v9"
)

// Fair is a [Fenced] lock that is given to its waiters in the order in which they came. It has no cap.
//
// The first waiter has one turn to take the free lock: a tenth of the lease, but from 0.1 to 3 s.
// After that, it loses its place, and so does each waiter that has not asked during the turn.
// So a crash costs one turn, however many waiters it kills.
//
// The order holds among fair locks with equal leases. The keys k and {k} share a queue, so they
// delay each other: use only one of them. The queue is the key {k}:queue. If that holds other
// data, Acquire fails and leaves the data alone.
//
// On a busy lock, calls whose deadline is less than 100 ms away first queue in their process, and
// join the shared queue one at a time. Other calls may pass them until then.
type Fair struct{ *base }

// NewFair makes a fair lock. It fails with [ErrInvalidOption].
func NewFair(rdb redis.UniversalClient, key string, opts ...Option) (*Fair, error) {
	return wrap[Fair](newBase(rdb, key, policy{guard: true, fence: true, fair: true}, opts))
}

// Acquire waits for the lock; see [Locker].
func (l *Fair) Acquire(ctx context.Context) (Lease, error) { return take(ctx, l, false) }

// TryAcquire tries once; see [Trier].
func (l *Fair) TryAcquire(ctx context.Context) (Lease, error) { return take(ctx, l, true) }

// channel is where the lock's waiters listen. A release calls only the first waiter of a fair
// lock (lua/queue.lua), so each fair lock object has a channel of its own.
func (b *base) channel() string {
	if b.cfg.fair {
		return b.store.names.wake + b.cfg.owner
	}
	return b.store.names.channel
}

// askEvery is the longest pause between a waiter's requests. The waiter of a fair lock asks twice
// in each turn, which shows that it lives (lua/fair.lua).
func (c *config) askEvery() time.Duration {
	if c.fair {
		return recheck(c.lease) / 2
	}
	return recheck(c.lease)
}

// isHurried reports whether the deadline is close. Such calls first queue in their process: under
// load, Redis would spend its time on waiters that join the queue and give up.
func (a *attempt) isHurried() bool {
	deadline, ok := a.ctx.Deadline()
	return ok && time.Until(deadline) < linger(a.cfg.lease)
}
