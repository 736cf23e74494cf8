package walk

import (
	"context"
	"errors"
	"time"

	"github.com/redis/go-redis/v9"
)

// ErrNotAcquired means that the work has not run.
var ErrNotAcquired = errors.New("the lock is not acquired")

// Lock is a plain SETNX lock. It has defects on purpose.
type Lock struct {
	Redis redis.UniversalClient
	Key   string
	Lease time.Duration
}

// Do runs work under the lock, if the lock is free.
func (l *Lock) Do(ctx context.Context, work func(context.Context) error) error {
	if won, err := l.Redis.SetNX(ctx, l.Key, "locked", l.Lease).Result(); !won {
		return errors.Join(ErrNotAcquired, err)
	}
	defer l.Redis.Del(ctx, l.Key)
	return work(ctx)
}
