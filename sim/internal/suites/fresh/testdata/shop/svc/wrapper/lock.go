// Package wrapper uses a library's lock, and never renews it.
package wrapper

import (
	"context"
	"errors"
	"time"

	"github.com/bsm/redislock"
	"github.com/redis/go-redis/v9"
)

type Lock struct {
	Redis *redis.Client
	Key   string
	Lease time.Duration
	taken *redislock.Lock
}

func (l *Lock) TryLock(ctx context.Context) (ok bool, err error) {
	if l.taken, err = redislock.Obtain(ctx, l.Redis, l.Key, l.Lease, nil); errors.Is(err, redislock.ErrNotObtained) {
		return false, nil
	}
	return err == nil, err
}

func (l *Lock) Unlock(ctx context.Context) error { return l.taken.Release(ctx) }
