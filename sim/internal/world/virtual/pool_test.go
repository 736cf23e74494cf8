package virtual_test

import (
	"context"
	"sync"
	"testing"

	"github.com/redis/go-redis/v9"

	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/sim/internal/strategy"
	"github.com/lockchaos/simrun/sim/internal/world/bubble"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
	"github.com/lockchaos/simrun/sim/internal/world/virtual"
)

// A client with more commands at once than connections waits for one of them, in each run of the
// process alike. go-redis keeps the timers for that, and those of another run cannot be used.
func TestAClientWaitsForAConnection(t *testing.T) {
	for _, test := range []struct {
		name string
		rdb  func(*redis.Client) *redis.Client
	}{
		{"of those it is given", func(rdb *redis.Client) *redis.Client { return rdb }},
		{"of its own", func(rdb *redis.Client) *redis.Client {
			o := *rdb.Options()
			o.PoolSize = 2
			return redis.NewClient(&o)
		}},
	} {
		t.Run(test.name, func(t *testing.T) {
			busy := strategy.Strategy{Name: "busy", New: func(e strategy.Env) (lock.Locker, error) {
				rdb := test.rdb(e.Redis)
				var pings sync.WaitGroup
				for range 200 {
					pings.Go(func() { _ = rdb.Ping(context.Background()).Err() })
				}
				pings.Wait()
				return lock.NewToken(rdb, e.Key)
			}}
			for range 3 {
				r := virtual.Run(bubble.In(t), engine.Job{Scenario: builtin(t, "expiry"), Strategy: busy, Seed: 1}).Report
				if r.Sections == 0 || len(r.Findings) > 0 {
					t.Errorf("%d sections, findings: %+v", r.Sections, r.Findings)
				}
			}
		})
	}
}
