package live

import (
	"testing"
	"time"

	"example.com/shop/internal/locker"

	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/sim/livetest"
	"github.com/lockchaos/simrun/sim/simtest"
)

func TestLock(t *testing.T) {
	livetest.Test(t, simtest.Strategy{Lease: time.Second, New: func(e simtest.Env) (lock.Locker, error) {
		l := &locker.Lock{Redis: e.Redis, Key: e.Key, Lease: e.Lease}
		return &simtest.Methods{TryLock: simtest.Try(l.TryLock), Unlock: l.Unlock}, nil
	}}, "expiry")
}
