package virtual

import (
	"context"
	"io"
	"sync/atomic"
	"testing"
	"time"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/sim/internal/strategy"
	"github.com/lockchaos/simrun/sim/internal/world/bubble"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
)

// listening is a sound lock with a subscription that only its own Close ends.
type listening struct {
	lock.Locker
	io.Closer
	closed *atomic.Bool
}

func (l listening) Close() error {
	l.closed.Store(true)
	return l.Closer.Close()
}

func runWithCrash(t *testing.T, when string, wrap func(strategy.Env, lock.Locker) lock.Locker) (crashes int) {
	t.Helper()
	token, _ := strategy.Lookup("token")
	st := strategy.Strategy{Name: "wrapped", New: func(e strategy.Env) (lock.Locker, error) {
		l, err := strategy.ConstructorOf(token)(e)
		return wrap(e, l), err
	}}
	s := parsed(t, "name: x\nsummary: A dies.\nclients: 2\nsections: 2\nwork: 1s\nfaults:\n  - crash: {client: A, "+when+"}\n")
	out := Run(bubble.In(t), engine.Job{Scenario: s, Strategy: st, Seed: 1, Record: true})
	if r := out.Report; len(r.Findings)+len(r.Violations) > 0 {
		t.Errorf("the lock is blamed: %+v", r)
	}
	for _, e := range out.Events {
		if e.Kind == history.Crashed {
			crashes++
		}
	}
	return crashes
}

// A real process never sees its channel closed by its own death. A loop that does would spin.
func TestCrashLeavesASubscriptionsChannelOpen(t *testing.T) {
	for _, when := range []string{"on: waiting", "on: entered, after: 500ms"} {
		crashes := runWithCrash(t, when, func(e strategy.Env, l lock.Locker) lock.Locker {
			sub, closed := e.Redis.Subscribe(context.Background(), "released"), new(atomic.Bool)
			go func() {
				if <-sub.Channel(); !closed.Load() {
					t.Errorf("%s: the channel of %s was closed behind the lock's back", when, e.Owner)
				}
			}()
			return listening{l, sub, closed}
		})
		if crashes != 1 {
			t.Errorf("%s: %d crashes", when, crashes)
		}
	}
}

func TestTimePassesWhileADeadClientRetries(t *testing.T) {
	crashes := runWithCrash(t, "on: waiting", func(e strategy.Env, l lock.Locker) lock.Locker {
		return lockFunc(func() (lock.Lease, error) {
			ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
			defer cancel()
			for tries := 0; e.Redis.Ping(ctx).Err() != nil && ctx.Err() == nil; tries++ {
				if tries > 100_000 {
					t.Error("the dead client spins")
					break
				}
			}
			return l.Acquire(ctx)
		})
	})
	if crashes != 1 {
		t.Errorf("%d crashes", crashes)
	}
}

// A health check that waited for the end of the pause would hold the subscription's mutex, which the
// reader of the next message needs. This test would then hang.
func TestTimePassesWhileASubscriberIsPaused(t *testing.T) {
	token, _ := strategy.Lookup("token")
	st := strategy.Strategy{Name: "subscribes", New: func(e strategy.Env) (lock.Locker, error) {
		sub := e.Redis.Subscribe(context.Background(), "news")
		sub.Channel()
		time.AfterFunc(2*time.Second, func() { e.Redis.Publish(context.Background(), "news", "") })
		l, err := strategy.ConstructorOf(token)(e)
		return listening{l, sub, new(atomic.Bool)}, err
	}}
	s := parsed(t, "name: x\nsummary: A stops.\nclients: 2\nsections: 1\nthink: 0s\nwork: 5s\nfaults:\n  - pause: {client: A, on: waiting, after: 1s, for: 10s}\n")
	if r := Run(bubble.In(t), engine.Job{Scenario: s, Strategy: st, Seed: 1}).Report; len(r.Findings) > 0 {
		t.Errorf("the lock is blamed: %+v", r.Findings)
	}
}
