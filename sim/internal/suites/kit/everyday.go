package kit

import (
	"context"
	"crypto/rand"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/sim/simtest"
)

// everydayLocks have ordinary features that must not mislead the judge.
func everydayLocks() map[string]simtest.Strategy {
	overwrites := closing(func(s *side, _ *simtest.Methods) { s.take = `return r('set', key, token, 'PX', lease) and 1 or 0` })
	overwrites.BySections = true
	declared := closing(func(*side, *simtest.Methods) {})
	declared.BySections = true
	underWay := closing(renewsUnderWatch)
	underWay.SilentRelease, underWay.Accept = true, []string{"release-leaves-key"}
	fenced := closing(drawsOnce)
	fenced.Keeps = func(key string) []string { return []string{fenceKey(key)} }
	return map[string]simtest.Strategy{
		"counts-in":              closing(countsIn(`r('incr', key)`)),
		"counts-in-by-steps":     closing(countsIn(`r('incrby', key, 1)`)),
		"overwrites-by-sections": overwrites,
		"sound-by-sections":      declared,
		"encodes-at-release":     closing(releases(func(token string) string { return `"` + token + `"` })),
		"decodes-at-release":     closing(releases(func(token string) string { return token[2:] })),
		"renews-under-watch":     underWay,
		"draws-once":             fenced,
		"polls-seldom":           closing(pollsSeldom),
		"forgets-late-try":       closing(triesAgainAfterErrors),
		"resends-after-3s":       closing(resendsAfter(3 * time.Second)),
		"resends-after-6s":       closing(resendsAfter(6 * time.Second)),
		"prefixes-twice":         closing(prefixesTwice),
		"has-one-key":            closing(func(s *side, _ *simtest.Methods) { s.Key = "jobs" }),
		"counts-late-copy":       closing(countsLateCopy),
		"inverts-grant":          closing(invertsGrant),
		"falls-back":             closing(fallsBack),
		"never-expires": closing(func(s *side, _ *simtest.Methods) {
			s.take, s.renew = `return r('set', key, token, 'NX') and 1 or 0`, ""
		}),
	}
}

// countsIn lets in whoever counts to 1. The key has no token, so anybody's release removes it.
func countsIn(count string) func(*side, *simtest.Methods) {
	return func(s *side, _ *simtest.Methods) {
		s.take = `if ` + count + ` == 1 then return r('pexpire', key, lease) end return 0`
		s.renew, s.free = "", `return r('del', key)`
	}
}

// releases sends another form of the token than the acquire has stored.
func releases(form func(token string) string) func(*side, *simtest.Methods) {
	return func(s *side, m *simtest.Methods) {
		m.Unlock = func(ctx context.Context) error {
			s.token = form(s.token)
			return s.unlock(ctx)
		}
	}
}

// renewsUnderWatch needs several requests for a renewal. Its release only ends the renewals.
func renewsUnderWatch(s *side, m *simtest.Methods) {
	s.renew = ""
	m.Unlock = func(context.Context) error { s.stop(); return nil }
	m.Lock = func(ctx context.Context) error {
		if err := s.lock(ctx); err != nil {
			return err
		}
		go func(lost <-chan struct{}, token string) {
			for ctx := context.Background(); ; {
				select {
				case <-lost:
					return
				case <-time.After(s.Renew):
				}
				_ = s.Redis.Watch(ctx, func(tx *redis.Tx) (err error) {
					if tx.Get(ctx, s.Key).Val() == token {
						_, err = tx.TxPipelined(ctx, func(p redis.Pipeliner) error { return p.PExpire(ctx, s.Key, s.Lease).Err() })
					}
					return err
				}, s.Key)
			}
		}(s.lost, s.token)
		return nil
	}
}

