package jobs

import (
	"testing"

	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/sim/simtest"
)

func TestLock(t *testing.T) {
	simtest.Test(t, simtest.Strategy{New: func(e simtest.Env) (lock.Locker, error) {
		return lock.NewNaive(e.Redis, e.Key, lock.WithLease(e.Lease))
	}}, "expiry")
}
