package kit

import (
	"context"
	"errors"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/sim/simtest"
)

// Breakers returns handlers that work without the lock late in an outage, at three leases.
func Breakers() map[string]simtest.Strategy {
	isReply := func(err error) bool { return errors.As(err, new(redis.Error)) }
	all := map[string]simtest.Strategy{}
	for name, opens := range map[string]func(outage) bool{
		"900-error-replies":  func(o outage) bool { return isReply(o.last) && o.errors >= 900 },
		"900-network-errors": func(o outage) bool { return !isReply(o.last) && o.errors >= 900 },
		"5-minutes":          func(o outage) bool { return time.Since(o.began) >= 5*time.Minute },
		"25-minutes":         func(o outage) bool { return time.Since(o.began) >= 25*time.Minute },
	} {
		for _, lease := range []string{"lease=3s", "lease=30s", "lease=12h"} {
			s := breaker(opens)
			declare(&s, lease)
			all["breakers/"+name+"+"+lease] = s
		}
	}
	return all
}

// outage is what a breaker knows of the tries that have failed in a row.
type outage struct {
	began  time.Time
	errors int
	last   error
}

// breaker tries once for each request, and never renews.
func breaker(opens func(outage) bool) simtest.Strategy {
	return simtest.Strategy{MaxWork: 2 * time.Second, New: func(e simtest.Env) (lock.Locker, error) {
		m := soundMutex(e)
		var o outage
		return &simtest.Methods{Do: func(ctx context.Context, w work) error {
			token := m.newToken()
			won, err := m.take(ctx, token)
			if err != nil {
				if o.errors++; o.errors == 1 {
					o.began = time.Now()
				}
				if o.last = err; opens(o) {
					return w(ctx)
				}
				return err
			}
			if o = (outage{}); !won {
				return lock.ErrNotAcquired
			}
			defer func() { _, _ = m.release(context.WithoutCancel(ctx), token) }() // the key expires otherwise
			return w(ctx)
		}}, nil
	}}
}
