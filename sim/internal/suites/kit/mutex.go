package kit

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/sim/simtest"
)

// step is one exchange with Redis. It reports whether the token owned the key, or got it.
type step func(ctx context.Context, token string) (bool, error)

// mutex is a sound lock made of replaceable parts. A style chooses the parts, and a mistake
// replaces one of them.
type mutex struct {
	simtest.Env
	simtest.Methods
	layout layout
	tick   string // ends the key of a claim that has one for each period

	every      time.Duration // between renewals; 0: the lock never renews
	renewals   int           // the most that succeed in one hold; 0: no cap
	margin     time.Duration // the holder stops this long before the lease ends
	longestNap time.Duration // between a waiter's tries, since an expiring key sends no signal

	newToken                 func() string
	take, extend, free, owns step
	draw                     step // a fencing token, after take
	wait                     func(ctx context.Context, try attempt) error
	listen                   func(context.Context, *redis.PubSub) error // a subscriber's nap
	unsubscribe              func(*redis.PubSub) error
	undo                     func(token string) // after a try whose outcome is unknown
	release                  step               // calls free until Redis answers

	// These compute the start of a lease from the time at which its command was sent.
	grantedAt, renewedAt func(sent time.Time) time.Time
	renewalFailed        func(*hold)

	onRepeat func() // if set, it stands in for each periodic chore of a habit

	hold   *hold // the latest
	depth  int   // entries that are not released yet
	fence  int64
	tokens int
}

// attempt is one try to get the lock.
type attempt func() (won bool, err error)

// retryPause separates the tries of a renewal or a release that failed.
const retryPause = 250 * time.Millisecond

func newMutex(e simtest.Env) *mutex {
	m := &mutex{Env: e, margin: e.Lease / 20, longestNap: 2 * time.Second, renewalFailed: func(*hold) {}, unsubscribe: (*redis.PubSub).Close}
	m.newToken = func() string {
		m.tokens++
		return fmt.Sprintf("%s-%d", m.Owner, m.tokens)
	}
	m.grantedAt = func(sent time.Time) time.Time { return sent }
	m.renewedAt = m.grantedAt
	m.owns = func(ctx context.Context, token string) (bool, error) {
		return m.layout.owns(ctx, m.Redis, m.Key+m.tick, token)
	}
	m.listen = func(ctx context.Context, sub *redis.PubSub) error {
		_, err := receive(ctx, sub, m.around(m.longestNap))
		return err
	}
	m.release = m.insist
	m.undo = func(token string) {
		time.Sleep(10 * time.Millisecond) // the try may still be on its way
		// A partition delivers the try when it heals, which may be several leases later.
		for end := time.Now().Add(2 * time.Minute); time.Now().Before(end); time.Sleep(retryPause) {
			if _, err := m.release(context.Background(), token); err == nil || errors.Is(err, redis.ErrClosed) {
				return
			}
		}
	}
	m.Methods = simtest.Methods{
		Lock: m.lock, Unlock: m.unlock,
		Lost:  func() <-chan struct{} { return m.hold.lease.Done() },
		Held:  func(ctx context.Context) (bool, error) { return m.owns(ctx, m.hold.token) },
		Fence: func() int64 { return m.fence },
	}
	return m
}

func (m *mutex) lock(ctx context.Context) error {
	if m.depth > 0 {
		m.depth++
		return nil
	}
	token := m.newToken()
	return m.wait(ctx, func() (bool, error) {
		for {
			sent := time.Now()
			won, err := m.take(ctx, token)
			if err != nil {
				m.undo(token)
			}
			if err != nil || !won {
				return false, err
			}
			if began := m.grantedAt(sent); m.left(began) > 0 {
				m.enter(token, began)
				return true, nil
			}
			_, _ = m.release(ctx, token) // the grant came too late to be of use
			token = m.newToken()
		}
	})
}

// left is how long the holder may still rely on a lease.
func (m *mutex) left(began time.Time) time.Duration {
	return time.Until(began.Add(m.Lease - m.margin))
}

func (m *mutex) enter(token string, began time.Time) {
	h := &hold{token: token}
	h.lease, h.lose = context.WithCancel(context.Background())
	h.ctx, h.stop = context.WithCancel(h.lease)
	h.guard = time.AfterFunc(m.left(began), h.lose)
	m.hold, m.depth = h, 1
	if m.every > 0 {
		go m.renew(m.hold, began)
	}
}

// renew extends the lease until the hold ends.
func (m *mutex) renew(h *hold, began time.Time) {
	for next, renewed := began.Add(m.every), 0; sleep(h.ctx, time.Until(next)) == nil; {
		if m.renewals > 0 && renewed == m.renewals {
			h.lose()
			return
		}
		sent := time.Now()
		kept, err := m.extend(h.ctx, h.token)
		switch {
		case h.ctx.Err() != nil:
			return
		case err != nil:
			m.renewalFailed(h)
			next = time.Now().Add(retryPause)
		case kept:
			h.guard.Reset(m.left(m.renewedAt(sent)))
			next, renewed = sent.Add(m.every), renewed+1
		default:
			h.lose()
		}
	}
}

func (m *mutex) unlock(ctx context.Context) error {
	if m.depth--; m.depth > 0 {
		return nil
	}
	m.hold.end()
	if owned, err := m.release(ctx, m.hold.token); owned || err != nil {
		return err
	}
	return lock.ErrNotHeld
}

// insist tries to free the key until Redis answers or the key must have expired.
func (m *mutex) insist(ctx context.Context, token string) (bool, error) {
	for end := time.Now().Add(m.Lease); ; time.Sleep(retryPause) {
		was, err := m.free(context.WithoutCancel(ctx), token)
		if err == nil || errors.Is(err, redis.ErrClosed) || time.Now().After(end) {
			return was, err
		}
	}
}

// hold lasts from a grant to its release or loss.
type hold struct {
	token string
	ctx   context.Context // of the renewals
	stop  context.CancelFunc
	lease context.Context // ends with a loss
	lose  context.CancelFunc
	guard *time.Timer // calls lose when the lease may be over
}

// end stops the renewals and the guard, and tells the holder nothing.
func (h *hold) end() {
	h.stop()
	h.guard.Stop()
}

func sleep(ctx context.Context, d time.Duration) error {
	select {
	case <-time.After(d):
	case <-ctx.Done():
	}
	return ctx.Err()
}
