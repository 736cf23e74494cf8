package simtest_test

import (
	"context"
	"fmt"
	"time"

	"github.com/lockchaos/simrun/sim/simtest"
)

// These locks must show the events that a built-in scenario requires, so that they get a verdict.
func init() {
	for _, lease := range []time.Duration{6 * time.Second, 10 * time.Second} {
		for _, timeout := range []time.Duration{2 * time.Second, 3 * time.Second, 3900 * time.Millisecond} {
			shapes[fmt.Sprintf("own-timeout-%v-lease-%v", timeout, lease)] = shape{
				build: fixed(lease, waitsFor(timeout)), scenarios: "failed-acquire", passes: true, part: true, never: "not apply",
			}
		}
	}
	shapes["leader-with-few-grants"] = shape{
		strategy: simtest.Strategy{Claim: true, Accept: []string{"minor"}}, build: fixed(30*time.Second, extendsOnEachTick),
		scenarios: "late-grant", passes: true, part: true, never: "not apply",
	}
}

// waitsFor returns a lock that takes no timeout from its caller.
func waitsFor(timeout time.Duration) func(*plain) *simtest.Methods {
	return func(p *plain) *simtest.Methods {
		return &simtest.Methods{Unlock: p.unlock, Lock: func(context.Context) error {
			ctx, cancel := context.WithTimeout(context.Background(), timeout)
			defer cancel()
			return p.lock(ctx)
		}}
	}
}

// extendsOnEachTick needs only one grant for all of a client's sections.
func extendsOnEachTick(p *plain) *simtest.Methods {
	const tick = `redis.call('SET', KEYS[1], ARGV[1], 'NX', 'PX', ARGV[2])
		return redis.call('GET', KEYS[1]) == ARGV[1] and redis.call('PEXPIRE', KEYS[1], ARGV[2]) or 0`
	return &simtest.Methods{TryLock: simtest.Try(func(ctx context.Context) (bool, error) {
		return p.Redis.Eval(ctx, tick, []string{p.Key}, p.Owner, p.Lease.Milliseconds()).Bool()
	})}
}
