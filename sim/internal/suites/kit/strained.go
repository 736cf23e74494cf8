package kit

import (
	"context"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/sim/simtest"
)

// These locks pass their test, but their limits are hard to measure.

// renewsWithJitter draws each pause between a sixth and a half of the lease.
func renewsWithJitter(m *mutex) {
	redraw := func(sent time.Time) time.Time {
		m.every = m.Lease/6 + time.Duration(m.Jitter()*float64(m.Lease/3))
		return sent
	}
	m.grantedAt, m.renewedAt = redraw, redraw
}

// takesWithJitter gives each key a TTL of two thirds of the lease or more.
func takesWithJitter(m *mutex) {
	m.take = func(ctx context.Context, token string) (bool, error) {
		ttl := m.Lease - time.Duration(m.Jitter()*float64(m.Lease/3))
		return m.Redis.SetNX(ctx, m.Key, token, ttl).Result()
	}
}

func pollsEvery(pause time.Duration) func(*mutex) {
	return func(m *mutex) {
		m.napsBy(func(ctx context.Context) error { return sleep(ctx, pause) })
	}
}

// reservesFirst takes the key for a third of the lease, and then extends it.
func reservesFirst(m *mutex) {
	reserve := m.script(when(m.layout.available(), m.layout.put+`redis.call('pexpire', KEYS[1], math.floor(ARGV[2] / 3)) `))
	m.take = both(reserve, m.extend)
}

// resumesKey goes on with the key of a hold whose release has failed. The key gets the new token, and keeps its expiry.
func resumesKey(m *mutex) {
	const resume = `if redis.call('get', KEYS[1]) ~= ARGV[2] then return 0 end redis.call('set', KEYS[1], ARGV[1], 'keepttl') return 1`
	left, take, release := "", m.take, m.release
	m.release = func(ctx context.Context, token string) (bool, error) {
		owned, err := release(ctx, token)
		if err != nil {
			left = token
		}
		return owned, err
	}
	m.take = func(ctx context.Context, token string) (bool, error) {
		if left != "" {
			resumed, err := m.Redis.Eval(ctx, resume, []string{m.Key}, token, left).Bool()
			if err != nil {
				return false, err
			}
			if left = ""; resumed {
				return true, nil
			}
		}
		return take(ctx, token)
	}
}

func strainedLocks() map[string]simtest.Strategy {
	service := quorumLocks()["quorum/sound"]
	service.Accept = []string{"minor"}
	slow := quorumHandler(waitsForAllServers)
	slow.Accept, slow.MaxWork = service.Accept, 5*time.Second
	return map[string]simtest.Strategy{"quorum/service": service, "quorum/waits-for-all": slow}
}

// waitsForAllServers enters while any of the lease is left, so a silent server takes time from the work.
func waitsForAllServers(ctx context.Context, q majority, w work) error {
	defer q.unlock(context.WithoutCancel(ctx))
	began := time.Now()
	try, cancel := context.WithTimeout(ctx, quorumLease/20)
	defer cancel()
	granted := q.agrees(func(rdb *redis.Client) bool { return rdb.SetNX(try, q.Key, q.token, quorumLease).Val() })
	if !granted || time.Since(began) > quorumLease*99/100 {
		return lock.ErrNotAcquired
	}
	return w(ctx)
}
