package kit

import (
	"context"
	"errors"
	"os"
	"time"

	"github.com/redis/go-redis/v9"
)

// The sound ways to wait for the lock.

// repeat tries until it wins or fails, and naps between the tries.
func repeat(try attempt, nap func() error) error {
	for {
		if won, err := try(); won || err != nil {
			return err
		}
		if err := nap(); err != nil {
			return err
		}
	}
}

// around spreads a pause, so that waiters do not move in step.
func (m *mutex) around(d time.Duration) time.Duration {
	return time.Duration(float64(d) * (0.75 + m.Jitter()/2))
}

func (m *mutex) poll(ctx context.Context, try attempt) error {
	return repeat(try, func() error { return sleep(ctx, m.around(600*time.Millisecond)) })
}

func (m *mutex) backOff(ctx context.Context, try attempt) error {
	pause := 25 * time.Millisecond
	return repeat(try, func() error {
		pause = min(2*pause, m.longestNap)
		return sleep(ctx, m.around(pause))
	})
}

// bell names the channel or the list on which a release is signalled.
func (m *mutex) bell() string { return "{" + m.Key + "}:bell" }

// subscribe waits for releases on a channel. The first message confirms the subscription, so the
// try after it covers a release that came too early to be heard.
func (m *mutex) subscribe(ctx context.Context, try attempt) error {
	if won, err := try(); won || err != nil {
		return err
	}
	sub := m.Redis.Subscribe(ctx, m.bell())
	defer func() { _ = m.unsubscribe(sub) }()
	if err := m.listen(ctx, sub); err != nil {
		return err
	}
	return repeat(try, func() error { return m.listen(ctx, sub) })
}

// receive returns the next message, or nil after d.
func receive(ctx context.Context, sub *redis.PubSub, d time.Duration) (any, error) {
	message, err := sub.ReceiveTimeout(ctx, d)
	if errors.Is(err, os.ErrDeadlineExceeded) {
		return nil, ctx.Err()
	}
	return message, err
}

func (m *mutex) block(ctx context.Context, try attempt) error {
	return repeat(try, func() error { return unlessNil(m.Redis.BLPop(ctx, m.longestNap, m.bell()).Err()) })
}

// publish and push signal a release. They may fail, since waiters also try by themselves.
func (m *mutex) publish(ctx context.Context, _ string) (bool, error) {
	m.Redis.Publish(ctx, m.bell(), "free")
	return true, nil
}

var ring = redis.NewScript(luaDelete + `redis.call('lpush', KEYS[1], 1) return redis.call('pexpire', KEYS[1], 1000)`)

func (m *mutex) push(ctx context.Context, _ string) (bool, error) {
	ring.Run(ctx, m.Redis, []string{m.bell()})
	return true, nil
}
