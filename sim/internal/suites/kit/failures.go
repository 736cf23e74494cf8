package kit

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/sim/simtest"
)

var errTaken = errors.New("the key has another owner")

// failureLocks has handlers that meet failed work or a refusal in right and wrong ways.
func failureLocks() map[string]simtest.Strategy {
	return map[string]simtest.Strategy{
		"failures/defers":   handler(defers),
		"failures/no-defer": handler(func(ctx context.Context, m *mutex, w work) error { return errors.Join(w(ctx), m.unlock(ctx)) }),
		"failures/recovers-without-release": handler(func(ctx context.Context, m *mutex, w work) (err error) {
			defer func() {
				if m.hold.end(); recover() != nil {
					err = errors.New("internal error")
				}
			}()
			return errors.Join(w(ctx), m.unlock(ctx))
		}),
		"failures/wraps-panic": handler(func(ctx context.Context, m *mutex, w work) error {
			defer func() {
				if p := recover(); p != nil {
					panic(fmt.Sprint("in a job: ", p))
				}
			}()
			return defers(ctx, m, w)
		}),
		"failures/other-goroutine": handler(func(ctx context.Context, m *mutex, w work) error {
			done := make(chan error)
			go func() { done <- w(ctx) }()
			return errors.Join(<-done, m.unlock(ctx))
		}),
		"failures/skips-on-canceled":      skipsIf(func(_ context.Context, err error) bool { return errors.Is(err, context.Canceled) }),
		"failures/skips-on-ended-context": skipsIf(func(ctx context.Context, err error) bool { return err != nil && ctx.Err() != nil }),
		"failures/returns-any-error":      skipsIf(func(_ context.Context, err error) bool { return err != nil }),
		"failures/skips-on-timeout":       handler(skipsOnTimeout),
		"failures/deletes-after-error":    handler(deletesAfterError),
		"failures/flag-after-error":       keepsFlag(func(err error) bool { return err != nil }),
		"failures/flag-after-cancel":      keepsFlag(func(err error) bool { return errors.Is(err, context.Canceled) }),
		"failures/flag-after-panic":       keepsFlag(func(error) bool { return false }),
		"failures/stray-replaces-error":   releasesAlways(func(err, failure error) error { return cmp.Or(failure, err) }),
		"failures/stray-joins-error":      releasesAlways(func(err, failure error) error { return errors.Join(err, failure) }),
		"failures/stray-keeps-error":      releasesAlways(func(err, failure error) error { return cmp.Or(err, failure) }),
		"failures/one-error-for-both":     wholeHandler(oneErrorForBoth),
		"failures/charges":                charges(1),
		"failures/charges-and-retries":    charges(2),
	}
}

type handlerFunc = func(context.Context, work) error

// wholeHandler gives each client a handler that takes a sound lock by itself.
func wholeHandler(build func(*mutex) handlerFunc) simtest.Strategy {
	return simtest.Strategy{New: func(e simtest.Env) (lock.Locker, error) {
		return &simtest.Methods{Do: build(styleNamed("patient").build(e, None.plant))}, nil
	}}
}

func defers(ctx context.Context, m *mutex, w work) (err error) {
	defer func() { err = errors.Join(err, m.unlock(ctx)) }()
	return w(ctx)
}

func withLock(ctx context.Context, m *mutex, w work) error {
	if err := m.lock(ctx); err != nil {
		return err
	}
	return defers(ctx, m, w)
}

// skipsIf takes some failures for a lost lock, which needs no release.
func skipsIf(seemsLost func(context.Context, error) bool) simtest.Strategy {
	return wholeHandler(func(m *mutex) handlerFunc {
		return func(ctx context.Context, w work) error {
			if err := m.lock(ctx); err != nil {
				return err
			}
			defer m.hold.end()
			err := w(ctx)
			if seemsLost(ctx, err) {
				return lock.ErrLeaseLost
			}
			return errors.Join(err, m.unlock(ctx))
		}
	})
}

// skipsOnTimeout takes the end of its own time for the end of the lease.
func skipsOnTimeout(ctx context.Context, m *mutex, w work) error {
	defer m.hold.end()
	limited, cancel := context.WithTimeout(ctx, m.Lease*3/2)
	defer cancel()
	if err := w(limited); errors.Is(err, context.DeadlineExceeded) {
		return err
	}
	return m.unlock(ctx)
}

