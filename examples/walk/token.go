package walk

import (
	"context"
	"crypto/rand"
	"errors"
	"time"

	"github.com/redis/go-redis/v9"
)

// TokenLock is [Lock] with a safe release. It does not renew its lease, so the work must
// be shorter than the lease.
type TokenLock struct {
	Redis redis.UniversalClient
	Key   string
	Lease time.Duration
}

var deleteIfOwned = redis.NewScript(`
if redis.call('GET', KEYS[1]) == ARGV[1] then
	return redis.call('DEL', KEYS[1])
end
return 0`)

// Do runs work under the lock, if the lock is free.
func (l *TokenLock) Do(ctx context.Context, work func(context.Context) error) error {
	token := rand.Text()
	if won, err := l.Redis.SetNX(ctx, l.Key, token, l.Lease).Result(); !won {
		return errors.Join(ErrNotAcquired, err)
	}
	defer func() { // if the release fails, the key expires
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 5*time.Second)
		defer cancel()
		deleteIfOwned.Run(ctx, l.Redis, []string{l.Key}, token)
	}()
	return work(ctx)
}
