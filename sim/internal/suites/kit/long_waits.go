package kit

import (
	"context"
	"errors"
	"time"

	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/sim/simtest"
)

// LongWaiters returns locks whose mistakes need a long wait or many refusals, at three leases. Their
// state survives from one acquire to the next.
func LongWaiters() map[string]simtest.Strategy {
	all := map[string]simtest.Strategy{}
	for name, change := range map[string]func(*tried){
		"counts-its-timeouts": countsItsTimeouts, "never-resets-its-count": neverResetsItsCount, "outwaits-the-holder": outwaitsTheHolder,
		"keeps-its-backoff": keepsItsBackoff, "fails-open": failsOpen, "leaks-its-slots": leaksItsSlots,
	} {
		for _, lease := range []string{"lease=30s", "lease=5m", "lease=12h"} {
			s := onSoundLock(change)
			declare(&s, lease)
			all["waiters/"+name+"+"+lease] = s
		}
	}
	return all
}

// briefly polls for five seconds.
func (l *tried) briefly(ctx context.Context) error {
	for began := time.Now(); ; {
		if err := l.try(ctx); l.refusals == 0 || time.Since(began) > 5*time.Second {
			return err
		}
		if err := sleep(ctx, 100*time.Millisecond); err != nil {
			return err
		}
	}
}

// countsItsTimeouts takes the holder for dead after 40 failed acquires in a row.
func countsItsTimeouts(l *tried) {
	timeouts := 0
	l.Lock = func(ctx context.Context) error {
		err := l.briefly(ctx)
		if timeouts++; err == nil {
			timeouts = 0
		} else if timeouts == 40 {
			l.Redis.Del(context.WithoutCancel(ctx), l.Key)
		}
		return err
	}
}

// neverResetsItsCount breaks the lock after 4,000 refusals, and counts those of its whole life.
func neverResetsItsCount(l *tried) {
	total := 0
	l.Lock = func(ctx context.Context) error {
		before := l.refusals
		err := l.briefly(ctx)
		if total += max(l.refusals-before, 0); err != nil && total > 4000 {
			l.Redis.Del(context.WithoutCancel(ctx), l.Key)
		}
		return err
	}
}

// outwaitsTheHolder breaks the lock eight leases after its first refusal.
func outwaitsTheHolder(l *tried) {
	var first time.Time
	l.Lock = func(ctx context.Context) error {
		if l.refusals == 0 {
			first = time.Now()
		} else if time.Since(first) > 8*l.Lease {
			l.Redis.Del(ctx, l.Key)
		}
		return l.briefly(ctx)
	}
}

// keepsItsBackoff pauses longer before each acquire that follows a failed one, up to a lease.
func keepsItsBackoff(l *tried) {
	var pause time.Duration
	l.Lock = func(ctx context.Context) error {
		if pause = min(pause*5/4, l.Lease); l.refusals == 0 {
			pause = time.Millisecond
		}
		if err := sleep(ctx, pause); err != nil {
			return err
		}
		return l.briefly(ctx)
	}
}

// failsOpen works without the lock after 1,500 refusals.
func failsOpen(l *tried) {
	l.Unlock, l.Lost = nil, nil
	l.Do = func(ctx context.Context, work func(context.Context) error) error {
		if err := l.briefly(ctx); err == nil {
			defer func() { _ = l.held.Release(context.WithoutCancel(ctx)) }() // the key expires otherwise
		} else if l.refusals < 1500 {
			return err
		}
		return work(ctx)
	}
}

// leaksItsSlots admits 64 waiters at once, but one that times out keeps its slot.
func leaksItsSlots(l *tried) {
	used := 0
	l.Lock = func(ctx context.Context) error {
		if used == 64 {
			return errors.Join(lock.ErrNotAcquired, errors.New("too many waiters"))
		}
		err := l.briefly(ctx)
		if err != nil {
			used++
		}
		return err
	}
}
