package walk

import (
	"context"
	"time"

	"github.com/redis/go-redis/v9"
)

// Lock is a plain SETNX lock. It has defects on purpose.
type Lock struct {
	Redis redis.UniversalClient
	Key   string
	Lease time.Duration
}

// TryLock takes the lock if it is free.
func (l *Lock) TryLock(ctx context.Context) (bool, error) {
	return l.Redis.SetNX(ctx, l.Key, "locked", l.Lease).Result()
}

// Unlock releases the lock.
func (l *Lock) Unlock(ctx context.Context) error {
	return l.Redis.Del(ctx, l.Key).Err()
}
