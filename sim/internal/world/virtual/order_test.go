package virtual_test

import (
	"bytes"
	"context"
	"math/rand/v2"
	"sync"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/sim/internal/strategy"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
)

// together runs the functions side by side. It starts them in a random order, as a busy scheduler may.
func together(fs ...func()) {
	var all sync.WaitGroup
	for _, i := range rand.Perm(len(fs)) {
		all.Go(fs[i])
	}
	all.Wait()
}

// every calls f at each of three ticks.
func every(period time.Duration, f func()) func() {
	return func() {
		ticker := time.NewTicker(period)
		defer ticker.Stop()
		for range 3 {
			<-ticker.C
			f()
		}
	}
}

func untilFullSecond() time.Duration {
	return time.Until(time.Now().Truncate(time.Second).Add(time.Second))
}

const outage = `
client: {threads: 4, pool: 1}
faults:
  - redis-restart: {data: kept, for: 3s, at: 1ms}
`

// ties are things that locks do in one instant.
var ties = []struct {
	name, scenario string
	acquire        func(context.Context, strategy.Env)
}{
	{"two goroutines dial", "", func(ctx context.Context, e strategy.Env) {
		together(func() { e.Redis.Get(ctx, e.Key) }, func() { e.Redis.PTTL(ctx, e.Key) })
	}},
	{"a subscription dials beside a try", "", func(ctx context.Context, e strategy.Env) {
		together(func() { _ = e.Redis.Subscribe(ctx, "free").Close() }, func() { e.Redis.Get(ctx, e.Key) })
	}},
	{"two subscriptions dial", "", func(ctx context.Context, e strategy.Env) {
		together(
			func() { _ = e.Redis.Subscribe(ctx, "free").Close() },
			func() { _ = e.Redis.PSubscribe(ctx, "free*").Close() },
		)
	}},
	{"two tickers have one period", "", func(ctx context.Context, e strategy.Env) {
		together(
			every(time.Second, func() { e.Redis.PExpire(ctx, e.Key, e.Lease) }),
			every(time.Second, func() { e.Redis.Get(ctx, e.Key) }),
		)
	}},
	{"a pipeline cleans up beside the next try", "", func(ctx context.Context, e strategy.Env) {
		cleanUp := func(p redis.Pipeliner) error { return p.Del(ctx, "ticket").Err() }
		e.Redis.Get(ctx, e.Key)
		together(func() { _, _ = e.Redis.Pipelined(ctx, cleanUp) }, func() { e.Redis.Get(ctx, e.Key) })
	}},
	{"one line of code renews several keys", "", func(ctx context.Context, e strategy.Env) {
		var renewals []func()
		for _, key := range []string{"a", "b", "c"} {
			renewals = append(renewals, func() {
				e.Redis.Eval(ctx, "return redis.call('pexpire', KEYS[1], 1000)", []string{key})
				if key == "a" {
					e.Redis.Get(ctx, key)
				}
			})
		}
		together(renewals...)
	}},
	{"a tick falls on the deadline of a context", "", func(ctx context.Context, e strategy.Env) {
		short, cancel := context.WithTimeout(ctx, 3*time.Second)
		defer cancel()
		together(every(time.Second, func() { e.Redis.Get(short, e.Key) }))
	}},
	{"a quorum is asked beside its clean-up", "servers: 3", func(ctx context.Context, e strategy.Env) {
		var requests []func()
		for _, server := range e.Servers {
			requests = append(requests, func() { server.Del(ctx, "ticket") }, func() { server.Get(ctx, e.Key) })
		}
		together(requests...)
	}},
	{"a quorum times out, and draws its pauses", "servers: 3\nclient: {context-timeout: enabled}", func(ctx context.Context, e strategy.Env) {
		short, cancel := context.WithTimeout(ctx, time.Second)
		defer cancel()
		var requests []func()
		for _, server := range e.Servers {
			requests = append(requests, func() {
				server.BLPop(short, 2*time.Second, "free")
				time.Sleep(time.Duration(e.Jitter() * float64(time.Second)))
				server.Get(ctx, e.Key)
			})
		}
		together(requests...)
	}},
	{"threads wait for a connection that is refused", outage, func(ctx context.Context, e strategy.Env) {
		for e.Redis.Exists(ctx, e.Key).Err() != nil {
			time.Sleep(time.Duration(e.Jitter() * float64(100*time.Millisecond)))
		}
	}},
	{"threads try at each full second", "client: {threads: 3}", func(ctx context.Context, e strategy.Env) {
		time.Sleep(untilFullSecond())
		e.Redis.Get(ctx, e.Key)
	}},
	{"threads return at a full second", "client: {threads: 3}", func(ctx context.Context, e strategy.Env) {
		e.Redis.Get(ctx, e.Key)
		time.Sleep(untilFullSecond())
	}},
	// If these commands waited for their order, virtual time would stop.
	{"commands fail at once under a mutex", "", func(ctx context.Context, e strategy.Env) {
		e.Redis.Get(ctx, e.Key)
		ended, cancel := context.WithCancel(ctx)
		cancel()
		var mu sync.Mutex
		get := func() {
			mu.Lock()
			defer mu.Unlock()
			e.Redis.Get(ended, e.Key)
		}
		together(get, get)
	}},
}

func TestGoroutinesOfOneInstantRepeat(t *testing.T) {
	for _, tie := range ties {
		t.Run(tie.name, func(t *testing.T) {
			j := engine.Job{Scenario: scenario(t, quiet+tie.scenario), Seed: 1, Record: true}
			j.Strategy = strategy.Strategy{Name: "tied", Quorum: true, New: func(e strategy.Env) (lock.Locker, error) {
				return fake{env: e, acquire: func(ctx context.Context, e strategy.Env) error {
					tie.acquire(ctx, e)
					return nil
				}}, nil
			}}
			first, findings := recorded(t, j)
			if findings > 0 || !bytes.Contains(first, []byte(`"released"`)) {
				t.Fatalf("the run has findings, or no section:\n%s", first)
			}
			for range testneeds.Size(10, 200) {
				if again, _ := recorded(t, j); !bytes.Equal(first, again) {
					a, b := firstDifference(first, again)
					t.Fatalf("a replay differs:\n%s\n%s", a, b)
				}
			}
		})
	}
}
