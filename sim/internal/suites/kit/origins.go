package kit

import (
	"context"
	"errors"
	"time"

	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/sim/simtest"
)

// originLocks has callers whose one mistake looks like other defects, and some that only resemble them.
func originLocks() map[string]simtest.Strategy {
	return map[string]simtest.Strategy{
		"origins/nested": everySecondCall(func(ctx context.Context, m *mutex, w work) error {
			return withLock(ctx, m, func(ctx context.Context) error { return withLock(ctx, another(m), w) })
		}),
		"origins/nested-elsewhere": everySecondCall(waitsForOtherKey),
		"origins/releases-first": wholeHandler(func(m *mutex) handlerFunc {
			return func(ctx context.Context, w work) error { return releasesFirst(ctx, m, w) }
		}),
		"origins/releases-first-sometimes": everySecondCall(releasesFirst),
		"origins/abandons":                 wholeHandler(abandonsAcquire),
		"origins/list-in-key":              listInKey(0),
		"origins/expiring-list-in-key":     listInKey(20 * time.Second),
		"origins/cancellable-release":      wholeHandler(releasesInTwoSteps),
		"origins/blocks":                   {New: blocksOnPool},
	}
}

// another returns a second lock object that shares only its source of tokens, and does not renew.
func another(m *mutex) *mutex {
	other := styleNamed("patient").build(m.Env, None.plant)
	other.newToken, other.every = m.newToken, 0
	return other
}

func everySecondCall(wrong func(context.Context, *mutex, work) error) simtest.Strategy {
	return wholeHandler(func(m *mutex) handlerFunc {
		calls := 0
		return func(ctx context.Context, w work) error {
			if calls++; calls%2 == 0 {
				return wrong(ctx, m, w)
			}
			return withLock(ctx, m, w)
		}
	})
}

func waitsForOtherKey(ctx context.Context, m *mutex, w work) error {
	e := m.Env
	e.Key += ":other"
	return withLock(ctx, m, func(ctx context.Context) error {
		m.Redis.Set(ctx, e.Key, "taken", 3*time.Second)
		return withLock(ctx, styleNamed("patient").build(e, None.plant), w)
	})
}

func releasesFirst(ctx context.Context, m *mutex, w work) error {
	if err := withLock(ctx, m, func(context.Context) error { return nil }); err != nil {
		return err
	}
	return w(ctx)
}

func abandonsAcquire(shared *mutex) handlerFunc {
	return func(ctx context.Context, w work) error {
		m, got := another(shared), make(chan error, 1)
		go func() {
			own, cancel := context.WithTimeout(context.Background(), m.Lease/3)
			defer cancel()
			got <- m.lock(own)
		}()
		select {
		case <-ctx.Done():
			return ctx.Err()
		case err := <-got:
			if err != nil {
				return err
			}
		}
		return defers(ctx, m, w)
	}
}

// listInKey logs its second call under the lock's key. A life of 0 means for ever.
func listInKey(life time.Duration) simtest.Strategy {
	const push = `redis.call('rpush', KEYS[1], 'entry') if ARGV[1] ~= '0' then redis.call('pexpire', KEYS[1], ARGV[1]) end`
	return everySecondCall(func(ctx context.Context, m *mutex, w work) error {
		m.Redis.Eval(ctx, push, []string{m.Key}, life.Milliseconds())
		if err := unlessNil(m.Redis.Get(ctx, m.Key).Err()); err != nil {
			return errors.Join(err, sleep(ctx, time.Second))
		}
		return withLock(ctx, m, w)
	})
}

// releasesInTwoSteps releases under its caller's context, and drops the error.
func releasesInTwoSteps(m *mutex) handlerFunc {
	return func(ctx context.Context, w work) error {
		if err := m.lock(ctx); err != nil {
			return err
		}
		defer func() {
			m.depth = 0
			m.hold.end()
			m.Redis.Exists(ctx, m.Key)
			_, _ = m.free(ctx, m.hold.token)
		}()
		return w(ctx)
	}
}

// blocksOnPool waits in BLPOP, which takes a connection from the other callers of its process.
func blocksOnPool(e simtest.Env) (lock.Locker, error) {
	m := styleNamed("blocker").build(e, func(m *mutex) { m.longestNap = 2 * m.Lease })
	return &m.Methods, nil
}
