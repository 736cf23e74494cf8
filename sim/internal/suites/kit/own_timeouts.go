package kit

import (
	"fmt"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/sim/simtest"
)

// OwnTimeouts returns locks whose Redis client resends a command, or gives up, after an unusual share of the lease.
// Those with owner-as-token in their names have the defect reused-token.
func OwnTimeouts() map[string]simtest.Strategy {
	all := map[string]simtest.Strategy{}
	for _, c := range []struct {
		timeout, lease time.Duration // without a timeout, the lock uses Env.Redis
		retries        int           // -1: none
	}{
		{time.Second, 30 * time.Second, 1}, {30 * time.Second, 15 * time.Minute, 1}, {2 * time.Minute, 30 * time.Second, 1},
		{5 * time.Second, 10 * time.Second, 1}, {10 * time.Second, time.Minute, -1},
		{lease: 3 * time.Second}, {lease: 10 * time.Second}, {lease: 20 * time.Second}, {lease: time.Minute}, {lease: 15 * time.Minute},
	} {
		for token, plant := range map[string]func(*mutex){"new-token": None.plant, "owner-as-token": usesOwnerAsToken} {
			build := func(e simtest.Env) (lock.Locker, error) {
				closeClient := func() error { return nil }
				if c.timeout > 0 {
					usual := e.Redis.Options()
					e.Redis = redis.NewClient(&redis.Options{Addr: usual.Addr, Dialer: usual.Dialer, MaxRetries: c.retries, ReadTimeout: c.timeout})
					closeClient = e.Redis.Close
				}
				m := styleNamed("plain").build(e, plant)
				m.release, m.Close = m.free, closeClient
				return &m.Methods, nil
			}
			all[fmt.Sprintf("own-timeout/%v-%v-%s", c.timeout, c.lease, token)] = simtest.Strategy{Lease: c.lease, New: build}
		}
	}
	return all
}
