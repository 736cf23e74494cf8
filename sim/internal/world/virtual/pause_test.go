package virtual_test

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/sim/internal/strategy"
	"github.com/lockchaos/simrun/sim/internal/world/bubble"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
	"github.com/lockchaos/simrun/sim/internal/world/virtual"
)

// What remains of a paused client: a timer of its own fires while it stands, and what the timer's
// function begins then counts from that moment. A command that it sends waits for the wake-up,
// and is then answered, as in reality, where the timer would fire at the wake-up. Only a
// client of Redis that heeds contexts gives it up, if its context was to last for less time.
func TestWhatRunsInAPausedClient(t *testing.T) {
	for heeds, want := range map[string]error{"disabled": nil, "enabled": context.DeadlineExceeded} {
		s := scenario(t, quiet+"client: {context-timeout: "+heeds+"}\nfaults: [pause: {for: 20s, on: entered}]\n")
		var began, ended time.Duration // since the entry
		var err error
		st := strategy.Strategy{Name: "own", New: func(e strategy.Env) (lock.Locker, error) {
			p := &polling{e: e}
			return acquirer(func(ctx context.Context) (lock.Lease, error) {
				l, failed := p.Acquire(ctx)
				if entry := time.Now(); failed == nil && began == 0 {
					began = 1
					time.AfterFunc(5*time.Second, func() {
						began = time.Since(entry)
						ctx, cancel := context.WithTimeout(context.Background(), time.Second)
						defer cancel()
						err = e.Redis.PExpire(ctx, e.Key, e.Lease).Err()
						ended = time.Since(entry)
					})
				}
				return l, failed
			}), nil
		}}
		virtual.Run(bubble.In(t), engine.Job{Scenario: s, Strategy: st, Seed: 1})
		if began != 5*time.Second || ended < 20*time.Second || !errors.Is(err, want) {
			t.Errorf("contexts %s: a command begun after %v, over after %v, %v; want 5s, 20s and %v", heeds, began, ended, err, want)
		}
	}
}
