package lock

import (
	"context"
	"fmt"
	"time"

	"github.com/redis/go-redis/v9"
)

// base is what the renewed locks share. It may be used by any number of goroutines.
type base struct {
	keeper
	store *store // the keeper, or the first server of a Redlock
	cfg   *config
	line  line
}

// wakes reports whether releases wake the waiters. The waiters of a Redlock poll.
func (b *base) wakes() bool { return b.keeper == b.store }

func (b *base) hasSeveralServers() bool {
	q, isQuorum := b.keeper.(*quorum)
	return isQuorum && len(q.servers) > 1
}

func newBase(rdb redis.UniversalClient, key string, p policy, opts []Option) (*base, error) {
	cfg, err := newConfig(rdb, key, p, opts)
	if err != nil {
		return nil, err
	}
	n, err := newNames(cfg.key)
	if err != nil {
		return nil, err
	}
	s := &store{rdb, n, cfg}
	return &base{keeper: s, store: s, cfg: cfg}, nil
}

// TTL returns the key's remaining life; see [Lifetimer].
func (b *base) TTL(ctx context.Context) (time.Duration, error) {
	return keyTTL(ctx, b.store.rdb, b.cfg.key)
}

// ForceRelease deletes the key, whoever holds it, and reports whether it existed; see [Forcer].
func (b *base) ForceRelease(ctx context.Context) (bool, error) {
	held, err := b.store.evict(ctx)
	if err != nil {
		return false, fmt.Errorf("force release of lock %q: %w", b.cfg.key, callError(ctx, err))
	}
	return held, nil
}

func wrap[L ~struct{ *base }](b *base, err error) (*L, error) {
	if err != nil {
		return nil, err
	}
	return &L{b}, nil
}

// take returns an error for a nil lock, where a promoted method would panic.
func take[L ~struct{ *base }](ctx context.Context, l *L, once bool) (Lease, error) {
	if l == nil {
		return nil, errNilLock
	}
	return struct{ *base }(*l).acquire(ctx, nil, once)
}
