package subtle

import (
	"context"
	"errors"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/sim/simtest"
)

// threadPairs spoil the state that the acquisitions of one process share.
var threadPairs = []pair{
	{simtest.Strategy{Name: "local-mutex", Summary: "keeps its local mutex if a release fails"}, localMutex},
	{simtest.Strategy{Name: "shared-listener", Summary: "removes the listeners of all threads when one stops waiting"}, sharedListener},
	{simtest.Strategy{Name: "cleared-late", Summary: "forgets the next thread's token after a release"}, clearedLate},
	{simtest.Strategy{Name: "failed-subscription", Summary: "remembers a subscription that failed"}, failedSubscription},
}

// Threads take a local mutex before they ask Redis. A release that finds its key gone returns early.
func localMutex(l *base, broken bool) lock.Locker {
	local := make(chan struct{}, 1)
	return acquireFunc(func(ctx context.Context) (lock.Lease, error) {
		select {
		case local <- struct{}{}:
		case <-ctx.Done():
			return nil, ctx.Err()
		}
		h, err := l.Acquire(ctx)
		if err != nil {
			<-local
			return nil, err
		}
		return releasing{h, func(ctx context.Context) error {
			err := h.Release(ctx)
			if err == nil || !broken {
				<-local
			}
			return err
		}}, nil
	})
}

// The waiting threads share a subscription. One that has lost its listener sleeps for a lease.
func sharedListener(l *base, broken bool) lock.Locker {
	l.publishReleases()
	all := &listeners{of: l}
	return acquireFunc(func(ctx context.Context) (lock.Lease, error) {
		var woken chan struct{}
		defer func() {
			if woken != nil {
				all.remove(func(c chan struct{}) bool { return broken || c == woken })
			}
		}()
		for {
			switch h, err := l.try(ctx, l.newToken()); {
			case err != nil:
				return nil, err
			case h != nil:
				return h, nil
			case woken == nil:
				woken = all.add()
				continue // the release may have come before the listener
			}
			select {
			case <-woken:
			case <-time.After(l.Lease):
			case <-ctx.Done():
				return nil, ctx.Err()
			}
		}
	})
}

// listeners wakes the waiters of a process at each message, and after a second without one.
type listeners struct {
	of      *base
	mu      sync.Mutex
	all     []chan struct{}
	running bool
}

func (s *listeners) add() chan struct{} {
	s.mu.Lock()
	defer s.mu.Unlock()
	woken := make(chan struct{}, 1)
	s.all = append(s.all, woken)
	if !s.running {
		s.running = true
		go s.listen()
	}
	return woken
}

func (s *listeners) remove(which func(chan struct{}) bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.all = slices.DeleteFunc(s.all, which)
}

func (s *listeners) listen() {
	ctx := context.Background()
	sub := s.of.Redis.Subscribe(ctx, s.of.channel())
	defer func() { _ = sub.Close() }()
	for more := true; more; more = s.wake() {
		if _, err := sub.ReceiveTimeout(ctx, time.Second); err != nil {
			time.Sleep(poll)
		}
	}
}

// wake reports whether anybody still listens.
func (s *listeners) wake() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, woken := range s.all {
		select {
		case woken <- struct{}{}:
		default:
		}
	}
	s.running = len(s.all) > 0
	return s.running
}

func (l *base) channel() string { return l.Key + ":free" }

func (l *base) publishReleases() {
	l.remove = l.script(ifMine+`redis.call('del', key) redis.call('publish', ARGV[3], 1) return 1`, l.channel())
}

// The lock object remembers its current acquisition, and forgets it when Redis has answered the
// release. By then another thread may have stored its own, which it then cannot release.
func clearedLate(l *base, broken bool) lock.Locker {
	var current atomic.Pointer[hold]
	return acquireFunc(func(ctx context.Context) (lock.Lease, error) {
		lease, err := l.Acquire(ctx)
		h, won := lease.(*hold)
		if !won {
			return nil, err
		}
		current.Store(h)
		return releasing{h, func(ctx context.Context) error {
			if h.stop(); broken && current.Load() == nil {
				return errors.New("not locked")
			}
			defer current.Store(nil)
			return h.Release(ctx)
		}}, nil
	})
}

// After one subscription has failed, each acquire that would have to wait fails with its error.
func failedSubscription(l *base, broken bool) lock.Locker {
	l.publishReleases()
	var failure atomic.Pointer[error]
	return acquireFunc(func(ctx context.Context) (lock.Lease, error) {
		var sub *redis.PubSub
		for ctx.Err() == nil {
			switch h, err := l.try(ctx, l.newToken()); {
			case err != nil:
				return nil, err
			case h != nil:
				return h, nil
			case sub != nil:
				if _, err := sub.ReceiveTimeout(ctx, time.Second); err != nil {
					l.pause(ctx)
				}
				continue
			case broken && failure.Load() != nil:
				return nil, *failure.Load()
			}
			sub = l.Redis.Subscribe(ctx, l.channel())
			defer func() { _ = sub.Close() }()
			if _, err := sub.ReceiveTimeout(ctx, 3*time.Second); err != nil {
				failure.Store(&err)
				return nil, err
			}
		}
		return nil, ctx.Err()
	})
}
