package kit

import (
	"context"
	"crypto/rand"
	"errors"
	"sync"
	"time"

	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/sim/simtest"
)

// overstatedLocks tempt a finding to say more than their histories show.
func overstatedLocks() map[string]simtest.Strategy {
	third, patient := styleNamed("third"), styleNamed("patient")
	return map[string]simtest.Strategy{
		"releases-newest-token":  plainLock(releasesNewestToken),
		"enters-while-asking":    plainLock(entersWhileAsking),
		"reconnects-slowly":      plainLock(reconnectsSlowly),
		"evicts-by-age":          plainLock(evictsByAge),
		"serves-queue":           third.with(simtest.Strategy{}, servesQueue, leavesQueue),
		"serves-stale-queue":     third.with(simtest.Strategy{}, servesQueue),
		"renews-by-its-acquire":  patient.with(simtest.Strategy{}, renewsByAcquire),
		"loads-within-cap":       styleNamed("short-cap").with(simtest.Strategy{}, func(m *mutex) { m.loadsBeforeWork(4 * time.Second) }),
		"loads-and-never-tells":  third.with(simtest.Strategy{}, loadsAndNeverTells),
		"misses-grant-then-owns": patient.with(simtest.Strategy{}, missesFirstGrant),
	}
}

// releasesNewestToken draws a token for each try, but its threads share the field that keeps the winner's.
func releasesNewestToken(s *side, m *simtest.Methods) {
	var mu sync.Mutex
	m.Shared = true
	m.TryLock = simtest.Try(func(ctx context.Context) (bool, error) {
		own := side{Env: s.Env}
		won, err := own.setNX(ctx)
		mu.Lock()
		defer mu.Unlock()
		if won {
			s.token = own.token
		}
		return won, err
	})
	m.Unlock = func(ctx context.Context) error {
		mu.Lock()
		token := s.token
		mu.Unlock()
		_, err := s.eval(ctx, s.free, token)
		return err
	}
}

// entersWhileAsking goes on after a second without a reply. Its request has not failed by then.
func entersWhileAsking(s *side, m *simtest.Methods) {
	m.TryLock = simtest.Try(func(ctx context.Context) (bool, error) {
		token, granted := rand.Text(), make(chan bool, 1)
		s.token = token
		go func() { granted <- s.Redis.SetNX(context.WithoutCancel(ctx), s.Key, token, s.Lease).Val() }()
		select {
		case won := <-granted:
			return won, nil
		case <-time.After(time.Second):
			return true, nil
		}
	})
}

// reconnectsSlowly holds its tries back while its connection is down, and doubles the pause between reconnections.
func reconnectsSlowly(s *side, m *simtest.Methods) {
	living, stop := context.WithCancel(context.Background())
	connected := make(chan struct{})
	go func() {
		for pause := time.Second; sleep(living, pause) == nil; pause *= 2 {
			if s.Redis.Ping(living).Err() == nil {
				close(connected)
				return
			}
		}
	}()
	m.Close = func() error { stop(); return nil }
	m.TryLock = simtest.Try(func(ctx context.Context) (bool, error) {
		select {
		case <-connected:
			return s.setNX(ctx)
		case <-ctx.Done():
			return false, ctx.Err()
		}
	})
}

// evictsByAge replaces an entry that is half a lease old. The entry's name stays, so the key seems to keep its owner.
func evictsByAge(s *side, m *simtest.Methods) {
	const take = `local since = redis.call('zscore', KEYS[1], 'holder')
if since and ARGV[1] - since < ARGV[2] / 2 then return 0 end
redis.call('zadd', KEYS[1], ARGV[1], 'holder') return 1`
	m.TryLock = simtest.Try(func(ctx context.Context) (bool, error) {
		return s.Redis.Eval(ctx, take, []string{s.Key}, s.Now().UnixMilli(), s.Lease.Milliseconds()).Bool()
	})
	m.Unlock = func(ctx context.Context) error { return s.Redis.Del(ctx, s.Key).Err() }
}

// servesQueue lets any try give a free key to the first waiter, which finds it with its own next try.
func servesQueue(m *mutex) {
	m.take = m.eval(`local line = KEYS[1] .. ':line'
if ` + m.layout.mine + ` then ` + luaExpire + ` return 1 end
if not redis.call('lpos', line, ARGV[1]) then redis.call('rpush', line, ARGV[1]) end
redis.call('pexpire', line, ARGV[2])
if redis.call('exists', KEYS[1]) == 1 then return 0 end
local first = redis.call('lpop', line)
redis.call('set', KEYS[1], first, 'px', ARGV[2])
return first == ARGV[1] and 1 or 0`)
}

// leavesQueue takes a waiter that gives up out of the queue, and frees a key that it was given meanwhile.
func leavesQueue(m *mutex) {
	var token string
	draw, acquire := m.newToken, m.Lock
	m.newToken = func() string { token = draw(); return token }
	m.Lock = func(ctx context.Context) error {
		err := acquire(ctx)
		if err != nil {
			m.Redis.LRem(context.WithoutCancel(ctx), m.Key+":line", 0, token)
			_, _ = m.release(ctx, token)
		}
		return err
	}
}

// renewsByAcquire stops its holder at a refusal, but has no timer. A missing key is no refusal, since it takes that again.
func renewsByAcquire(m *mutex) {
	m.extend, m.Held = m.take, nil
	m.margin = -24 * time.Hour
}

// missesFirstGrant takes each new key for a refusal, and finds it to be its own with the next try, seconds later.
func missesFirstGrant(m *mutex) {
	take := m.take
	m.take = func(ctx context.Context, token string) (bool, error) {
		if won, err := take(ctx, token); !won {
			return false, err
		}
		if err := sleep(ctx, 5*time.Second); err != nil {
			return false, errors.Join(lock.ErrNotAcquired, err)
		}
		return take(ctx, token)
	}
}

// loadsAndNeverTells begins its work after a long step, also if Redis has refused a renewal meanwhile.
func loadsAndNeverTells(m *mutex) {
	m.Lost, m.Held = nil, nil
	m.beforeWork(func(ctx context.Context) error { return sleep(ctx, 12*time.Second) })
}
