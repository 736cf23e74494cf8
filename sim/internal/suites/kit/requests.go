package kit

import (
	"context"
	"errors"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/sim/simtest"
)

// requestLocks has locks that differ from a sound one only in how a wait ends.
func requestLocks() map[string]simtest.Strategy {
	isReply := func(err error) bool { return errors.As(err, new(redis.Error)) }
	isCancellation := func(err error) bool { return errors.Is(err, context.Canceled) }
	wonBefore := func(won bool, _ int) bool { return won }
	isRetry := func(_ bool, refusals int) bool { return refusals > 0 }
	return map[string]simtest.Strategy{
		"requests/timeout-20s": requestTimeout(20 * time.Second),
		"requests/timeout-18s": requestTimeout(18 * time.Second),
		"requests/timeout-22s": requestTimeout(22 * time.Second),

		"requests/stale-after-reply": entersAfterError(isReply, wonBefore),
		"requests/cancelled-retry":   entersAfterError(isCancellation, isRetry),
		"requests/unchecked-retry":   entersAfterError(isReply, isRetry),

		"requests/gives-up": afterTries(3000, func(context.Context, *mutex) error { return lock.ErrNotAcquired }),
		"requests/falls-through": afterTries(3000, func(_ context.Context, m *mutex) error {
			m.enter(m.newToken(), time.Now())
			return nil
		}),
		"requests/breaks-lock": afterTries(4000, func(ctx context.Context, m *mutex) error {
			return errors.Join(lock.ErrNotAcquired, m.Redis.Del(ctx, m.Key).Err())
		}),
		"requests/expires-lock": afterTries(5000, func(ctx context.Context, m *mutex) error {
			return errors.Join(lock.ErrNotAcquired, m.Redis.PExpire(ctx, m.Key, time.Millisecond).Err())
		}),
	}
}

// requestTimeout is a sound handler with one timeout for the wait and the work.
func requestTimeout(d time.Duration) simtest.Strategy {
	return simtest.Strategy{MaxHold: d, New: func(e simtest.Env) (lock.Locker, error) {
		m := soundMutex(e)
		return &simtest.Methods{Do: func(ctx context.Context, w work) (err error) {
			ctx, cancel := context.WithTimeout(ctx, d)
			defer cancel()
			if err := m.lock(ctx); err != nil {
				return err
			}
			defer func() { err = errors.Join(err, m.unlock(ctx)) }()
			defer context.AfterFunc(m.hold.lease, cancel)()
			return w(ctx)
		}}, nil
	}}
}

// entersAfterError takes some errors for a grant. enters gets the result of the last try that was answered, and
// the number of refusals in a row.
func entersAfterError(ignores func(error) bool, enters func(won bool, refusals int) bool) simtest.Strategy {
	return styleNamed("third").with(simtest.Strategy{}, func(m *mutex) {
		take, won, refusals := m.take, false, 0
		m.take = func(ctx context.Context, token string) (bool, error) {
			got, err := take(ctx, token)
			if err = errors.Join(err, ctx.Err()); err != nil {
				if ignores(err) && enters(won, refusals) {
					return true, nil
				}
				return false, err
			}
			if won, refusals = got, refusals+1; won {
				refusals = 0
			}
			return won, nil
		}
	})
}

// afterTries polls every 100 ms, and ends its acquire with then when it has no tries left.
func afterTries(tries int, then func(context.Context, *mutex) error) simtest.Strategy {
	return styleNamed("third").with(simtest.Strategy{}, func(m *mutex) {
		m.wait = func(ctx context.Context, try attempt) error {
			for range tries {
				if won, err := try(); won || err != nil {
					return err
				}
				if err := sleep(ctx, 100*time.Millisecond); err != nil {
					return err
				}
			}
			return then(ctx, m)
		}
	})
}