// deletesAfterError makes sure that failed work leaves no key, even if a loss has stopped that work.
func deletesAfterError(ctx context.Context, m *mutex, w work) error {
	err := w(ctx)
	if err != nil {
		_, _ = m.del(context.WithoutCancel(ctx), "")
	}
	return errors.Join(err, m.unlock(ctx))
}

// keepsFlag marks its job as running. The mark stays after a panic, and after some errors.
func keepsFlag(after func(error) bool) simtest.Strategy {
	return wholeHandler(func(m *mutex) handlerFunc {
		running := false
		return func(ctx context.Context, w work) error {
			if running {
				return lock.ErrNotAcquired
			}
			return withLock(ctx, m, func(ctx context.Context) error {
				running = true
				err := w(ctx)
				running = after(err)
				return err
			})
		}
	})
}

// releasesAlways defers its release before it checks the acquire. That release has an error of its own.
func releasesAlways(combine func(err, failure error) error) simtest.Strategy {
	return wholeHandler(func(m *mutex) handlerFunc {
		return func(ctx context.Context, w work) (err error) {
			token := "none"
			defer func() {
				owned, failure := m.free(context.WithoutCancel(ctx), token)
				if !owned {
					err = combine(err, cmp.Or(failure, errTaken))
				}
			}()
			if m.lock(ctx) != nil {
				return lock.ErrNotAcquired
			}
			m.depth, token = 0, m.hold.token
			defer m.hold.end()
			return w(ctx)
		}
	})
}

// oneErrorForBoth is sound, although a refusal and a failed release look alike.
func oneErrorForBoth(m *mutex) handlerFunc {
	return func(ctx context.Context, w work) error {
		if withLock(ctx, m, w) != nil {
			return errTaken
		}
		return nil
	}
}

// charges handles one order in each request, and marks it as paid only after successful work.
func charges(tries int) simtest.Strategy {
	return wholeHandler(func(m *mutex) handlerFunc {
		paid := 0
		return func(ctx context.Context, w work) error {
			return withLock(ctx, m, func(ctx context.Context) (err error) {
				for range tries {
					simtest.Shared(m.Env, fmt.Sprint(m.Owner, paid), func(charges *int) {
						if *charges++; *charges > 1 {
							m.Violated("no order is charged twice", "%d charges", *charges)
						}
					})
					if err = w(ctx); err == nil {
						paid++
						break
					}
				}
				return err
			})
		}
	})
}

// entersAfterAnyError only logs a failed acquire. It then has no hold to renew or to release.
func entersAfterAnyError(m *mutex) {
	var failure error
	m.undo, m.Lost, m.Held = func(string) {}, nil, nil
	m.Lock = func(ctx context.Context) error {
		failure = m.lock(ctx)
		return nil
	}
	m.Unlock = func(ctx context.Context) error {
		if failure != nil {
			return nil
		}
		return m.unlock(ctx)
	}
}

// timesOutAfter sends each try once, and waits that long for its reply.
func timesOutAfter(timeout time.Duration) func(*mutex) {
	return func(m *mutex) {
		usual := m.Redis.Options()
		own := redis.NewClient(&redis.Options{Addr: usual.Addr, Dialer: usual.Dialer, MaxRetries: -1, ReadTimeout: timeout})
		m.Close, m.undo = own.Close, func(string) {}
		m.take = func(ctx context.Context, token string) (bool, error) {
			return own.SetNX(ctx, m.Key, token, m.Lease).Result()
		}
	}
}

// triesAgainAfter is like [timesOutAfter], but sends a failed try once more when that time is over.
func triesAgainAfter(timeout time.Duration) func(*mutex) {
	return func(m *mutex) {
		timesOutAfter(timeout)(m)
		take := m.take
		m.take = func(ctx context.Context, token string) (bool, error) {
			due := time.Now().Add(timeout)
			if won, err := take(ctx, token); err == nil {
				return won, nil
			}
			time.Sleep(time.Until(due))
			return take(ctx, token)
		}
	}
}
