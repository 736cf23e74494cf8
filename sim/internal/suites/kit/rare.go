package kit

import (
	"context"
	"fmt"
	"time"
)

// This file has the mistakes that only one rule of the judge describes.

// savesResultInKey writes the work's result to the lock's key before it releases.
func savesResultInKey(m *mutex) {
	m.free = both(func(ctx context.Context, _ string) (bool, error) {
		return true, m.Redis.Set(ctx, m.Key, "the result", m.Lease).Err()
	}, m.free)
}

// shrinksLease sends a shorter lease with each renewal.
func shrinksLease(m *mutex) {
	life := m.Lease
	m.extend = func(ctx context.Context, token string) (bool, error) {
		life -= m.every / 3
		return m.Redis.Eval(ctx, when(m.layout.mine, luaExpire), []string{m.Key}, token, life.Milliseconds()).Bool()
	}
}

// takesOverByEnvClock compares the holder's deadline with the waiter's clock.
func takesOverByEnvClock(m *mutex) {
	m.take = func(ctx context.Context, token string) (bool, error) {
		now := m.Now().UnixMilli()
		isOver := fmt.Sprintf(`tonumber(redis.call('get', KEYS[1] .. ':until') or 0) < %d`, now)
		note := fmt.Sprintf(`redis.call('set', KEYS[1] .. ':until', '%d', 'px', ARGV[2]) `, now+m.Lease.Milliseconds())
		return m.eval(when(m.layout.available()+" or "+isOver, m.layout.put+luaExpire+note))(ctx, token)
	}
}

func (m *mutex) set(ctx context.Context, token string) (bool, error) {
	err := m.Redis.Set(ctx, m.Key, token, m.Lease).Err()
	return err == nil, err
}

// addsMissingExpiry lets a waiter give an expiry to a key that has none.
func addsMissingExpiry(m *mutex) {
	m.take = either(m.take, func(ctx context.Context, token string) (bool, error) {
		life, err := m.Redis.PTTL(ctx, m.Key).Result()
		if life == -1 {
			time.Sleep(m.Lease / 2)
			_, err = m.pexpire(ctx, token)
		}
		return false, err
	})
}

// hangsAfterError never returns from an acquire whose try has failed.
func hangsAfterError(m *mutex) { m.undo = func(string) { idle() } }

// retriesHeedlessly repeats a failed try, even if its context has ended.
func retriesHeedlessly(m *mutex) {
	m.undo = func(string) {}
	m.wait = func(_ context.Context, try attempt) error {
		for won, _ := try(); !won; won, _ = try() {
			time.Sleep(time.Second)
		}
		return nil
	}
}

// undoesLateAndRetries tries again with the same token while the clean-up of a failed try is under way.
func undoesLateAndRetries(m *mutex) {
	take, free := m.take, m.eval(when(m.layout.mine, luaDelete))
	m.take = func(ctx context.Context, token string) (bool, error) {
		won, _ := take(ctx, token)
		if !won {
			go func() { _, _ = free(context.Background(), token) }()
		}
		return won, nil
	}
}

// takesWithZeroLease sets the key, and then gives it a lease of 0.
func takesWithZeroLease(m *mutex) {
	m.take = both(m.take, func(ctx context.Context, _ string) (bool, error) {
		return m.Redis.Expire(ctx, m.Key, 0).Result()
	})
}

// triesDropExpiry sets the expiry in a second step. A refused try removes that of the holder, as GETSET does.
func triesDropExpiry(m *mutex) {
	set := m.eval(when(m.layout.available(), m.layout.put))
	m.take = either(both(set, m.extend), m.eval(`redis.call('persist', KEYS[1]) return 0`))
}

// acquiresTwice repeats a failed acquire with a new token.
func acquiresTwice(m *mutex) {
	m.Lock = func(ctx context.Context) error {
		if m.lock(ctx) == nil {
			return nil
		}
		return m.lock(ctx)
	}
}

// confirmsGrant repeats a successful try after a while. The second one finds its own token, and does not renew.
func confirmsGrant(m *mutex) {
	take := m.script(`if ` + m.layout.mine + ` then return 1 end ` + when(luaAbsent, m.layout.put+luaExpire))
	m.take = both(take, func(ctx context.Context, token string) (bool, error) {
		time.Sleep(m.Lease / 20)
		return take(ctx, token)
	})
}

// renewsInVainAfterError falls back to a script that does nothing once a renewal has failed.
func renewsInVainAfterError(m *mutex) {
	m.renewalFailed = func(*hold) { m.extend = m.eval("return nil") }
}
