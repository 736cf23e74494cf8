package kit

import (
	"context"
	"errors"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/lockchaos/simrun/sim/simtest"
)

// retry calls free until Redis answers, or until the end.
func (m *mutex) retry(token string, end time.Time) (bool, error) {
	for ; ; time.Sleep(time.Second) {
		was, err := m.free(context.Background(), token)
		if err == nil || errors.Is(err, redis.ErrClosed) || time.Now().After(end) {
			return was, err
		}
	}
}

func undoesForEver(m *mutex) {
	m.undo = func(token string) { _, _ = m.retry(token, time.Now().Add(100*time.Hour)) }
}

func releasesFor(patience time.Duration) func(*mutex) {
	return func(m *mutex) {
		m.undo = func(token string) { _, _ = m.insist(context.Background(), token) }
		m.release = func(_ context.Context, token string) (bool, error) { return m.retry(token, time.Now().Add(patience)) }
	}
}

// stopsOnlyAfterErrors has no timer, and relies on the Redis client to fail a renewal in time.
func stopsOnlyAfterErrors(m *mutex) {
	m.margin, m.renewalFailed = -24*time.Hour, func(h *hold) { h.lose() }
}

// asksAgain answers a late grant with another try under the same token.
func asksAgain(renewsOwnKey bool) func(*mutex) {
	return func(m *mutex) {
		take := m.take
		if !renewsOwnKey {
			take = m.script(`if ` + m.layout.mine + ` then return 1 end ` + when(luaAbsent, m.layout.put+luaExpire))
		}
		var sent time.Time
		m.grantedAt = func(time.Time) time.Time { return sent }
		m.take = func(ctx context.Context, token string) (bool, error) {
			for {
				sent = time.Now()
				if won, err := take(ctx, token); !won || m.left(sent) > 0 {
					return won, err
				}
			}
		}
	}
}

// renewsByDigest loads the script of its renewal only once, and renews only at every third of the lease.
func renewsByDigest(m *mutex) {
	script := redis.NewScript(when(m.layout.mine, luaExpire))
	script.Load(context.Background(), m.Redis)
	m.extend = func(ctx context.Context, token string) (bool, error) {
		return script.EvalSha(ctx, m.Redis, []string{m.Key}, token, m.Lease.Milliseconds()).Bool()
	}
	m.renewalFailed = func(h *hold) { _ = sleep(h.ctx, m.every-retryPause) }
}

func renewsInSeconds(m *mutex) {
	m.extend = m.script(when(m.layout.mine, `redis.call('expire', KEYS[1], tostring(ARGV[2] / 1000)) `))
}

// undoesInBackground gives each failed try a goroutine that retries its clean-up.
func undoesInBackground(m *mutex) {
	undo := m.undo
	m.undo = func(token string) { go undo(token) }
}

// triesMajority asks all servers at once, and gives up if it gets no majority.
func triesMajority(m *mutex) {
	var token string
	onAll := func(do func(redis.UniversalClient) bool) (yes int) {
		votes := make(chan bool)
		for _, rdb := range m.Servers {
			go func() { votes <- do(rdb) }()
		}
		for range m.Servers {
			if <-votes {
				yes++
			}
		}
		return yes
	}
	unlock := func(ctx context.Context) error {
		onAll(func(rdb redis.UniversalClient) bool {
			return rdb.Eval(ctx, when(m.layout.mine, luaDelete), []string{m.Key}, token).Err() == nil
		})
		return nil
	}
	m.Methods = simtest.Methods{Unlock: unlock, TryLock: simtest.Try(func(ctx context.Context) (bool, error) {
		token = m.newToken()
		yes := onAll(func(rdb redis.UniversalClient) bool { return rdb.SetNX(ctx, m.Key, token, m.Lease).Val() })
		if 2*yes > len(m.Servers) {
			return true, nil
		}
		return false, unlock(ctx)
	})}
}
