package walk

import (
	"flag"
	"testing"
	"time"

	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/sim/simtest"
)

// The first step fails.
func TestLock(t *testing.T) {
	skipUnlessWalking(t)
	simtest.Test(t, service(func(e simtest.Env) (lock.Locker, error) {
		l := &Lock{Redis: e.Redis, Key: e.Key, Lease: e.Lease}
		return &simtest.Methods{Do: l.Do}, nil
	}))
}

// The second step passes.
func TestTokenLock(t *testing.T) {
	skipUnlessWalking(t)
	simtest.Test(t, service(newTokenLock))
}

// Without thresholds, these scenarios are cheap enough for every run of simrun's own tests.
func TestRelease(t *testing.T) {
	s := service(newTokenLock)
	s.Thresholds = simtest.Thresholds{}
	simtest.Test(t, s, "expiry", "cancelled-release", "failed-work")
}

func TestFixed(t *testing.T) {
	s := service(func(e simtest.Env) (lock.Locker, error) {
		l := &Fixed{Redis: e.Redis, Key: e.Key, Lease: e.Lease}
		return &simtest.Methods{TryLock: simtest.Try(l.TryLock), Unlock: l.Unlock}, nil
	})
	s.Accept, s.Thresholds = nil, simtest.Thresholds{}
	simtest.Test(t, s, "expiry", "refused-release")
}

// service returns a strategy with the numbers of the tutorial's service.
func service(newLock func(simtest.Env) (lock.Locker, error)) simtest.Strategy {
	thresholds := simtest.Thresholds{Pause: 5 * time.Second, Outage: 5 * time.Second, Wait: 90 * time.Second}
	return simtest.Strategy{Lease: 30 * time.Second, MaxWork: 2 * time.Second, Thresholds: thresholds, Accept: []string{"minor"}, New: newLock}
}

func newTokenLock(e simtest.Env) (lock.Locker, error) {
	l := &TokenLock{Redis: e.Redis, Key: e.Key, Lease: e.Lease}
	return &simtest.Methods{Do: l.Do}, nil
}

var walk = flag.Bool("walk", false, "run the steps of docs/red-to-green.md, the first of which fails on purpose")

func skipUnlessWalking(t *testing.T) {
	t.Helper()
	if !*walk {
		t.Skip("a step of docs/red-to-green.md: add -walk")
	}
}
