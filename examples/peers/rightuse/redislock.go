package rightuse

import (
	"context"
	"errors"
	"time"

	"github.com/bsm/redislock"
)

// WithRedislock holds the lock during the work. It tries once, because a RetryStrategy would hide when the lease began.
func WithRedislock(ctx context.Context, locks *redislock.Client, key string, lease time.Duration, work Work) (err error) {
	began := time.Now()
	held, err := locks.Obtain(ctx, key, lease, nil)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, held.Release(context.WithoutCancel(ctx))) }()
	extend := func(ctx context.Context) error {
		err := held.Refresh(ctx, lease, nil)
		if errors.Is(err, redislock.ErrNotObtained) {
			return ErrLost
		}
		return err
	}
	return keep(ctx, began, lease, extend, work)
}
