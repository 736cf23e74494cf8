package virtual_test

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/sim/internal/strategy"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
)

func TestConnectingTakesOneRoundTrip(t *testing.T) {
	s := scenario(t, "name: x\nsummary: y\nclients: 1\nsections: 1\nwork: 1s\nnetwork: 100ms")
	s.File = "x.yaml" // no probe, which would make the lock again
	var took []time.Duration
	unforgiven(t, s, 1, func(e strategy.Env) lock.Locker {
		for _, timeout := range []time.Duration{time.Second, 150 * time.Millisecond} {
			ctx, cancel := context.WithTimeout(context.Background(), timeout)
			began := time.Now()
			if conn, err := e.Redis.Options().Dialer(ctx, "", ""); err == nil {
				_ = conn.Close()
			}
			cancel()
			took = append(took, time.Since(began).Round(time.Millisecond))
		}
		return &polling{e: e}
	})
	if len(took) != 2 || took[0] != 200*time.Millisecond || took[1] != 150*time.Millisecond {
		t.Errorf("dials took %v, want a round trip of 200ms, then the deadline of 150ms", took)
	}
}

// A deadline closes the connection of a try, so the undo needs a new one. Its handshake
// gives the command time to arrive first.
func TestAnUndoDoesNotOvertakeItsCommand(t *testing.T) {
	const tries = 400 // with free connections, about one undo in 70 would be first
	s := scenario(t, "name: x\nsummary: y\nclients: 1\nsections: 1\nwork: 1s\nnetwork: 200us..2ms\nclient: {context-timeout: enabled}")
	s.File = "x.yaml" // no probe, which would make the lock again
	undone := 0
	unforgiven(t, s, 1, func(e strategy.Env) lock.Locker {
		e.Redis.Ping(context.Background())
		for i := range tries {
			ctx, cancel := context.WithTimeout(context.Background(), time.Microsecond)
			e.Redis.SAdd(ctx, "tries", i)
			cancel()
			undone += int(e.Redis.SRem(context.Background(), "tries", i).Val())
		}
		return &polling{e: e}
	})
	if undone != tries {
		t.Errorf("%d of %d commands were undone", undone, tries)
	}
}

func TestATryOfThreeCommandsHoldsInCancelledAcquire(t *testing.T) {
	threeTrips := func(e strategy.Env) lock.Locker {
		return &polling{e: e, try: func(ctx context.Context, token string) (bool, error) {
			if err := errors.Join(e.Redis.Time(ctx).Err(), e.Redis.Exists(ctx, e.Key).Err()); err != nil {
				return false, err
			}
			return takeNX(ctx, e.Redis, e, token)
		}}
	}
	job := engine.Job{Scenario: builtin(t, "cancelled-acquire"), Strategy: ownStrategy(threeTrips)}
	job.Traits = traitsOf(t, job.Strategy)
	for _, seed := range testneeds.Seeds(3, 30) {
		job.Seed = seed + 1
		if found := unforgivenIn(t, job); len(found) > 0 {
			t.Errorf("seed %d: %v", seed+1, found)
		}
	}
}
