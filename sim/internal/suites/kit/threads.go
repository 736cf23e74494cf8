package kit

import (
	"context"
	"sync"

	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/sim/simtest"
)

// sharedLocks are sound locks whose threads work together.
func sharedLocks() map[string]simtest.Strategy {
	return map[string]simtest.Strategy{"shared/passes-key": {New: passesKeyOn}, "shared/one-sender": {New: sendsFromOneGoroutine}}
}

// passesKeyOn returns a lock that keeps its key for the next thread of its process, if one waits.
func passesKeyOn(e simtest.Env) (lock.Locker, error) {
	m := soundMutex(e)
	var mu sync.Mutex
	turn, waiting, kept := make(chan struct{}, 1), 0, false
	count := func(n int) int {
		mu.Lock()
		defer mu.Unlock()
		waiting += n
		return waiting
	}
	m.Shared = true
	m.Lock = func(ctx context.Context) error {
		count(1)
		turn <- struct{}{}
		count(-1)
		if kept && m.hold.lease.Err() == nil {
			return nil
		}
		m.depth = 0
		err := m.lock(ctx)
		if kept = false; err != nil {
			<-turn
		}
		return err
	}
	m.Unlock = func(ctx context.Context) error {
		defer func() { <-turn }()
		if kept = count(0) > 0 && m.hold.lease.Err() == nil; kept {
			return nil
		}
		return m.unlock(ctx)
	}
	return &m.Methods, nil
}

// sendsFromOneGoroutine returns a lock whose requests name no thread, because the constructor has
// started their sender.
func sendsFromOneGoroutine(e simtest.Env) (lock.Locker, error) {
	m := soundMutex(e)
	jobs := make(chan func())
	go func() {
		for job := range jobs {
			go job()
		}
	}()
	delegate := func(s step) step {
		return func(ctx context.Context, token string) (ok bool, err error) {
			done := make(chan struct{})
			jobs <- func() { ok, err = s(ctx, token); close(done) }
			<-done
			return ok, err
		}
	}
	m.take, m.extend, m.free = delegate(m.take), delegate(m.extend), delegate(m.free)
	m.Close = func() error {
		close(jobs)
		return nil
	}
	return &m.Methods, nil
}
