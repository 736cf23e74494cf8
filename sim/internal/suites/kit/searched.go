package kit

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/redis/go-redis/v9"
)

// Mistakes that the tests of explore and of the sweep must find.

// countsEachTake counts a hold twice if its acquire is sent twice.
func countsEachTake(m *mutex) {
	byHash(m)
	m.draw = m.drawFence()
	m.take = m.script(when(inHash.available(), `redis.call('hincrby', KEYS[1], ARGV[1], 1) `+luaExpire))
	m.free = m.script(when(inHash.mine, `if redis.call('hincrby', KEYS[1], ARGV[1], -1) == 0 then `+luaDelete+`end `))
}

// readsFenceLater reads its fencing token in a second command.
func readsFenceLater(m *mutex) {
	m.draw = both(m.draw, func(ctx context.Context, _ string) (_ bool, err error) {
		m.fence, err = m.Redis.Get(ctx, fenceKey(m.Key)).Int64()
		return err == nil, err
	})
}

// entersOnRefusal treats an error reply as a grant, but not a broken connection.
func entersOnRefusal(m *mutex) {
	trusting := func(s step) step {
		return func(ctx context.Context, token string) (bool, error) {
			ok, err := s(ctx, token)
			if _, refused := errors.AsType[redis.Error](err); refused {
				return true, nil
			}
			return ok, err
		}
	}
	m.take, m.draw = trusting(m.take), trusting(m.draw)
}

// releasesAgainLater reports a failed release as done, and sends it once more in the background.
func releasesAgainLater(m *mutex) {
	m.release = func(ctx context.Context, token string) (bool, error) {
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), m.Lease/4)
		defer cancel()
		removed, err := m.free(ctx, token)
		if err != nil {
			time.AfterFunc(m.Lease/4, func() { _, _ = m.free(context.Background(), token) })
		}
		return removed || err != nil, nil
	}
}

// entersAfterFiveTries falls out of its loop. It does discard a grant that comes too late.
func entersAfterFiveTries(m *mutex) {
	m.wait = func(ctx context.Context, try attempt) error {
		for tries := 1; ; tries++ {
			if won, err := try(); won || err != nil {
				return err
			}
			if tries == 5 {
				m.enter(m.newToken(), time.Now())
				return nil
			}
			if err := sleep(ctx, retryPause); err != nil {
				return err
			}
		}
	}
}

// entersOnSignal treats the message of a release as a grant. It needs a style that subscribes.
func entersOnSignal(m *mutex) {
	signalled := false
	m.listen = func(ctx context.Context, sub *redis.PubSub) error {
		message, err := receive(ctx, sub, m.Lease)
		_, signalled = message.(*redis.Message)
		return err
	}
	take, overwrite := m.take, m.overwrite()
	m.take = func(ctx context.Context, token string) (bool, error) {
		if signalled {
			signalled = false
			return overwrite(ctx, token)
		}
		return take(ctx, token)
	}
}

// waiterStopsTimer has one timer for a process, and stops it when any thread gives up waiting.
func waiterStopsTimer(m *mutex) {
	turn := make(chan struct{}, 1)
	m.Shared = true
	m.Lock = func(ctx context.Context) error {
		if ctx.Err() == nil {
			select {
			case turn <- struct{}{}:
				err := m.lock(ctx)
				if err != nil {
					<-turn
				}
				return err
			case <-ctx.Done():
			}
		}
		if m.hold != nil {
			m.hold.end()
		}
		return ctx.Err()
	}
	m.Unlock = func(ctx context.Context) error {
		defer func() { <-turn }()
		return m.unlock(ctx)
	}
}

// deletesExpiredKey keeps the deadline in the key. A waiter that finds it over deletes the key,
// although another waiter may have replaced it.
func deletesExpiredKey(m *mutex) {
	byHash(m)
	m.draw = m.drawFence()
	const stamp = `redis.call('hset', KEYS[1], ARGV[1], now + ARGV[2]) `
	take := m.script(luaNow + when(inHash.available(), stamp))
	expired := m.script(luaNow + when(`tonumber(redis.call('hvals', KEYS[1])[1] or now) < now`, ""))
	m.take = either(take, both(expired, both(regardless(m.del), take)))
	m.extend = m.script(luaNow + when(inHash.mine, stamp))
}

// renewsByOwnClock has Redis expire the key at a time of the client's clock.
func renewsByOwnClock(m *mutex) {
	m.extend = both(m.extend, func(ctx context.Context, _ string) (bool, error) {
		return m.Redis.PExpireAt(ctx, m.Key, time.Now().Add(m.Lease)).Result()
	})
}

func usesSecondAsToken(m *mutex) {
	m.newToken = func() string { return fmt.Sprint(time.Now().Unix()) }
}

// floodsAfterError sends commands without end once a try has failed.
func floodsAfterError(m *mutex) {
	m.undo = func(string) {
		for m.Redis.Ping(context.Background()).Err() == nil {
		}
	}
}

// returnsEachGrant finds each grant too late to be of use.
func returnsEachGrant(m *mutex) {
	m.grantedAt = func(sent time.Time) time.Time {
		time.Sleep(100 * time.Millisecond)
		return sent.Add(-m.Lease)
	}
}

// listensWithoutSecondTry subscribes after a failed try, and sleeps until a message comes.
func listensWithoutSecondTry(m *mutex) {
	m.napsBy(func(ctx context.Context) error {
		sub := m.Redis.Subscribe(ctx, m.bell())
		defer func() { _ = sub.Close() }()
		_, err := sub.ReceiveMessage(ctx)
		return err
	})
}
