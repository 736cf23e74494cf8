package kit

import (
	"cmp"
	"context"
	"fmt"

	"github.com/redis/go-redis/v9"

	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/sim/simtest"
)

// handingOver queues its waiters. A release gives the key to the next one, and tells it on a channel.
func handingOver(channel func(simtest.Env) string) func(simtest.Env) (lock.Locker, error) {
	const (
		take = `if redis.call('set', KEYS[1], ARGV[1], 'NX', 'PX', ARGV[2]) then return 1 end
			redis.call('rpush', KEYS[2], ARGV[1]); redis.call('pexpire', KEYS[2], ARGV[2]); return 0`
		pass = `if redis.call('get', KEYS[1]) ~= ARGV[1] then return redis.error_reply('not held') end
			local next = redis.call('lpop', KEYS[2])
			if not next then return redis.call('del', KEYS[1]) end
			redis.call('set', KEYS[1], next, 'PX', ARGV[2]); return redis.call('publish', ARGV[3], next)`
	)
	return func(e simtest.Env) (lock.Locker, error) {
		id := ""
		eval := func(ctx context.Context, lua string) *redis.Cmd {
			return e.Redis.Eval(ctx, lua, []string{e.Key, e.Key + ":line"}, id, e.Lease.Milliseconds(), channel(e))
		}
		return &simtest.Methods{
			Lock: func(ctx context.Context) error {
				id = fmt.Sprint(e.Owner, "/", e.Jitter())
				grants := e.Redis.Subscribe(ctx, channel(e))
				defer func() { _ = grants.Close() }()
				if _, err := grants.Receive(ctx); err != nil {
					return err
				}
				won, err := eval(ctx, take).Bool()
				for !won && err == nil {
					var m *redis.Message
					m, err = grants.ReceiveMessage(ctx)
					won = err == nil && m.Payload == id
				}
				return err
			},
			Unlock: func(ctx context.Context) error { return eval(ctx, pass).Err() },
		}, nil
	}
}

// withoutDatabase gives a lock a client of its own, which does not select the database of Env.Redis.
func withoutDatabase(build func(simtest.Env) (lock.Locker, error)) func(simtest.Env) (lock.Locker, error) {
	return func(e simtest.Env) (lock.Locker, error) {
		e.Redis = redis.NewClient(&redis.Options{Addr: e.Redis.Options().Addr, Dialer: e.Redis.Options().Dialer, Protocol: 2})
		return build(e)
	}
}

// panicking polls for its key, and panics at a moment: "grant", "refusal" or "release after a refusal".
func panicking(moment string) func(simtest.Env) (lock.Locker, error) {
	return func(e simtest.Env) (lock.Locker, error) {
		refused := false
		panicAt := func(now string, reached bool) {
			if reached && now == moment {
				panic("at a " + moment)
			}
		}
		return &simtest.Methods{
			TryLock: simtest.Try(func(ctx context.Context) (bool, error) {
				won, err := e.Redis.SetNX(ctx, e.Key, e.Owner, e.Lease).Result()
				refused = refused || !won
				panicAt("grant", won)
				panicAt("refusal", !won)
				return won, err
			}),
			Unlock: func(ctx context.Context) error {
				err := e.Redis.Del(ctx, e.Key).Err()
				panicAt("release after a refusal", refused)
				return err
			},
		}, nil
	}
}

// admitting is a broken lock that lets rivals in together. If key is not "", it takes the place of Env.Key.
func admitting(key string) func(simtest.Env) (lock.Locker, error) {
	return func(e simtest.Env) (lock.Locker, error) {
		key := cmp.Or(key, e.Key)
		return &simtest.Methods{
			Lock:   func(ctx context.Context) error { return e.Redis.SetNX(ctx, key, e.Owner, e.Lease).Err() },
			Unlock: func(ctx context.Context) error { return e.Redis.Del(ctx, key).Err() },
		}, nil
	}
}

func neighbourLocks() map[string]simtest.Strategy {
	apart := handingOver(func(e simtest.Env) string { return fmt.Sprint(e.Redis.Options().DB, ":", e.Key) })
	return map[string]simtest.Strategy{
		"channel-of-its-own":  {New: apart},
		"channel-of-key":      {New: handingOver(func(e simtest.Env) string { return e.Key })},
		"channel-of-database": {New: handingOver(func(e simtest.Env) string { return fmt.Sprint(e.Redis.Options().DB) })},
		"fixed-key": {New: func(e simtest.Env) (lock.Locker, error) {
			e.Key = "jobs"
			return apart(e)
		}},
		"fixed-database":                {New: withoutDatabase(apart)},
		"fixed-database-release-panics": {New: withoutDatabase(panicking("release after a refusal"))},
		"fixed-database-refusal-panics": {New: withoutDatabase(panicking("refusal"))},
		"admits-all":                    {New: admitting("")},
		"fixed-key-admits-all":          {New: admitting("jobs")},
		"fixed-database-admits-all":     {New: withoutDatabase(admitting(""))},
		"refusal-panics":                {New: panicking("refusal")},
		"grant-panics":                  {New: panicking("grant")},
	}
}
