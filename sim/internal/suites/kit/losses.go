package kit

import (
	"context"
	"time"

	"github.com/lockchaos/simrun/sim/simtest"
)

// lossLocks differ in how they report a loss.
func lossLocks() map[string]simtest.Strategy {
	return map[string]simtest.Strategy{
		"losses/only-clock":         closing(comparesClock),
		"losses/goroutine-in-lost":  closing(watchesInLost),
		"losses/shared-channel":     closing(closesInLost),
		"losses/stops-latest-hold":  closing(refusalStops(func(s *side) { s.stop() })),
		"losses/stops-its-own-hold": closing(refusalStops(func(*side) {})),
	}
}

// comparesClock has neither a timer nor renewals.
func comparesClock(s *side, m *simtest.Methods) {
	var end time.Time
	s.renew = ""
	m.Lock = func(ctx context.Context) error {
		defer func() { end = time.Now().Add(s.Lease * 9 / 10) }()
		return s.lock(ctx)
	}
	m.Lost = func() <-chan struct{} {
		if time.Now().After(end) {
			s.stop()
		}
		return s.lost
	}
}

// watchesInLost would leak a goroutine if Lost were called twice.
func watchesInLost(s *side, m *simtest.Methods) {
	var released chan struct{}
	m.Lost = func() <-chan struct{} {
		released = make(chan struct{})
		go func(c <-chan struct{}) { <-c }(released)
		return s.lost
	}
	m.Unlock = func(ctx context.Context) error {
		close(released)
		return s.unlock(ctx)
	}
}

// closesInLost would panic if Lost were called twice.
func closesInLost(s *side, m *simtest.Methods) {
	var relayed chan struct{}
	m.Lock = func(ctx context.Context) error {
		relayed = make(chan struct{})
		return s.lock(ctx)
	}
	m.Lost = func() <-chan struct{} {
		go func(from, to chan struct{}) { <-from; close(to) }(s.lost, relayed)
		return relayed
	}
}

// refusalStops lets a refused renewal stop its hold, and then do more.
func refusalStops(also func(*side)) func(*side, *simtest.Methods) {
	return func(s *side, m *simtest.Methods) {
		s.renew = ""
		m.Lock = func(ctx context.Context) error {
			if err := s.lock(ctx); err != nil {
				return err
			}
			go func(token string, lost <-chan struct{}, stop func()) {
				for kept := true; kept; kept, _ = s.eval(context.Background(), writing.renew, token) {
					select {
					case <-lost:
						return
					case <-time.After(s.Renew):
					}
				}
				stop()
				also(s)
			}(s.token, s.lost, s.stop)
			return nil
		}
	}
}
