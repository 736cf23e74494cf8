package kit

import (
	"cmp"
	"context"
	"errors"
	"sync/atomic"
	"time"

	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/sim/simtest"
)

type work = func(context.Context) error

// callerLocks has handlers around a sound lock: with timeouts on the work, and with the mistakes of callers.
func callerLocks() map[string]simtest.Strategy {
	declares := func(maxHold time.Duration, s simtest.Strategy) simtest.Strategy {
		s.MaxHold = maxHold
		return s
	}
	halfLease := timed(func(lease time.Duration) time.Duration { return lease / 2 })
	bySections := handler(returnsEarly)
	bySections.BySections = true
	return map[string]simtest.Strategy{
		"callers/timeout":          halfLease,
		"callers/declared-timeout": declares(15*time.Second, halfLease),
		"callers/declares-more":    declares(25*time.Second, halfLease),
		"callers/fixed-timeout":    declares(12*time.Second, timed(func(time.Duration) time.Duration { return 12 * time.Second })),
		"callers/timeout-from-try": declares(15*time.Second, wholeHandler(timedFromTry)),
		"callers/unmoved-timer":    timed(func(lease time.Duration) time.Duration { return lease * 9 / 10 }),
		"callers/reports-cap": {Like: "capped", New: func(e simtest.Env) (lock.Locker, error) {
			return lock.NewCapped(e.Redis, e.Key, lock.WithLease(e.Lease), lock.WithRenewEvery(e.Lease/10), lock.WithMaxRenewals(5), lock.WithJitter(e.Jitter))
		}},
		"callers/returns-early":             handler(returnsEarly),
		"callers/returns-early-by-sections": bySections,
		"callers/keeps-ticker":              handler(keepsTicker),
		"callers/retries-work": handler(func(ctx context.Context, m *mutex, w work) error {
			err := w(ctx)
			if err != nil {
				err = errors.Join(err, w(ctx))
			}
			return cmp.Or(err, m.unlock(ctx))
		}),
		"callers/retries-after-loss": handler(retriesAfterLoss),
		"callers/never-releases": handler(func(ctx context.Context, m *mutex, w work) error {
			defer m.hold.end()
			return w(ctx)
		}),
	}
}

// handler takes a sound lock, and leaves the rest to a function.
func handler(rest func(context.Context, *mutex, work) error) simtest.Strategy {
	return wholeHandler(func(m *mutex) handlerFunc {
		return func(ctx context.Context, w work) error {
			if err := m.lock(ctx); err != nil {
				return err
			}
			return rest(m.hold.lease, m, w)
		}
	})
}

func timed(timeout func(lease time.Duration) time.Duration) simtest.Strategy {
	return handler(func(ctx context.Context, m *mutex, w work) error {
		limited, cancel := context.WithTimeout(ctx, timeout(m.Lease))
		defer cancel()
		return defers(limited, m, w)
	})
}

// timedFromTry stops the work half a lease after the start of the try that got the lock.
func timedFromTry(m *mutex) handlerFunc {
	var deadline time.Time
	m.grantedAt = func(sent time.Time) time.Time {
		deadline = sent.Add(m.Lease / 2)
		return sent
	}
	return func(ctx context.Context, w work) error {
		if err := m.lock(ctx); err != nil {
			return err
		}
		limited, cancel := context.WithDeadline(m.hold.lease, deadline)
		defer cancel()
		return defers(limited, m, w)
	}
}

// returnsEarly ends the renewals after an error, but leaves the key.
func returnsEarly(ctx context.Context, m *mutex, w work) error {
	defer m.hold.end()
	if err := w(ctx); err != nil {
		return err
	}
	return m.unlock(ctx)
}

// retriesAfterLoss runs the work once more if the lock was lost, whether or not the work has written.
func retriesAfterLoss(ctx context.Context, m *mutex, w work) error {
	err, lost := w(ctx), m.unlock(ctx)
	if lost == nil {
		return err
	}
	again := context.WithoutCancel(ctx)
	if err := m.lock(again); err != nil {
		return err
	}
	return errors.Join(lost, w(m.hold.lease), m.unlock(again))
}

// keepsTicker removes the key after an error, but leaves renewals running.
func keepsTicker(ctx context.Context, m *mutex, w work) error {
	var done atomic.Bool
	go func(token string) {
		for time.Sleep(m.every / 2); !done.Load(); time.Sleep(m.every) {
			_, _ = m.extend(context.Background(), token)
		}
	}(m.hold.token)
	err := w(ctx)
	done.Store(err == nil)
	return errors.Join(err, m.unlock(ctx))
}
