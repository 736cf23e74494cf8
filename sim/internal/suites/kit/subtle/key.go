package subtle

import (
	"context"
	"errors"
	"time"

	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/sim/simtest"
)

// keyPairs take two steps where another client can come between them.
var keyPairs = []pair{
	{simtest.Strategy{Name: "heartbeat-gap", Summary: "starts its heartbeat after it has taken the key"}, heartbeatGap},
	{simtest.Strategy{Name: "exists-after-release", Summary: "checks its release by whether the key exists"}, existsAfterRelease},
	{simtest.Strategy{Name: "first-expires", Summary: "does not notice that the first of two keys has expired", Watches: bothKeys}, firstExpires},
}

// A waiter takes over a key without a heartbeat. The twin writes both in one script.
func heartbeatGap(l *base, broken bool) lock.Locker {
	const (
		beat = `redis.call('set', key .. ':beat', token, 'PX', lease) `
		take = `local holder = redis.call('get', key)
			if holder == token then return 1 end
			if holder and redis.call('get', key .. ':beat') == holder then return 0 end
			redis.call('set', key, token, 'PX', lease) `
	)
	l.take, l.renew = l.script(take+beat+`return 1`), l.script(ifMine+beat+renew)
	l.remove = l.script(ifMine + `redis.call('del', key .. ':beat') ` + remove)
	if broken {
		first, second := l.script(take+`return 1`), l.script(beat+`return 1`)
		l.take = func(ctx context.Context, token string) (bool, error) {
			if won, err := first(ctx, token); !won {
				return false, err
			}
			return second(ctx, token)
		}
	}
	return l
}

// A release that worked reports a failure if the next holder is quick. The twin looks for its own token.
func existsAfterRelease(l *base, broken bool) lock.Locker {
	return acquireFunc(func(ctx context.Context) (lock.Lease, error) {
		lease, err := l.Acquire(ctx)
		h, won := lease.(*hold)
		if !won {
			return nil, err
		}
		return releasing{h, func(ctx context.Context) error {
			if err := h.Release(ctx); err != nil {
				return err
			}
			holder := l.Redis.Get(context.WithoutCancel(ctx), l.Key).Val()
			if holder == h.token || (broken && holder != "") {
				return errors.New("the resource is still locked")
			}
			return nil
		}}, nil
	})
}

func bothKeys(key string) []string { return []string{key, key + ":second"} }

// The lock takes one key, waits for the other, and then renews both. Only the twin reads the answer.
func firstExpires(l *base, broken bool) lock.Locker {
	onBoth := func(call string) step {
		return l.script(`local done = 0
			for _, key in ipairs({key, key .. ':second'}) do
				if redis.call('get', key) == token then done = done + redis.call(` + call + `) end
			end
			return done == 2 and 1 or 0`)
	}
	second := l.Env
	second.Key = bothKeys(l.Key)[1]
	takes := []step{l.take, newBase(second).take}
	l.renew, l.remove = onBoth(`'pexpire', key, lease`), onBoth(`'del', key`)
	takeBoth := func(ctx context.Context, token string) error {
		for i := 0; i < len(takes); {
			switch won, err := takes[i](ctx, token); {
			case err != nil:
				return err
			case won:
				i++
			case !l.pause(ctx):
				return ctx.Err()
			}
		}
		return nil
	}
	return acquireFunc(func(ctx context.Context) (lock.Lease, error) {
		return l.repeat(ctx, func() (*hold, error) {
			token, whole := l.newToken(), false
			err := takeBoth(ctx, token)
			asked := time.Now()
			if err == nil {
				whole, err = l.renew(ctx, token)
			}
			if err == nil && (whole || broken) && l.left(asked) > 0 {
				return l.keep(token, asked), nil
			}
			time.Sleep(poll) // a command may still be on its way
			_ = l.free(token)
			return nil, err
		})
	})
}
