package kit

import (
	"context"
	"time"

	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/sim/simtest"
)

// starting makes a lock from scripts. Its constructor first calls start.
func starting(scripts lua, permits int, start func(simtest.Env)) simtest.Strategy {
	return simtest.Strategy{Permits: permits, New: func(e simtest.Env) (lock.Locker, error) {
		start(e)
		s := &side{Env: e, lua: scripts}
		return &simtest.Methods{Lock: s.lock, Unlock: s.unlock, Lost: s.loss}, nil
	}}
}

func startingLocks() map[string]simtest.Strategy {
	ctx := context.Background()
	twoPermits := lua{
		take: `r('zremrangebyscore', key, 0, now); if r('zcard', key) >= 2 then return 0 end
			r('zadd', key, now + lease, token); return r('pexpire', key, lease)`,
		free: `return r('zrem', key, token)`,
	}
	deleteAll := func(e simtest.Env) {
		for _, key := range e.Redis.Keys(ctx, "lock:*").Val() {
			e.Redis.Unlink(ctx, key)
		}
	}
	return map[string]simtest.Strategy{
		"start-flushes":               starting(writing, 0, func(e simtest.Env) { e.Redis.FlushDB(ctx) }),
		"start-deletes-in-background": starting(writing, 0, func(e simtest.Env) { go deleteAll(e) }),
		"start-shortens":              starting(writing, 0, func(e simtest.Env) { e.Redis.Expire(ctx, e.Key, time.Second) }),
		"start-deletes-permits":       starting(twoPermits, 2, deleteAll),

		"start-reads":            starting(writing, 0, func(e simtest.Env) { e.Redis.Get(ctx, e.Key) }),
		"start-writes-other-key": starting(writing, 0, func(e simtest.Env) { e.Redis.Set(ctx, "started", e.Owner, time.Second) }),
		"start-is-slow":          starting(writing, 0, func(simtest.Env) { time.Sleep(20 * time.Second) }),
		"start-prunes-permits": starting(twoPermits, 2, func(e simtest.Env) {
			e.Redis.Eval(ctx, prelude+`return r('zremrangebyscore', key, 0, now)`, []string{e.Key}, "", 0)
		}),
	}
}
