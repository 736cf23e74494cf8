package kit

import (
	"context"
	"crypto/rand"
	"fmt"
	"time"
)

// Mistakes whose cause the steps of a violation must name.

// takesBy, renewsBy and releasesBy replace one step by a script.
func takesBy(source string) func(*mutex) { return func(m *mutex) { m.take = m.script(source) } }

func renewsBy(source string) func(*mutex) { return func(m *mutex) { m.extend = m.script(source) } }

func releasesBy(source string) func(*mutex) { return func(m *mutex) { m.free = m.script(source) } }

// takesFor gives SET the expiry that a Lua expression computes.
func takesFor(ms string) func(*mutex) {
	return takesBy(when(`redis.call('set', KEYS[1], ARGV[1], 'nx', 'px', `+ms+`)`, ""))
}

// failsWithRandomText has errors whose text does not follow the seed.
func failsWithRandomText(m *mutex) {
	m.Lock = func(ctx context.Context) error {
		if m.lock(ctx) != nil {
			return fmt.Errorf("no quorum for %s at %p", rand.Text(), m)
		}
		return nil
	}
}

func waiterShortensKey(m *mutex) {
	m.take = both(regardless(m.script(`return redis.call('pexpire', KEYS[1], 100)`)), m.take)
}

// hasTwoPlaces makes the key a sorted set without expiry, from which waiters remove old entries.
func hasTwoPlaces(m *mutex) {
	m.take = m.script(luaNow + `redis.call('zremrangebyscore', KEYS[1], '-inf', now) ` +
		when(`redis.call('zcard', KEYS[1]) < 2`, `redis.call('zadd', KEYS[1], now + ARGV[2], ARGV[1]) `))
	m.free = m.script(`return redis.call('zrem', KEYS[1], ARGV[1])`)
}

func countsToThree(m *mutex) {
	m.take = m.script(when(`tonumber(redis.call('get', KEYS[1]) or 0) <= 2`, `redis.call('incr', KEYS[1]) `))
	m.free = m.script(`redis.call('decr', KEYS[1]) return 1`)
}

// napsBy replaces what a waiter does between its tries.
func (m *mutex) napsBy(nap func(context.Context) error) {
	m.wait = func(ctx context.Context, try attempt) error {
		return repeat(try, func() error { return nap(ctx) })
	}
}

func sleeps25s(m *mutex) {
	m.napsBy(func(ctx context.Context) error { return sleep(ctx, 25*time.Second) })
}

// listensInVain sleeps on a subscription to which nobody publishes.
func listensInVain(m *mutex) {
	m.napsBy(func(ctx context.Context) error {
		sub := m.Redis.Subscribe(ctx, m.bell())
		defer func() { _ = sub.Close() }()
		return sleep(ctx, 25*time.Second)
	})
}

// blocksForALease waits on a list whose signal lasts for a lease. It is sound.
func blocksForALease(m *mutex) {
	m.napsBy(func(ctx context.Context) error { return unlessNil(m.Redis.BLPop(ctx, m.Lease, m.Key+":signal").Err()) })
	m.free = m.script(when(m.layout.mine, `local signal = KEYS[1] .. ':signal'
redis.call('del', signal) redis.call('lpush', signal, 1) redis.call('pexpire', signal, ARGV[2]) `+luaDelete))
}

// deletesSignal removes the signal of [blocksForALease] after each release.
func deletesSignal(m *mutex) {
	m.Unlock = func(ctx context.Context) error {
		defer m.Redis.Del(ctx, m.Key+":signal")
		return m.unlock(ctx)
	}
}

// neverRenewsAfterLoss leaves the ended renewal registered, so that no other starts.
func neverRenewsAfterLoss(m *mutex) {
	m.extend = either(m.extend, func(context.Context, string) (bool, error) {
		m.every = 0
		return false, nil
	})
}

// pollsSlowly keeps a run cheap in which waiters never get the lock.
func pollsSlowly(m *mutex) {
	m.napsBy(func(ctx context.Context) error { return sleep(ctx, 2*time.Second) })
}
