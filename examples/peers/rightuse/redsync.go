package rightuse

import (
	"context"
	"errors"
	"time"

	"github.com/go-redsync/redsync/v4"
)

// WithRedsync waits for the lock, and holds it during the work.
func WithRedsync(ctx context.Context, locks *redsync.Redsync, key string, lease time.Duration, work Work) (err error) {
	mutex := locks.NewMutex(key, redsync.WithExpiry(lease))
	if err := mutex.LockContext(ctx); err != nil {
		return err
	}
	defer func() {
		_, failure := mutex.UnlockContext(context.WithoutCancel(ctx))
		err = errors.Join(err, failure)
	}()
	extend := func(ctx context.Context) error {
		kept, err := mutex.ExtendContext(ctx)
		if !kept && !errors.As(err, new(*redsync.RedisError)) {
			return ErrLost
		}
		return err
	}
	// Lock may have waited, so only the mutex knows when its lease began.
	return keep(ctx, mutex.Until().Add(-lease), lease, extend, work)
}
