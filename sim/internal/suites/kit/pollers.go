package kit

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/sim/simtest"
)

// The locks of this file differ from a sound lock only in a waiter that depends on its own polls.

// tried is a sound lock that can only be asked once at a time.
type tried struct {
	simtest.Env
	simtest.Methods
	inner    lock.Trier
	held     lock.Lease
	refusals int // in a row
}

// onSoundLock returns a lock whose way to wait is set by change.
func onSoundLock(change func(*tried)) simtest.Strategy {
	return simtest.Strategy{New: func(e simtest.Env) (lock.Locker, error) {
		inner, err := lock.NewGuarded(e.Redis, e.Key, lock.WithLease(e.Lease))
		l := &tried{Env: e, inner: inner}
		l.Unlock = func(ctx context.Context) error { return l.held.Release(ctx) }
		l.Lost = func() <-chan struct{} { return l.held.Lost() }
		change(l)
		return &l.Methods, err
	}}
}

func (l *tried) try(ctx context.Context) error {
	held, err := l.inner.TryAcquire(ctx)
	if l.refusals++; !errors.Is(err, lock.ErrNotAcquired) {
		l.refusals = 0
	}
	if err == nil {
		l.held = held
	}
	return err
}

// pausing returns a lock whose acquire tries until it wins. pause gets the times of the last try and of the whole wait.
func pausing(pause func(l *tried, took, waited time.Duration) time.Duration) simtest.Strategy {
	return onSoundLock(func(l *tried) {
		l.Lock = func(ctx context.Context) error {
			for began := time.Now(); ; {
				asked := time.Now()
				if err := l.try(ctx); l.refusals == 0 {
					return err
				}
				if err := sleep(ctx, pause(l, time.Since(asked), time.Since(began))); err != nil {
					return err
				}
			}
		}
	})
}

// refused returns a lock that only tries, and calls then after each refusal.
func refused(then func(ctx context.Context, l *tried)) simtest.Strategy {
	return onSoundLock(func(l *tried) {
		l.TryLock = func(ctx context.Context) error {
			err := l.try(ctx)
			if l.refusals > 0 {
				then(ctx, l)
			}
			return err
		}
	})
}

// Pollers has the defect that each of these locks shows in a long wait, or "".
var Pollers = map[string]string{
	"pollers/times-its-tries":    "",
	"pollers/times-its-wait":     "",
	"pollers/counts-its-tries":   "",
	"pollers/matches-its-caller": "",
	"pollers/deletes-by-count":   "waiter-deletes-key",
	"pollers/deletes-old-token":  "waiter-deletes-key",
	"pollers/backs-off-by-count": "long-backoff",
	"pollers/extends-by-count":   "waiter-renews-key",
	"pollers/gives-up-for-good":  "refused-unasked",
	"pollers/shortens-by-count":  "waiter-renews-key",
}

func pollers() map[string]simtest.Strategy {
	const usual = 100 * time.Millisecond
	return map[string]simtest.Strategy{
		"pollers/times-its-tries": pausing(func(_ *tried, took, _ time.Duration) time.Duration { return max(usual, 2*took) }),
		"pollers/times-its-wait":  pausing(func(_ *tried, _, waited time.Duration) time.Duration { return min(usual+waited/100, time.Second) }),
		"pollers/counts-its-tries": pausing(func(l *tried, _, _ time.Duration) time.Duration {
			return min(usual+time.Duration(l.refusals)*time.Millisecond, time.Second)
		}),
		"pollers/matches-its-caller": onSoundLock(matchesItsCaller),
		"pollers/deletes-by-count": refused(func(ctx context.Context, l *tried) {
			if l.refusals%600 == 0 {
				l.Redis.Del(ctx, l.Key)
			}
		}),
		"pollers/deletes-old-token": onSoundLock(deletesOldToken),
		"pollers/backs-off-by-count": refused(func(ctx context.Context, l *tried) {
			if l.refusals > 1000 {
				_ = sleep(ctx, 50*time.Second) // the caller gets the refusal anyway
			}
		}),
		"pollers/extends-by-count": refused(func(ctx context.Context, l *tried) {
			if l.refusals%300 == 0 {
				l.Redis.PExpire(ctx, l.Key, l.Lease)
			}
		}),
		"pollers/gives-up-for-good": onSoundLock(givesUpForGood),
		"pollers/shortens-by-count": refused(func(ctx context.Context, l *tried) {
			if l.refusals%1500 == 0 {
				l.Redis.PExpire(ctx, l.Key, time.Millisecond)
			}
		}),
	}
}

// matchesItsCaller waits before a try for as long as its caller did since the last refusal.
func matchesItsCaller(l *tried) {
	var refusedAt time.Time
	l.TryLock = func(ctx context.Context) error {
		if l.refusals > 0 {
			if err := sleep(ctx, time.Since(refusedAt)); err != nil {
				return err
			}
		}
		defer func() { refusedAt = time.Now() }()
		return l.try(ctx)
	}
}

// deletesOldToken takes a holder for dead when 800 polls in a row have met its token.
func deletesOldToken(l *tried) {
	last, same := "", 0
	l.TryLock = func(ctx context.Context) error {
		err := l.try(ctx)
		if l.refusals == 0 {
			return err
		}
		tokens := l.Redis.HKeys(ctx, l.Key).Val()
		if same++; len(tokens) == 0 || slices.Min(tokens) != last {
			same = 0
		}
		if len(tokens) > 0 {
			last = slices.Min(tokens)
		}
		if same == 800 {
			l.Redis.Del(ctx, l.Key)
		}
		return err
	}
}

// givesUpForGood has a circuit breaker that counts refusals, and never closes again.
func givesUpForGood(l *tried) {
	l.TryLock = func(ctx context.Context) error {
		if l.refusals >= 1200 {
			return errors.New("the circuit is open")
		}
		return l.try(ctx)
	}
}
