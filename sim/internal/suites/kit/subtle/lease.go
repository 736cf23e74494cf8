package subtle

import (
	"context"
	"errors"
	"sync/atomic"
	"time"

	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/sim/simtest"
)

// leasePairs count or renew their lease wrongly.
var leasePairs = []pair{
	{simtest.Strategy{Name: "first-try", Summary: "counts its lease from its first try"}, firstTry},
	{simtest.Strategy{Name: "old-deadline", Summary: "keeps the deadline of its previous acquisition"}, oldDeadline},
	{simtest.Strategy{Name: "growing-lease", Summary: "adds a lease at each renewal"}, growingLease},
	{simtest.Strategy{Name: "late-watchdog", Summary: "starts its renewals after a cancelled acquire has cleaned up"}, lateWatchdog},
}

// After a long wait, the holder takes its fresh lease for expired.
func firstTry(l *base, broken bool) lock.Locker {
	return acquireFunc(func(ctx context.Context) (lock.Lease, error) {
		asked := time.Now()
		return l.repeat(ctx, func() (*hold, error) {
			if !broken {
				asked = time.Now()
			}
			token := l.newToken()
			if won, err := l.ask(ctx, token); !won {
				return nil, err
			}
			return l.keep(token, asked), nil
		})
	})
}

// The lock object knows when its lease began, and refuses a grant that has run out. A renewal moves
// that time, but an acquire sets it only once. So the object is useless after it was idle for a lease.
func oldDeadline(l *base, broken bool) lock.Locker {
	var began atomic.Pointer[time.Time]
	renew := l.renew
	l.renew = func(ctx context.Context, token string) (bool, error) {
		began.Store(new(time.Now()))
		return renew(ctx, token)
	}
	return acquireFunc(func(ctx context.Context) (lock.Lease, error) {
		h, err := l.Acquire(ctx)
		if err != nil {
			return nil, err
		}
		if !broken || began.Load() == nil {
			began.Store(new(time.Now()))
		}
		if time.Since(*began.Load()) > l.Lease {
			return nil, errors.Join(errors.New("the lock has expired"), h.Release(ctx))
		}
		return h, nil
	})
}

// The longer a holder has worked, the longer its key outlives it.
func growingLease(l *base, broken bool) lock.Locker {
	if broken {
		l.renew = l.script(ifMine + `lease = lease + redis.call('pttl', key) ` + renew)
	}
	return l
}

// A try runs in the background, and starts the renewals when it wins. A caller that gives up stops
// the renewals and releases at once, which may be before either exists. The twin waits for the try.
func lateWatchdog(l *base, broken bool) lock.Locker {
	return acquireFunc(func(ctx context.Context) (lock.Lease, error) {
		return l.repeat(ctx, func() (*hold, error) {
			var (
				h   *hold
				err error
			)
			token, answered := l.newToken(), make(chan struct{})
			go func() {
				defer close(answered)
				h, err = l.try(context.WithoutCancel(ctx), token)
			}()
			select {
			case <-answered:
				return h, err
			case <-ctx.Done():
			}
			if broken {
				_ = l.free(token)
			} else if <-answered; h != nil {
				_ = h.Release(ctx)
			}
			return nil, ctx.Err()
		})
	})
}
