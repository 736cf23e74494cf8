// Package locker has a lock whose release does not check the owner.
package locker

import (
	"context"
	"crypto/rand"
	"time"

	"github.com/redis/go-redis/v9"
)

type Lock struct {
	Redis *redis.Client
	Key   string
	Lease time.Duration
}

func (l *Lock) TryLock(ctx context.Context) (bool, error) {
	return l.Redis.SetNX(ctx, l.Key, rand.Text(), l.Lease).Result()
}

func (l *Lock) Unlock(ctx context.Context) error { return l.Redis.Del(ctx, l.Key).Err() }
