package kit

import (
	"context"
	"time"

	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/sim/simtest"
)

// closing makes a sound lock, and lets a test add its way to shut down.
func closing(add func(*side, *simtest.Methods)) simtest.Strategy {
	return simtest.Strategy{New: func(e simtest.Env) (lock.Locker, error) {
		s := &side{Env: e, lua: writing, stop: func() {}}
		m := &simtest.Methods{Lock: s.lock, Unlock: s.unlock, Lost: s.loss}
		add(s, m)
		return m, nil
	}}
}

// onCancel makes the hold follow the context of Lock.
func onCancel(then func(*side)) simtest.Strategy {
	return closing(func(s *side, m *simtest.Methods) {
		m.KeepContext = true
		m.Lock = func(ctx context.Context) error {
			err := s.lock(ctx)
			if err == nil {
				context.AfterFunc(ctx, func() { then(s) })
			}
			return err
		}
	})
}

// draining makes a lock that renews at most limit times in a hold, and stops its holder by a timer. Its Close
// calls shut with the means to end the renewals, to tell the holder, and to wait for the release.
func draining(limit int, shut func(mute, tell, wait func())) simtest.Strategy {
	return closing(func(s *side, m *simtest.Methods) {
		s.renew = ""
		mute, released := func() {}, make(chan struct{})
		m.Lock = func(ctx context.Context) error {
			if err := s.lock(ctx); err != nil {
				return err
			}
			renewing, cancel := context.WithCancel(context.Background())
			mute, released = cancel, make(chan struct{})
			token, deadline := s.token, time.AfterFunc(s.Lease*9/10, s.stop)
			go func() {
				for n := 0; n < limit && sleep(renewing, s.Renew) == nil; n++ {
					if kept, _ := s.eval(renewing, writing.renew, token); kept {
						deadline.Reset(s.Lease * 9 / 10)
					}
				}
			}()
			return nil
		}
		m.Unlock = func(ctx context.Context) error { defer close(released); mute(); return s.unlock(ctx) }
		m.Close = func() error { shut(mute, s.stop, func() { <-released }); return nil }
	})
}

// withoutLost takes away a lock's way to notify its holder.
func withoutLost(s simtest.Strategy) simtest.Strategy {
	return simtest.Strategy{New: func(e simtest.Env) (lock.Locker, error) {
		l, err := s.New(e)
		l.(*simtest.Methods).Lost = nil
		return l, err
	}}
}

// renewsUnderJob renews while the job's context lives, and relies on the work to watch that context too.
func renewsUnderJob(s *side, m *simtest.Methods) {
	s.renew, m.KeepContext, m.Lost = "", true, nil
	m.Lock = func(ctx context.Context) error {
		if err := s.lock(ctx); err != nil {
			return err
		}
		go func(token string) {
			for sleep(ctx, s.Renew) == nil {
				_, _ = s.eval(ctx, writing.renew, token)
			}
		}(s.token)
		return nil
	}
}

// releasesUnderJob makes a handler that releases under the job's context. closeLock may be nil.
func releasesUnderJob(closeLock func() error) simtest.Strategy {
	return simtest.Strategy{New: func(e simtest.Env) (lock.Locker, error) {
		m := soundMutex(e)
		m.release = m.free
		return &simtest.Methods{Close: closeLock, Do: func(ctx context.Context, w work) error { return withLock(ctx, m, w) }}, nil
	}}
}

func closingLocks() map[string]simtest.Strategy {
	frees := closing(func(s *side, m *simtest.Methods) { m.Close = func() error { return s.unlock(context.Background()) } })
	unwatched := frees
	unwatched.BySections = true
	return map[string]simtest.Strategy{
		"close-tells-and-frees": frees,
		"close-frees-unwatched": unwatched,
		"close-frees": closing(func(s *side, m *simtest.Methods) {
			m.Close = func() error { _, err := s.eval(context.Background(), s.free, s.token); return err }
		}),
		"close-tells": closing(func(s *side, m *simtest.Methods) { m.Close = func() error { s.stop(); return nil } }),
		"close-waits": closing(func(s *side, m *simtest.Methods) {
			released := make(chan struct{}, 1)
			m.Lock = func(ctx context.Context) error { released = make(chan struct{}); return s.lock(ctx) }
			m.Unlock = func(ctx context.Context) error { defer close(released); return s.unlock(ctx) }
			m.Close = func() error { s.stop(); <-released; return nil }
		}),
		"close-hangs":  closing(func(_ *side, m *simtest.Methods) { m.Close = func() error { select {} } }),
		"cancel-tells": onCancel(func(s *side) { s.stop() }),
		"cancel-frees": onCancel(func(s *side) { _ = s.unlock(context.Background()) }),

		"drains":             draining(100, func(_, _, wait func()) { wait() }),
		"drains-unrenewed":   draining(100, func(mute, _, wait func()) { mute(); wait() }),
		"drains-unwarned":    withoutLost(draining(100, func(mute, _, wait func()) { mute(); wait() })),
		"drains-to-its-cap":  draining(3, func(_, _, wait func()) { wait() }),
		"drains-for-a-while": draining(100, func(mute, tell, wait func()) { mute(); time.Sleep(10 * time.Second); tell(); wait() }),
		"close-lets-lapse":   draining(100, func(mute, _, _ func()) { mute() }),
		"renews-under-job":   closing(renewsUnderJob),

		"releases-under-job":            releasesUnderJob(nil),
		"releases-under-job-and-closes": releasesUnderJob(func() error { return nil }),
		"cancel-skips-release":          skipsIf(func(ctx context.Context, _ error) bool { return ctx.Err() != nil }),

		"slow-close": {New: func(e simtest.Env) (lock.Locker, error) {
			m := soundMutex(e)
			m.Close = func() error { time.Sleep(e.Lease / 2); return nil }
			return &m.Methods, nil
		}},
	}
}

// StartGoroutine starts a goroutine that counts as a lock's, and lasts until ctx ends.
func StartGoroutine(ctx context.Context) { go func() { <-ctx.Done() }() }
