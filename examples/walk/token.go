package walk

import (
	"context"
	"crypto/rand"
	"time"

	"github.com/redis/go-redis/v9"
)

// TokenLock is [Lock] with a safe release. It does not renew its lease, so the work must
// be shorter than the lease.
type TokenLock struct {
	Redis redis.UniversalClient
	Key   string
	Lease time.Duration

	token string
}

// TryLock takes the lock if it is free.
func (l *TokenLock) TryLock(ctx context.Context) (bool, error) {
	l.token = rand.Text()
	return l.Redis.SetNX(ctx, l.Key, l.token, l.Lease).Result()
}

var deleteIfOwned = redis.NewScript(`
if redis.call('GET', KEYS[1]) == ARGV[1] then
	return redis.call('DEL', KEYS[1])
end
return 0`)

// Unlock deletes the key if it still has the token, even if ctx has ended.
func (l *TokenLock) Unlock(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 5*time.Second)
	defer cancel()
	return deleteIfOwned.Run(ctx, l.Redis, []string{l.Key}, l.token).Err()
}
