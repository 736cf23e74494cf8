package kit

import (
	"context"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/lockchaos/simrun/sim/simtest"
)

// queueLocks has locks whose key is not watched, and whose waiters are granted the lock without asking again.
func queueLocks() map[string]simtest.Strategy {
	style, unwatched := styleNamed("third"), simtest.Strategy{BySections: true}
	trustsGrant := func(m *mutex) { m.grantedAt = func(time.Time) time.Time { return time.Now() } }
	return map[string]simtest.Strategy{
		"queues/blocks":       style.with(unwatched, blocksInQueue),
		"queues/listens":      style.with(unwatched, listensInQueue),
		"queues/trusts-grant": style.with(unwatched, blocksInQueue, trustsGrant),
	}
}

// turnWait is how long a waiter waits for its turn before it shows again that it is alive.
const turnWait = 2 * time.Second

// passesOn lets a refused try join a queue. A release gives the key to the first living waiter, and runs the Lua code
// in notify with that waiter's bell.
func passesOn(m *mutex, notify string) {
	const names = `local line, alive, bell = KEYS[1] .. ':line', KEYS[1] .. ':alive:', KEYS[1] .. ':bell:'
redis.call('del', alive .. ARGV[1], bell .. ARGV[1]) `
	m.take = m.eval(names + `if ` + m.layout.available() + ` then ` + m.layout.put + luaExpire + ` return 1 end
if not redis.call('lpos', line, ARGV[1]) then redis.call('rpush', line, ARGV[1]) end
redis.call('pexpire', line, 3000) redis.call('set', alive .. ARGV[1], 1, 'px', 3000) return 0`)
	m.free = m.eval(names + when(m.layout.mine, `local heir
repeat heir = redis.call('lpop', line) until not heir or redis.call('del', alive .. heir) == 1
if heir then redis.call('set', KEYS[1], heir, 'px', ARGV[2]) bell = bell .. heir `+notify+` else `+luaDelete+` end `))
	m.wait = func(_ context.Context, try attempt) error { return repeat(try, func() error { return nil }) }
}

func blocksInQueue(m *mutex) {
	passesOn(m, `redis.call('rpush', bell, 1) redis.call('pexpire', bell, 3000)`)
	m.take = either(m.take, func(ctx context.Context, token string) (bool, error) {
		err := m.Redis.BLPop(ctx, turnWait, m.Key+":bell:"+token).Err()
		return err == nil, unlessNil(err)
	})
}

func listensInQueue(m *mutex) {
	passesOn(m, `redis.call('publish', bell, 1)`)
	m.take = either(m.take, func(ctx context.Context, token string) (bool, error) {
		sub := m.Redis.Subscribe(ctx, m.Key+":bell:"+token)
		defer func() { _ = sub.Close() }()
		for {
			message, err := receive(ctx, sub, turnWait)
			if _, granted := message.(*redis.Message); granted || message == nil || err != nil {
				return granted, err
			}
		}
	})
}
