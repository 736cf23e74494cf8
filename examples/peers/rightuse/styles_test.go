package rightuse

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/bsm/redislock"
	"github.com/go-redsync/redsync/v4"
	"github.com/go-redsync/redsync/v4/redis"
	"github.com/go-redsync/redsync/v4/redis/goredis/v9"

	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/sim/simtest"
)

// These tests use the libraries in other styles than the examples do.

// It draws a new value for each try, by a loop of its own, and unlocks without a context.
func TestOwnLoopOnRedsync(t *testing.T) {
	test(t, func(ctx context.Context, e simtest.Env, work Work) (err error) {
		mutex := redsync.New(goredis.NewPool(e.Redis)).NewMutex(e.Key, redsync.WithExpiry(e.Lease))
		for mutex.TryLockContext(ctx) != nil {
			select {
			case <-ctx.Done():
				return ctx.Err()
			case <-time.After(500 * time.Millisecond):
			}
		}
		return holdMutex(ctx, mutex, e.Lease, work)
	})
}

func holdMutex(ctx context.Context, mutex *redsync.Mutex, lease time.Duration, work Work) (err error) {
	defer func() {
		_, failure := mutex.Unlock()
		err = errors.Join(err, failure)
	}()
	return keep(ctx, mutex.Until().Add(-lease), lease, func(context.Context) error {
		kept, err := mutex.Extend()
		if !kept && !errors.As(err, new(*redsync.RedisError)) {
			return ErrLost
		}
		return err
	}, work)
}

// It waits with a RetryStrategy, and learns the start of its lease from a Refresh.
func TestRetryStrategyOnRedislock(t *testing.T) {
	test(t, func(ctx context.Context, e simtest.Env, work Work) (err error) {
		held, err := redislock.Obtain(ctx, e.Redis, e.Key, e.Lease, &redislock.Options{RetryStrategy: redislock.LinearBackoff(300 * time.Millisecond)})
		if err != nil {
			return err
		}
		defer func() { err = errors.Join(err, held.Release(context.Background())) }()
		extend := func(ctx context.Context) error {
			err := held.Refresh(ctx, e.Lease, nil)
			if errors.Is(err, redislock.ErrNotObtained) {
				return ErrLost
			}
			return err
		}
		began := time.Now()
		if err := extend(ctx); err != nil {
			return err
		}
		return keep(ctx, began, e.Lease, extend, work)
	})
}

// On several servers, WithSetNXOnExtend keeps the majority while they restart one by one.
func TestQuorum(t *testing.T) {
	simtest.Test(t, simtest.Strategy{
		Quorum: true, Accept: []string{"minor", "library"},
		New: func(e simtest.Env) (lock.Locker, error) {
			var pools []redis.Pool
			for _, server := range e.Servers {
				pools = append(pools, goredis.NewPool(server))
			}
			return &simtest.Methods{Do: func(ctx context.Context, work Work) error {
				mutex := redsync.New(pools...).NewMutex(e.Key, redsync.WithExpiry(e.Lease), redsync.WithSetNXOnExtend())
				if err := mutex.LockContext(ctx); err != nil {
					return err
				}
				return holdMutex(ctx, mutex, e.Lease, work)
			}}, nil
		},
	}, "redlock-rolling-restart")
}
