package walk

import (
	"flag"
	"testing"

	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/sim/simtest"
)

// The first step fails.
func TestLock(t *testing.T) {
	skipUnlessWalking(t)
	simtest.Test(t, simtest.Strategy{New: func(e simtest.Env) (lock.Locker, error) {
		l := &Lock{Redis: e.Redis, Key: e.Key, Lease: e.Lease}
		return &simtest.Methods{TryLock: simtest.Try(l.TryLock), Unlock: l.Unlock}, nil
	}})
}

// The second step fails only for the defects that the third accepts.
func TestTokenLock(t *testing.T) {
	skipUnlessWalking(t)
	simtest.Test(t, simtest.Strategy{New: newTokenLock})
}

// The third step passes.
func TestAccepted(t *testing.T) {
	skipUnlessWalking(t)
	simtest.Test(t, accepted)
}

// Two scenarios that Lock fails are cheap enough for every run of simrun's own tests.
func TestRelease(t *testing.T) { simtest.Test(t, accepted, "expiry", "cancelled-release") }

func TestFixed(t *testing.T) {
	simtest.Test(t, simtest.Strategy{
		New: func(e simtest.Env) (lock.Locker, error) {
			l := &Fixed{Redis: e.Redis, Key: e.Key, Lease: e.Lease}
			return &simtest.Methods{TryLock: simtest.Try(l.TryLock), Unlock: l.Unlock}, nil
		},
		Accept: []string{"no-renewal", "loss-not-reported"},
	}, "expiry", "refused-release")
}

var accepted = simtest.Strategy{
	New: newTokenLock,
	Accept: []string{
		"no-renewal", "loss-not-reported", // our work takes 1 s, and the lease is 30 s
		"minor",
	},
}

func newTokenLock(e simtest.Env) (lock.Locker, error) {
	l := &TokenLock{Redis: e.Redis, Key: e.Key, Lease: e.Lease}
	return &simtest.Methods{TryLock: simtest.Try(l.TryLock), Unlock: l.Unlock}, nil
}

var walk = flag.Bool("walk", false, "run the steps of docs/red-to-green.md, two of which fail on purpose")

func skipUnlessWalking(t *testing.T) {
	t.Helper()
	if !*walk {
		t.Skip("a step of docs/red-to-green.md: add -walk")
	}
}
