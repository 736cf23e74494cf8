package main

import (
	"context"
	"testing"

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
	}
}

func TestShutdown(t *testing.T) {
	children := newPool(t)
	for _, c := range []struct{ lock, scenario, want string }{
		{"close-frees", "shutdown", "close-frees-key"},
		{"close-frees", "early-close", "close-frees-key"},
		{"close-tells-and-frees", "shutdown", "close-frees-key"},
		{"close-frees-unwatched", "shutdown", "close-frees-key"},
		{"cancel-frees", "shutdown", "close-frees-key"},
		{"cancel-tells", "shutdown", ""},
		{"close-tells", "shutdown", ""},
		{"close-waits", "shutdown", ""},
		{"close-waits", "early-close", ""},
		{"close-hangs", "shutdown", "ignores-context"},
		{"guarded", "shutdown", "the lock has no Close, and its hold follows no context"},
	} {
		if got := defectsIn(t, children, c.lock, c.scenario); got != c.want {
			t.Errorf("%s in %s: got %q, want %q", c.lock, c.scenario, got, c.want)
		}
	}
}