// drawsOnce draws a fencing token with the key. A second try that finds its own key reads that token.
func drawsOnce(s *side, m *simtest.Methods) {
	const draw = `local v = redis.call('get', KEYS[1])
		if v == ARGV[1] then return tonumber(redis.call('get', KEYS[2])) end
		if v then return 0 end
		redis.call('set', KEYS[1], ARGV[1], 'PX', ARGV[2]) return redis.call('incr', KEYS[2])`
	var fence int64
	m.Fence, m.Lost = func() int64 { return fence }, nil
	m.Lock = func(ctx context.Context) error {
		for s.token = rand.Text(); ; {
			if fence, _ = s.Redis.Eval(ctx, draw, []string{s.Key, fenceKey(s.Key)}, s.token, s.Lease.Milliseconds()).Int64(); fence > 0 {
				return nil
			}
			if err := sleep(ctx, 500*time.Millisecond); err != nil {
				return err
			}
		}
	}
}

// pollsSeldom tries every half of a lease.
func pollsSeldom(s *side, m *simtest.Methods) {
	m.Lock = func(ctx context.Context) error {
		for {
			if won, err := s.try(ctx); won || err != nil {
				return err
			}
			if err := sleep(ctx, s.Lease/2); err != nil {
				return err
			}
		}
	}
}

// triesAgainAfterErrors has a fixed lease, and a new token for each try.
func triesAgainAfterErrors(s *side, m *simtest.Methods) {
	s.renew, m.Lost = "", nil
	m.Lock = func(ctx context.Context) error {
		for s.lock(ctx) != nil && ctx.Err() == nil {
			_ = sleep(ctx, time.Second)
		}
		return ctx.Err()
	}
}

// resendsAfter has a Redis client that takes its time before it repeats a request. Its release goes on
// in the background after a second.
func resendsAfter(pause time.Duration) func(*side, *simtest.Methods) {
	return func(s *side, m *simtest.Methods) {
		given := s.Redis.Options()
		client := redis.NewClient(&redis.Options{Addr: given.Addr, Dialer: given.Dialer, MinRetryBackoff: pause, MaxRetryBackoff: pause})
		s.Redis, m.Close = client, client.Close
		s.take = `return (r('get', key) or token) == token and r('set', key, token, 'PX', lease) and 1 or 0`
		m.Unlock = func(ctx context.Context) error {
			done := make(chan error, 1)
			go func() { done <- s.unlock(context.WithoutCancel(ctx)) }()
			select {
			case err := <-done:
				return err
			case <-time.After(time.Second):
				return context.DeadlineExceeded
			}
		}
	}
}

// prefixesTwice has a key of its own, and releases another.
func prefixesTwice(s *side, _ *simtest.Methods) {
	s.Key = "app:" + s.Key
	s.free = `return r('del', 'app:' .. key)`
}

// countsLateCopy counts its entries, and sends an acquire again if its reply is late.
func countsLateCopy(s *side, m *simtest.Methods) {
	s.take = `if r('exists', key) == 1 and r('hexists', key, token) == 0 then return 0 end
		r('hincrby', key, token, 1) return r('pexpire', key, lease)`
	s.free = `if r('hincrby', key, token, -1) <= 0 then r('del', key) end return 1`
	m.Lost = nil
	m.Lock = func(ctx context.Context) error {
		for s.token = rand.Text(); ; {
			sent := time.Now()
			won, err := s.eval(ctx, s.take, s.token)
			if isLate := time.Since(sent) > time.Second; err != nil || won && !isLate {
				return err
			}
			if err := sleep(ctx, 500*time.Millisecond); err != nil {
				return err
			}
		}
	}
}

// invertsGrant has a key of its own, and enters if Redis refuses it.
func invertsGrant(s *side, m *simtest.Methods) {
	s.Key = "app:" + s.Key
	m.Lost, m.Unlock = nil, func(context.Context) error { return nil }
	m.Lock = func(ctx context.Context) error {
		won, err := s.eval(ctx, s.take, rand.Text())
		if won {
			return lock.ErrNotAcquired
		}
		return err
	}
}

// fallsBack enters 3 s after a refusal.
func fallsBack(s *side, m *simtest.Methods) {
	m.Lost, m.Unlock = nil, func(context.Context) error { _ = s.unlock(context.Background()); return nil }
	m.Lock = func(ctx context.Context) error {
		if won, err := s.try(ctx); won || err != nil {
			return err
		}
		return sleep(ctx, 3*time.Second)
	}
}
