package lockspec

import (
	"cmp"
	"context"
	"errors"
	"math"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/sim/internal/strategy"
)

// locker runs a lock file for one client. It takes no precaution that the file does not ask for,
// since that would hide the flaws of the lock that the file describes.
type locker struct {
	*spec
	env strategy.Env
}

// now reads the client's wall clock.
func (l *locker) now() time.Time {
	if l.env.Now == nil {
		return time.Now()
	}
	return l.env.Now()
}

// Reenters implements [lockers.Entrant].
func (*locker) Reenters() bool { return false }

func (l *locker) Acquire(ctx context.Context) (lock.Lease, error) {
	for {
		held, err := l.TryAcquire(ctx)
		if !errors.Is(err, lock.ErrNotAcquired) {
			return held, err
		}
		if !sleep(ctx, l.length(l.retry)) {
			return nil, errors.Join(err, ctx.Err())
		}
	}
}

// TryAcquire implements [lock.Trier].
func (l *locker) TryAcquire(ctx context.Context) (lock.Lease, error) {
	asked := time.Now()
	token := l.env.Owner + "-" + strconv.FormatInt(asked.UnixNano(), 16) + "-" + strconv.FormatInt(int64(l.env.Jitter()*(1<<53)), 16)
	h := &lease{of: l, values: values{key: l.env.Key, token: token, lease: l.env.Lease}}
	reply, err := h.run(ctx, l.acquire, lock.ErrNotAcquired)
	switch valid := l.length(l.validFor); {
	case err == nil && valid > 0 && time.Since(asked) >= valid:
		_ = h.remove(ctx) // the grant came too late to be used
		return nil, lock.ErrNotAcquired
	case err == nil:
		if l.fence {
			h.fence, _ = strconv.ParseInt(reply, 10, 64)
		}
		h.start(asked)
		return h, nil
	case l.cleanUp && !errors.Is(err, lock.ErrNotAcquired):
		time.Sleep(l.length(cleanUpPause)) // the acquire may still be on its way
		_ = h.remove(ctx)
	}
	return nil, err
}

var cleanUpPause = period{fixed: 100 * time.Millisecond}

// lease is one acquisition.
type lease struct {
	of *locker
	values
	fence    int64
	lost     chan struct{} // nil if the holder is never told
	lose     func()
	deadline *time.Timer // nil without valid-for
	stop     context.CancelFunc
	renewing sync.WaitGroup
}

func (h *lease) Lost() <-chan struct{} { return h.lost }

func (h *lease) Fence() int64 { return h.fence }

// start begins to time and renew a lease that was requested at the given time.
func (h *lease) start(asked time.Time) {
	ctx, stop := context.WithCancel(context.Background())
	h.stop = stop
	h.lose = sync.OnceFunc(func() {
		stop()
		close(h.lost)
	})
	valid := h.of.length(h.of.validFor)
	if valid > 0 || h.of.stopOnLoss {
		h.lost = make(chan struct{})
	}
	if valid > 0 {
		h.deadline = time.AfterFunc(valid-time.Since(asked), h.lose)
	}
	if h.of.renew != nil {
		h.renewing.Go(func() { h.keep(ctx, asked) })
	}
}

// keep renews the lease until it is released or lost.
func (h *lease) keep(ctx context.Context, asked time.Time) {
	l := h.of
	every := cmp.Or(l.length(l.renewEvery), l.env.Renew)
	capAt, stopCapTimer := h.startCapTimer(asked, every)
	defer stopCapTimer()
	for sleep(ctx, every-time.Since(asked)) {
		asked = time.Now()
		err := lock.ErrLeaseLost
		if reachedCap := !capAt.IsZero() && !asked.Before(capAt); !reachedCap {
			err = h.renewOnce(ctx)
		}
		switch {
		case errors.Is(err, lock.ErrLeaseLost):
			h.refused()
			return
		case err == nil && h.deadline != nil && h.deadline.Stop():
			h.deadline.Reset(l.length(l.validFor) - time.Since(asked))
		}
	}
}

// renewOnce runs the steps of one renewal. After renew-timeout, it sends no further request.
func (h *lease) renewOnce(ctx context.Context) error {
	if timeout := h.of.length(h.of.renewTimeout); timeout > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, timeout)
		defer cancel()
	}
	_, err := h.run(ctx, h.of.renew, lock.ErrLeaseLost)
	return err
}

// startCapTimer returns when the renewal after the last one is due, or the zero time without a cap. A timer
// stops the holder then, so that a renewal that waits for Redis cannot delay the cap.
func (h *lease) startCapTimer(asked time.Time, every time.Duration) (capAt time.Time, stop func()) {
	if h.of.maxRenewals == 0 {
		return time.Time{}, func() {}
	}
	renewals := min(time.Duration(h.of.maxRenewals), math.MaxInt64/max(every, 1)-1) // no overflow
	left := max(every-time.Since(asked), 0) + renewals*every
	timer := time.AfterFunc(left, h.refused)
	return time.Now().Add(left), func() { timer.Stop() }
}

// refused stops the holder of a lease that is no longer renewed, if the spec asks for that.
func (h *lease) refused() {
	if h.of.stopOnLoss {
		h.lose()
	}
}

func (h *lease) Release(ctx context.Context) error {
	h.stop()
	h.renewing.Wait()
	if h.deadline != nil {
		h.deadline.Stop()
	}
	return h.remove(ctx)
}

// remove runs the release. With clean-up it tries until Redis answers or the key must have expired.
// It ignores the end of ctx, because most languages have no contexts.
func (h *lease) remove(ctx context.Context) error {
	for end := time.Now().Add(h.lease); ; time.Sleep(h.of.length(cleanUpPause)) {
		_, err := h.run(context.WithoutCancel(ctx), h.of.release, lock.ErrNotHeld)
		if err == nil || !h.of.cleanUp || errors.Is(err, lock.ErrNotHeld) || errors.Is(err, redis.ErrClosed) || time.Now().After(end) {
			return err
		}
	}
}

// run sends the steps and returns the last reply. If they do not succeed, the error is refused.
func (h *lease) run(ctx context.Context, steps []step, refused error) (reply string, err error) {
	ok, err := follow(steps, func(s step) (bool, error) {
		if s.fails {
			return false, nil
		}
		v := h.values
		if slices.Contains(s.uses, "NOW") {
			v.now = h.of.now()
		}
		args := make([]any, 0, 2+len(s.words))
		for _, word := range s.command(v) {
			args = append(args, word)
		}
		switch value, err := h.of.env.Redis.Do(ctx, args...).Result(); {
		case errors.Is(err, redis.Nil):
			reply = null
		case err != nil && s.refusesWith(err.Error()):
			return false, nil
		case err != nil:
			return false, err
		default:
			reply = s.want.decisive(value)
		}
		return s.want.accepts(reply, v), nil
	})
	if err == nil && !ok {
		err = refused
	}
	return reply, err
}

// sleep waits for d, and reports whether ctx is still live.
func sleep(ctx context.Context, d time.Duration) bool {
	select {
	case <-time.After(d):
	case <-ctx.Done():
	}
	return ctx.Err() == nil
}
