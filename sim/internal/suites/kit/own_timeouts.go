package kit

import (
	"fmt"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/sim/simtest"
)

// OwnTimeouts returns locks whose own Redis client resends a command, or gives up, after an unusual time.
// Those with owner-as-token in their names have the defect reused-token.
func OwnTimeouts() map[string]simtest.Strategy {
	all := map[string]simtest.Strategy{}
	for _, c := range []struct {
		timeout, lease time.Duration
		retries        int // -1: none
	}{
		{time.Second, 30 * time.Second, 1}, {30 * time.Second, 15 * time.Minute, 1}, {2 * time.Minute, 30 * time.Second, 1},
		{5 * time.Second, 10 * time.Second, 1}, {10 * time.Second, time.Minute, -1},
	} {
		for token, plant := range map[string]func(*mutex){"new-token": None.plant, "owner-as-token": usesOwnerAsToken} {
			build := func(e simtest.Env) (lock.Locker, error) {
				usual := e.Redis.Options()
				e.Redis = redis.NewClient(&redis.Options{Addr: usual.Addr, Dialer: usual.Dialer, MaxRetries: c.retries, ReadTimeout: c.timeout})
				m := styleNamed("plain").build(e, plant)
				m.release, m.Close = m.free, e.Redis.Close
				return &m.Methods, nil
			}
			all[fmt.Sprintf("own-timeout/%v-%s", c.timeout, token)] = simtest.Strategy{Lease: c.lease, New: build}
		}
	}
	return all
}
