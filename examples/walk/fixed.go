package walk

import (
	"context"
	"crypto/rand"
	"errors"
	"time"

	"github.com/redis/go-redis/v9"
)

// Errors of [Fixed.Unlock].
var (
	ErrLost      = errors.New("the lock was lost before its release")
	ErrReleasing = errors.New("the release continues in the background")
)

// Fixed is like [TokenLock], but its release has no minor defects: it reports a loss, and retries.
type Fixed struct {
	Redis redis.UniversalClient
	Key   string
	Lease time.Duration

	token string
}

// TryLock takes the lock if it is free.
func (l *Fixed) TryLock(ctx context.Context) (bool, error) {
	l.token = rand.Text()
	return l.Redis.SetNX(ctx, l.Key, l.token, l.Lease).Result()
}

// release deletes the key if it has the token. The marker in KEYS[2] lets a resent
// request report the success of the first one.
var release = redis.NewScript(`
if redis.call('GET', KEYS[1]) == ARGV[1] then
	redis.call('SET', KEYS[2], 1, 'PX', ARGV[2])
	return redis.call('DEL', KEYS[1])
end
return redis.call('EXISTS', KEYS[2])`)

// Unlock releases the lock, even if ctx has ended. It waits for at most a second.
func (l *Fixed) Unlock(ctx context.Context) error {
	token, done := l.token, make(chan error, 1)
	go func() { done <- l.remove(context.WithoutCancel(ctx), token) }()
	select {
	case err := <-done:
		return err
	case <-time.After(time.Second):
		return ErrReleasing
	}
}

// remove runs the release until Redis answers, for at most one lease.
func (l *Fixed) remove(ctx context.Context, token string) error {
	ctx, cancel := context.WithTimeout(ctx, l.Lease)
	defer cancel()
	// The braces keep the marker in the key's slot of a Redis Cluster.
	keys := []string{l.Key, l.Key + ":{" + l.Key + "}:released:" + token}
	for {
		released, err := release.Run(ctx, l.Redis, keys, token, l.Lease.Milliseconds()).Bool()
		if err == nil && !released {
			return ErrLost
		}
		if err == nil || ctx.Err() != nil {
			return err
		}
		time.Sleep(100 * time.Millisecond)
	}
}
