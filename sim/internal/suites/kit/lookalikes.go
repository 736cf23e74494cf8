package kit

import (
	"context"
	"crypto/rand"
	"errors"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/sim/simtest"
)

// lookalikes do the harm of a well-known mistake, which they do not have.
func lookalikes() map[string]simtest.Strategy {
	counter := plainLock(countsTokens)
	counter.Keeps = func(key string) []string { return []string{fenceKey(key)} }
	return map[string]simtest.Strategy{
		"has-no-timeout":            plainLock(hasNoTimeout),
		"janitor":                   plainLock(hasJanitor),
		"checks-well-before-delete": plainLock(checksWellBeforeDelete),
		"watches-once":              plainLock(watchesOnce),
		"goes-on-unlocked":          plainLock(goesOnUnlocked),
		"get-then-set-flag":         plainLock(getsThenSetsFlag),
		"blind-waiter":              plainLock(overlooksFreeKey),
		"quits-at-half":             plainLock(quitsAtHalf),
		"yes-on-error":              plainLock(saysYesOnError),
		"endless-key":               plainLock(func(s *side, _ *simtest.Methods) { s.Lease = 0 }),
		"counter-token":             counter,
	}
}

// plainLock tries by SET with NX, releases by a script, and neither renews nor reports a loss.
func plainLock(change func(*side, *simtest.Methods)) simtest.Strategy {
	s := closing(func(s *side, m *simtest.Methods) {
		m.Lock, m.Lost, m.TryLock = nil, nil, simtest.Try(s.setNX)
		change(s, m)
	})
	s.MaxWork = 2 * time.Second
	return s
}

func (s *side) setNX(ctx context.Context) (bool, error) {
	s.token = rand.Text()
	return s.Redis.SetNX(ctx, s.Key, s.token, s.Lease).Result()
}

// hasJanitor deletes each key that has used up half of its lease.
func hasJanitor(s *side, m *simtest.Methods) {
	ctx, stop := context.WithCancel(context.Background())
	m.Close = func() error { stop(); return nil }
	s.renew, m.TryLock, m.Lock = "", nil, s.lock
	go func() {
		for sleep(ctx, s.Lease/6) == nil {
			if left := s.Redis.PTTL(ctx, s.Key).Val(); left > 0 && left < s.Lease/2 {
				s.Redis.Del(ctx, s.Key)
			}
		}
	}()
}

// checksWellBeforeDelete has a further request between its check of the owner and its DEL.
func checksWellBeforeDelete(s *side, m *simtest.Methods) {
	m.Unlock = func(ctx context.Context) error {
		if s.Redis.Get(ctx, s.Key).Val() != s.token {
			return lock.ErrNotHeld
		}
		s.Redis.StrLen(ctx, s.Key)
		return s.Redis.Del(ctx, s.Key).Err()
	}
}

// watchesOnce does not repeat a release whose transaction Redis has aborted.
func watchesOnce(s *side, m *simtest.Methods) {
	m.Unlock = func(ctx context.Context) error {
		return s.Redis.Watch(ctx, func(tx *redis.Tx) error {
			if tx.Get(ctx, s.Key).Val() != s.token {
				return lock.ErrNotHeld
			}
			_, err := tx.TxPipelined(ctx, func(p redis.Pipeliner) error { return p.Del(ctx, s.Key).Err() })
			return err
		}, s.Key)
	}
}

// goesOnUnlocked works even after a refusal, and releases only after a grant.
func goesOnUnlocked(s *side, m *simtest.Methods) {
	won := false
	m.TryLock = func(ctx context.Context) (err error) {
		won, err = s.setNX(ctx)
		return err
	}
	m.Unlock = func(ctx context.Context) error {
		if !won {
			return nil
		}
		return s.unlock(ctx)
	}
}

// getsThenSetsFlag stores a constant, which its acquire never compares.
func getsThenSetsFlag(s *side, m *simtest.Methods) {
	m.TryLock = simtest.Try(func(ctx context.Context) (bool, error) {
		if err := s.Redis.Get(ctx, s.Key).Err(); !errors.Is(err, redis.Nil) {
			return false, err
		}
		return true, s.Redis.Set(ctx, s.Key, 1, s.Lease).Err()
	})
	m.Unlock = func(ctx context.Context) error { return s.Redis.Del(ctx, s.Key).Err() }
}

// overlooksFreeKey reads the key for a whole lease after each refusal, whatever it finds.
func overlooksFreeKey(s *side, m *simtest.Methods) {
	m.TryLock, m.Lock = nil, func(ctx context.Context) error {
		for {
			if won, err := s.setNX(ctx); won || err != nil {
				return err
			}
			for end := time.Now().Add(s.Lease); time.Now().Before(end) && sleep(ctx, time.Second/2) == nil; {
				s.Redis.Get(ctx, s.Key)
			}
		}
	}
}

// quitsAtHalf renews at half of its lease, until the first error.
func quitsAtHalf(s *side, m *simtest.Methods) {
	s.Renew, m.TryLock = s.Lease/2, simtest.Try(s.try)
}

// saysYesOnError compares the owner, but also takes a missing key for its own.
func saysYesOnError(s *side, m *simtest.Methods) {
	m.Held = func(ctx context.Context) (bool, error) {
		owner, err := s.Redis.Get(ctx, s.Key).Result()
		return err != nil || owner == s.token, nil
	}
}

// countsTokens draws its token from a counter in Redis.
func countsTokens(s *side, m *simtest.Methods) {
	const take = `if ` + luaAbsent + ` then
		redis.call('set', KEYS[1], redis.call('incr', KEYS[2]), 'px', ARGV[1]) return redis.call('get', KEYS[1]) end`
	m.TryLock = simtest.Try(func(ctx context.Context) (_ bool, err error) {
		s.token, err = s.Redis.Eval(ctx, take, []string{s.Key, fenceKey(s.Key)}, s.Lease.Milliseconds()).Text()
		return err == nil, unlessNil(err)
	})
}

// hasNoTimeout waits for each reply, and releases in the background.
func hasNoTimeout(s *side, m *simtest.Methods) {
	s.Redis = s.Redis.WithTimeout(24 * time.Hour)
	m.TryLock = simtest.Try(func(ctx context.Context) (bool, error) { return s.setNX(context.WithoutCancel(ctx)) })
	m.Unlock = func(ctx context.Context) error {
		token := s.token
		time.AfterFunc(time.Millisecond, func() { _, _ = s.eval(context.WithoutCancel(ctx), s.free, token) })
		return nil
	}
}
