package virtual_test

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/sim/internal/strategy"
	"github.com/lockchaos/simrun/sim/internal/world/bubble"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
	"github.com/lockchaos/simrun/sim/internal/world/virtual"
)

const twoKeys = `
name: two-keys
summary: Two clients need two locks each, in another order.
clients: 2
sections: 10
work: 500ms..1s
think: 0s..100ms
wait: 30s
require: {sections: 1}
`

// Two keys in opposite order: the one that has the key and waits is told, and who
// waits for it. In one order, nobody is stuck.
func TestACircleOfTwoKeysIsStuck(t *testing.T) {
	cross := scenario(t, twoKeys)
	deadlocked := 0
	for seed := uint64(1); seed <= 20; seed++ {
		longest := time.Duration(0)
		inOrder := func(other string) func(e strategy.Env) lock.Locker {
			return func(e strategy.Env) lock.Locker {
				keys := []string{e.Key, e.Key + ":2"}
				if e.Owner == other {
					keys[0], keys[1] = keys[1], keys[0]
				}
				return crossing{e, keys, 200 * time.Millisecond, &longest}
			}
		}
		if found := breachesOf(t, cross, seed, inOrder("nobody")); len(found) > 0 {
			t.Errorf("seed %d, in one order: %v", seed, found)
		}
		found := breachesOf(t, cross, seed, inOrder("B"))
		if longest < 6*time.Second { // nobody waited for long
			continue
		}
		deadlocked++
		if want := ": A had its key and went on waiting, while B waited for that key"; !strings.HasSuffix(found["stuck"], want) {
			t.Errorf("seed %d: %v", seed, found)
		}
	}
	if deadlocked == 0 {
		t.Error("no seed deadlocks")
	}
}

// If a handler does something slow after each grant, both clients have their first key before either asks for its second.
// If they also poll slowly, neither sees the key that the other frees at its timeout.
func TestClientsThatDeadlockAgainAndAgainGetTheirTurn(t *testing.T) {
	for _, step := range []time.Duration{150 * time.Millisecond, time.Second, 4 * time.Second} {
		st := strategy.Strategy{Name: "own", New: func(e strategy.Env) (lock.Locker, error) {
			return slowAfterGrant{crossing{e: e, keys: []string{e.Key}, poll: 3 * time.Second}, step}, nil
		}}
		for _, seed := range testneeds.Seeds(2, 70) {
			r := virtual.Run(bubble.In(t), engine.Job{Scenario: builtin(t, "two-keys"), Strategy: st, Seed: seed}).Report
			if r.Unknown != "" {
				t.Errorf("a step of %v, seed %d: %s", step, seed, r.Unknown)
			}
		}
	}
}

type slowAfterGrant struct {
	lock.Locker
	step time.Duration
}

func (s slowAfterGrant) Acquire(ctx context.Context) (lock.Lease, error) {
	lease, err := s.Locker.Acquire(ctx)
	if err == nil {
		time.Sleep(s.step)
	}
	return lease, err
}

// crossing is a lock of several keys, taken in their order.
type crossing struct {
	e       strategy.Env
	keys    []string
	poll    time.Duration
	longest *time.Duration // that a client waited for a key while it had another
}

func (c crossing) Acquire(ctx context.Context) (lock.Lease, error) {
	drop := func(keys []string) {
		for _, k := range keys {
			_ = compareAndDelete.Run(context.WithoutCancel(ctx), c.e.Redis, []string{k}, c.e.Owner).Err()
		}
	}
	for i, k := range c.keys {
		for begun := time.Now(); ; {
			won, err := c.e.Redis.SetNX(ctx, k, c.e.Owner, 20*c.e.Lease).Result()
			if won {
				break
			}
			select {
			case <-time.After(c.poll):
				continue
			case <-ctx.Done():
			}
			if i > 0 {
				*c.longest = max(*c.longest, time.Since(begun))
			}
			drop(c.keys[:i])
			return nil, errors.Join(lock.ErrNotAcquired, err)
		}
	}
	return pollingLease{release: func(context.Context) error { drop(c.keys); return nil }}, nil
}
