package kit

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/lockchaos/simrun/sim/simtest"
)

// misnamedLocks resemble locks with another defect, or with less harm.
func misnamedLocks() map[string]simtest.Strategy {
	present := func(m *mutex) step {
		return func(ctx context.Context, _ string) (bool, error) {
			absent, err := m.absent(ctx, "")
			return !absent, err
		}
	}
	patient := func(plant func(*mutex)) simtest.Strategy {
		return styleNamed("patient").with(simtest.Strategy{}, plant)
	}
	return map[string]simtest.Strategy{
		"exists-then-expire": patient(func(m *mutex) { m.extend = both(present(m), m.pexpire) }),
		"exists-then-delete": patient(func(m *mutex) { m.free = both(present(m), m.del) }),
		"stores-deadline":    closing(storesDeadline),
		"takes-two-keys":     closing(takesTwoKeys),
		"swaps-time":         closing(swaps(`return r('del', key)`)),
		"swaps-token":        closing(swaps(writing.free)),
		"swaps-flag": closing(func(s *side, _ *simtest.Methods) {
			s.take, s.renew, s.free = `return r('getset', key, 'taken') ~= 'taken' and 1 or 0`, "", `r('set', key, 'free') return 1`
		}),
		"discards-late-grant": closing(discardsLateGrant),
		"sleeps-before-refusal": closing(func(s *side, m *simtest.Methods) {
			m.Lock = simtest.Try(func(ctx context.Context) (bool, error) {
				won, err := s.try(ctx)
				if !won {
					_ = sleep(ctx, s.Lease/2)
				}
				return won, err
			})
		}),
		"sleeps-before-release": closing(func(s *side, m *simtest.Methods) {
			m.Unlock = func(ctx context.Context) error { time.Sleep(3 * time.Second); return s.unlock(ctx) }
		}),
		"counts-by-thread":      closing(countsByThread),
		"limits-each-try":       closing(limitsEachTry(10 * time.Second)),
		"limits-each-quick-try": closing(limitsEachTry(200 * time.Millisecond)),
		"releases-later":        closing(releasesLater),
	}
}

// storesDeadline releases under a context whose deadline has passed during the work.
func storesDeadline(s *side, m *simtest.Methods) {
	m.Unlock = func(ctx context.Context) error {
		ctx, cancel := context.WithTimeout(ctx, -time.Millisecond)
		defer cancel()
		_ = s.unlock(ctx)
		return nil
	}
}

// takesTwoKeys gives the first key back while the second is taken.
func takesTwoKeys(s *side, m *simtest.Methods) {
	s.renew = ""
	second := *s
	second.Key += ":second"
	m.Lock, m.Lost = nil, nil
	m.TryLock = simtest.Try(func(ctx context.Context) (bool, error) {
		if won, err := s.try(ctx); !won {
			return false, err
		}
		if won, err := second.try(ctx); !won {
			return false, errors.Join(err, s.unlock(ctx))
		}
		return true, nil
	})
	m.Unlock = func(ctx context.Context) error { return errors.Join(second.unlock(ctx), s.unlock(ctx)) }
}

// swaps enters if GETSET finds no old value.
func swaps(free string) func(*side, *simtest.Methods) {
	return func(s *side, m *simtest.Methods) {
		s.free, m.Lock, m.Lost = free, nil, nil
		m.TryLock = simtest.Try(func(ctx context.Context) (bool, error) {
			s.token = s.Owner + " at " + time.Now().String()
			err := s.Redis.Do(ctx, "getset", s.Key, s.token).Err()
			return errors.Is(err, redis.Nil), unlessNil(err)
		})
	}
}

// discardsLateGrant tests its deadline before the reply.
func discardsLateGrant(s *side, m *simtest.Methods) {
	s.renew = ""
	m.Lock = func(ctx context.Context) error {
		for ; ; time.Sleep(100 * time.Millisecond) {
			if won, err := s.try(context.WithoutCancel(ctx)); won || err != nil || ctx.Err() != nil {
				return cmp.Or(ctx.Err(), err)
			}
		}
	}
}

// countsByThread counts the entries of its one token, so a resent acquire counts twice.
func countsByThread(s *side, m *simtest.Methods) {
	countsLateCopy(s, m)
	s.token, m.Lock = rand.Text(), nil
	m.TryLock = simtest.Try(func(ctx context.Context) (bool, error) { return s.eval(ctx, s.take, s.token) })
}

// limitsEachTry gives each try a timeout of its own, and obeys its caller's context.
func limitsEachTry(pause time.Duration) func(*side, *simtest.Methods) {
	return func(s *side, m *simtest.Methods) {
		s.renew = ""
		m.Lock = func(ctx context.Context) error {
			for {
				limited, cancel := context.WithTimeout(ctx, time.Second)
				won, _ := s.try(limited)
				cancel()
				if won {
					return nil
				}
				if err := sleep(ctx, pause); err != nil {
					return err
				}
			}
		}
	}
}

// releasesLater sends its release once, in the background and after another request.
func releasesLater(s *side, m *simtest.Methods) {
	m.Unlock = func(context.Context) error {
		go func() {
			ctx, cancel := context.WithTimeout(context.Background(), time.Second)
			defer cancel()
			s.Redis.Exists(ctx, s.Key)
			_ = s.unlock(ctx)
		}()
		return nil
	}
}
