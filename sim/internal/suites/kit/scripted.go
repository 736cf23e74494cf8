package kit

import (
	"github.com/lockchaos/simrun/sim/simtest"
)

const luaNow = `local clock = redis.call('time') local now = clock[1] * 1000 + math.floor(clock[2] / 1000) `

// scripted is a lock that never renews, and whose key may stay.
func scripted(s simtest.Strategy, take, free string) simtest.Strategy {
	s.Keeps = func(key string) []string { return []string{key} }
	return Style{Commands: scripts, Renewal: never, Waiter: backsOff}.with(s, func(m *mutex) {
		m.take, m.free, m.Held = m.script(luaNow+take), m.script(free), nil
	})
}

// semaphores lose the place of a dead holder, or get it back.
func semaphores() map[string]simtest.Strategy {
	two, three := simtest.Strategy{Permits: 2}, simtest.Strategy{Permits: 3}
	const leave = `return redis.call('zrem', KEYS[1], ARGV[1])`
	const purge = `redis.call('zremrangebyscore', KEYS[1], 0, now) `
	join := func(permits string) string {
		return when(`redis.call('zscore', KEYS[1], ARGV[1]) or redis.call('zcard', KEYS[1]) < `+permits,
			`redis.call('zadd', KEYS[1], now + ARGV[2], ARGV[1]) `+luaExpire)
	}
	return map[string]simtest.Strategy{
		"counter/number":             scripted(two, when(`redis.call('incrby', KEYS[1], 0) < 2`, `redis.call('incr', KEYS[1]) `), `redis.call('decr', KEYS[1]) return 1`),
		"counter/set":                scripted(three, when(`redis.call('scard', KEYS[1]) < 3`, `redis.call('sadd', KEYS[1], ARGV[1]) `), `return redis.call('srem', KEYS[1], ARGV[1])`),
		"counter/one-expiry-for-all": scripted(two, join("2"), leave),
		"counter/set-released-once": Style{Commands: scripts, Renewal: never, Waiter: backsOff}.with(two, func(m *mutex) {
			m.take, m.Held = m.script(when(`redis.call('scard', KEYS[1]) < 2`, `redis.call('sadd', KEYS[1], ARGV[1]) `)), nil
			m.free = m.script(`return redis.call('srem', KEYS[1], ARGV[1])`)
			m.release = m.free
		}),
		"counter-ok/two":   scripted(two, purge+join("2"), leave),
		"counter-ok/three": scripted(three, purge+join("3"), leave),
		"counter-ok/five":  scripted(simtest.Strategy{Permits: 5}, purge+join("5"), leave),
	}
}

// takeOvers have keys without expiry, which a waiter replaces once the holder's lease is over.
func takeOvers() map[string]simtest.Strategy {
	const holder = `redis.call('hget', KEYS[1], 'holder') == ARGV[1]`
	byDeadline := func(lease string) string {
		return when(holder+` or tonumber(redis.call('hget', KEYS[1], 'until') or 0) < now`, `redis.call('hset', KEYS[1], 'holder', ARGV[1], 'until', now + `+lease+`) `)
	}
	const silent = `redis.call('exists', KEYS[1] .. ':pulse') == 0`
	const pulse = `redis.call('set', KEYS[1] .. ':pulse', 1, 'px', ARGV[2]) `
	return map[string]simtest.Strategy{
		"take-over/deadline":  scripted(simtest.Strategy{}, byDeadline("ARGV[2]"), when(holder, luaDelete)),
		"take-over/too-soon":  scripted(simtest.Strategy{}, byDeadline("ARGV[2] / 10"), when(holder, luaDelete)),
		"take-over/overwrite": scripted(simtest.Strategy{}, when(inString.available()+" or "+silent, inString.put+pulse), when(inString.mine, luaDelete)),
		"take-over/remove-first": Style{Commands: scripts, Renewal: never, Waiter: polls}.with(simtest.Strategy{}, func(m *mutex) {
			m.take = both(regardless(m.script(when(silent, luaDelete))), m.script(when(inString.available(), inString.put+pulse)))
		}),
	}
}
