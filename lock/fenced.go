package lock

import (
	"context"

	"github.com/redis/go-redis/v9"
)

// Fenced is a [Guarded] lock whose leases carry a fencing token, which grows with
// every acquisition and is drawn in the same atomic step (Kleppmann 2016, "How to
// do distributed locking"). The store must record the token when the holder reads,
// and refuse writes with an older one. A store that sees tokens only in writes loses an
// update if a late write arrives between the next holder's read and write.
//
// The counter is the key {key}:fence. It has no expiry, and restarts at 1 if Redis loses its
// data. [WithClockFences] avoids both.
//
// With [WithMaxRenewals], a hung holder loses the lock as under [Capped], and the store refuses its late write.
type Fenced struct{ *base }

// NewFenced makes a fenced lock. It fails with [ErrInvalidOption].
func NewFenced(rdb redis.UniversalClient, key string, opts ...Option) (*Fenced, error) {
	return wrap[Fenced](newBase(rdb, key, policy{guard: true, fence: true, mayCap: true}, opts))
}

// Acquire waits for the lock; see [Locker].
func (l *Fenced) Acquire(ctx context.Context) (Lease, error) { return take(ctx, l, false) }

// TryAcquire tries once; see [Trier].
func (l *Fenced) TryAcquire(ctx context.Context) (Lease, error) { return take(ctx, l, true) }
