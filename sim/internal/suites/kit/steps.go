package kit

import (
	"context"
	"errors"

	"github.com/redis/go-redis/v9"
)

// The sound ways to take, extend and free a key.

func (m *mutex) script(source string) step {
	s := redis.NewScript(source)
	return func(ctx context.Context, token string) (bool, error) {
		return s.Run(ctx, m.Redis, []string{m.Key + m.tick}, token, m.Lease.Milliseconds()).Bool()
	}
}

// both runs the second step if the first one reports true.
func both(first, second step) step {
	return func(ctx context.Context, token string) (bool, error) {
		if ok, err := first(ctx, token); !ok || err != nil {
			return false, err
		}
		return second(ctx, token)
	}
}

// either runs the second step if the first one reports false.
func either(first, second step) step {
	return func(ctx context.Context, token string) (bool, error) {
		if ok, err := first(ctx, token); ok || err != nil {
			return ok, err
		}
		return second(ctx, token)
	}
}

func (m *mutex) absent(ctx context.Context, _ string) (bool, error) {
	n, err := m.Redis.Exists(ctx, m.Key+m.tick).Result()
	return n == 0, err
}

func (m *mutex) useScripts(l layout) {
	m.layout = l
	m.take = m.script(when(l.available(), l.put+luaExpire))
	m.extend = m.script(when(l.mine, luaExpire))
	m.free = m.script(when(l.mine, luaDelete))
}

func byScripts(m *mutex) { m.useScripts(inString) }

func byHash(m *mutex) { m.useScripts(inHash) }

// bySetNX extends a key in which it finds its own token, since the key's age is unknown.
func bySetNX(m *mutex) {
	byScripts(m)
	m.take = either(func(ctx context.Context, token string) (bool, error) {
		return m.Redis.SetNX(ctx, m.Key, token, m.Lease).Result()
	}, both(m.owns, m.extend))
}

// byLooking reads before each script, to spare Redis the scripts that would fail.
func byLooking(m *mutex) {
	byScripts(m)
	m.take = both(either(m.absent, m.owns), m.take)
	m.free = both(m.owns, m.free)
}

func byTransactions(m *mutex) {
	m.layout = inString
	m.take = m.transaction(true, func(ctx context.Context, p redis.Pipeliner, token string) { p.Set(ctx, m.Key, token, m.Lease) })
	m.extend = m.transaction(false, func(ctx context.Context, p redis.Pipeliner, _ string) { p.PExpire(ctx, m.Key, m.Lease) })
	m.free = m.transaction(false, func(ctx context.Context, p redis.Pipeliner, _ string) { p.Del(ctx, m.Key) })
}

// transaction writes under WATCH if the token owns the key or, with orAbsent, if there is no key.
func (m *mutex) transaction(orAbsent bool, write func(context.Context, redis.Pipeliner, string)) step {
	return func(ctx context.Context, token string) (done bool, err error) {
		for err = redis.TxFailedErr; errors.Is(err, redis.TxFailedErr); {
			err = m.Redis.Watch(ctx, func(tx *redis.Tx) error {
				holder, err := tx.Get(ctx, m.Key).Result()
				if holder != token && !(orAbsent && errors.Is(err, redis.Nil)) {
					return unlessNil(err)
				}
				_, err = tx.TxPipelined(ctx, func(p redis.Pipeliner) error {
					write(ctx, p, token)
					return nil
				})
				done = err == nil
				return err
			}, m.Key)
		}
		return done, err
	}
}

func fenceKey(key string) string { return "{" + key + "}:fence" }

// drawFence draws a fencing token in a script that first checks who holds the key.
func (m *mutex) drawFence() step {
	s := redis.NewScript("if " + m.layout.mine + " then return redis.call('incr', KEYS[2]) end return 0")
	return func(ctx context.Context, token string) (_ bool, err error) {
		m.fence, err = s.Run(ctx, m.Redis, []string{m.Key, fenceKey(m.Key)}, token).Int64()
		return m.fence > 0, err
	}
}

// layout is how the key names its holder. In Lua, ARGV[1] is the token.
type layout struct {
	mine string // a Lua condition: the token owns the key
	put  string // Lua statements that give the key to the token, without expiry
	owns func(ctx context.Context, c redis.Cmdable, key, token string) (bool, error)
}

var inString = layout{
	mine: `redis.call('get', KEYS[1]) == ARGV[1]`,
	put:  `redis.call('set', KEYS[1], ARGV[1]) `,
	owns: func(ctx context.Context, c redis.Cmdable, key, token string) (bool, error) {
		holder, err := c.Get(ctx, key).Result()
		return holder == token, unlessNil(err)
	},
}

var inHash = layout{
	mine: `redis.call('hexists', KEYS[1], ARGV[1]) == 1`,
	put:  `redis.call('del', KEYS[1]) redis.call('hset', KEYS[1], ARGV[1], 1) `,
	owns: func(ctx context.Context, c redis.Cmdable, key, token string) (bool, error) {
		return c.HExists(ctx, key, token).Result()
	},
}

// Pieces of scripts. ARGV[2] is the lease in milliseconds.
const (
	luaAbsent = `redis.call('exists', KEYS[1]) == 0`
	luaExpire = `redis.call('pexpire', KEYS[1], ARGV[2]) `
	luaDelete = `redis.call('del', KEYS[1]) `
)

// available is a Lua condition: the key is free, or a resent command finds its own token.
func (l layout) available() string { return luaAbsent + " or " + l.mine }

// when is a script that runs the statements if the condition holds, and reports whether it did.
func when(condition, statements string) string {
	return "if " + condition + " then " + statements + "return 1 end return 0"
}

func unlessNil(err error) error {
	if errors.Is(err, redis.Nil) {
		return nil
	}
	return err
}
