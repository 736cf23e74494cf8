// Package lockers makes the lock of one client, and finds out what that lock can do. It imports little, because
// each simulated Go process contains it.
package lockers

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"sync"
	"time"

	"github.com/lockchaos/simrun/internal/base/stack"
	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/sim/adapter"
)

// Entrant is a lock that declares whether it is re-entrant. Other locks are simply asked again.
type Entrant interface{ Reenters() bool }

// Personal is a lock that may demand a separate object for each thread, in any scenario.
type Personal interface{ ForOneThread() bool }

// IsPersonal reports whether a lock serves only one thread.
func IsPersonal(l lock.Locker) bool {
	p, ok := l.(Personal)
	return ok && p.ForOneThread()
}

// Closer returns the function that closes a lock, or nil.
func Closer(l lock.Locker) func() error {
	switch c := l.(type) {
	case io.Closer:
		return c.Close
	case interface{ Closer() func() error }:
		return c.Closer()
	}
	return nil
}

// ErrNoUnlock is the mistake of an adapter that cannot release, unless its lock never releases.
var ErrNoUnlock = errors.New("its New returned Methods without Unlock; set it to the function that releases the lock, or set Strategy.Claim if the key stays on purpose, or Strategy.UntilExit for a leader that never steps down")

// TryAcquire asks for the lock without waiting, or fails with [errors.ErrUnsupported].
func TryAcquire(ctx context.Context, l lock.Locker) (lock.Lease, error) {
	if t, ok := l.(lock.Trier); ok {
		return t.TryAcquire(ctx)
	}
	return nil, errors.ErrUnsupported
}

// Silent reports whether a lease never signals its loss, so the holder must ask before it writes.
func Silent(l lock.Lease) bool {
	s, ok := l.(interface{ Silent() bool })
	return ok && s.Silent()
}

// KeyNames are the keys that a client locks together: key itself, and key:2 and so on.
func KeyNames(key string, n int) []string {
	names := []string{key}
	for i := 2; i <= n; i++ {
		names = append(names, fmt.Sprintf("%s:%d", key, i))
	}
	return names
}

// New makes a client's lock over the given number of keys, starting with e.Key. If opposite
// is set, it acquires them in reverse order.
func New(s adapter.Strategy, e adapter.Env, keys int, opposite bool) (lock.Locker, error) {
	if e.Replica == nil {
		e.Replica = e.Redis
	}
	var all several
	for i, key := range KeyNames(e.Key, keys) {
		if e.Key = key; i > 0 {
			e = Unwatched(e)
		}
		l, err := s.New(e)
		if err == nil && l == nil {
			err = errors.New("its constructor returned no lock and no error")
		}
		// An adapter with a missing function would panic later, and look like a bug in simrun.
		if a, ok := l.(interface{ Incomplete() error }); ok && err == nil {
			if err = a.Incomplete(); (s.Claim || s.UntilExit) && errors.Is(err, ErrNoUnlock) {
				err = nil
			}
		}
		if err != nil {
			return nil, errors.Join(err, all.Close())
		}
		all.locks = append(all.locks, l)
	}
	if len(all.locks) == 1 {
		return all.locks[0], nil
	}
	if opposite {
		slices.Reverse(all.locks)
		all.first = len(all.locks) - 1
	}
	return all, nil
}

// Unwatched returns the settings for a copy of the lock whose key simrun does not watch. That key does not
// protect the application's records, so the copy gets empty ones, and cannot break a rule.
func Unwatched(e adapter.Env) adapter.Env {
	e.Transact = func(_ string, f func(*any)) { f(new(any)) }
	e.Violated = func(string, string, ...any) {}
	return e
}

// InterpreterOf returns the interpreter of a lock whose source is no Go code, or else nil.
func InterpreterOf(l lock.Locker) stack.Interpreter {
	if all, ok := l.(several); ok {
		l = all.locks[0]
	}
	in, _ := l.(stack.Interpreter)
	return in
}

// several is a lock over several keys. It acquires them in order and releases them in reverse.
// If one acquisition fails, it releases the earlier keys.
type several struct {
	locks []lock.Locker
	first int // index of the lock on Env.Key; the store checks its fencing tokens
}

func (s several) Acquire(ctx context.Context) (lock.Lease, error) {
	return s.take(ctx, func(ctx context.Context, l lock.Locker) (lock.Lease, error) { return l.Acquire(ctx) })
}

// TryAcquire implements [lock.Trier], if each of the locks does.
func (s several) TryAcquire(ctx context.Context) (lock.Lease, error) {
	return s.take(ctx, TryAcquire)
}

func (s several) take(ctx context.Context, ask func(context.Context, lock.Locker) (lock.Lease, error)) (lock.Lease, error) {
	all := &leases{first: s.first, over: make(chan struct{}), lost: make(chan struct{})}
	for _, l := range s.locks {
		one, err := ask(ctx, l)
		if err != nil {
			return nil, errors.Join(err, all.release(context.WithoutCancel(ctx)))
		}
		if one == nil { // the caller reports it
			return nil, nil
		}
		all.held = append(all.held, one)
	}
	for _, one := range all.held[:len(all.held)-1] {
		select {
		case <-one.Lost(): // while the client waited for a later key
			return nil, errors.Join(lock.ErrLeaseLost, all.release(context.WithoutCancel(ctx)))
		default:
		}
	}
	for _, one := range all.held {
		if one.Lost() != nil {
			all.watching.Go(func() { all.watch(one) })
		}
	}
	return all, nil
}

// Reenters implements [Entrant].
func (s several) Reenters() bool {
	return !slices.ContainsFunc(s.locks, func(l lock.Locker) bool {
		e, ok := l.(Entrant)
		return ok && !e.Reenters()
	})
}

// ForOneThread implements [Personal].
func (s several) ForOneThread() bool { return slices.ContainsFunc(s.locks, IsPersonal) }

func (s several) Close() error {
	var errs []error
	for _, l := range s.locks {
		if closeLock := Closer(l); closeLock != nil {
			errs = append(errs, closeLock())
		}
	}
	return errors.Join(errs...)
}

// leases is the lease of a lock over several keys.
type leases struct {
	held     []lock.Lease // in the order of acquisition
	first    int          // see several
	lost     chan struct{}
	once     sync.Once
	cause    error // set before lost is closed
	over     chan struct{}
	watching sync.WaitGroup
}

func (l *leases) watch(one lock.Lease) {
	select {
	case <-one.Lost():
		l.once.Do(func() {
			if c, ok := one.(lock.Causer); ok {
				l.cause = c.Cause()
			}
			close(l.lost)
		})
	case <-l.over:
	}
}

func (l *leases) Lost() <-chan struct{} { return l.lost }

// AskLost serves the function of that name.
func (l *leases) AskLost() <-chan struct{} {
	for _, one := range l.held {
		lost := AskLost(one)
		select {
		case <-lost:
			return lost
		default:
		}
	}
	return l.lost
}

func (l *leases) Cause() error {
	select {
	case <-l.lost:
		return l.cause
	default:
		return nil
	}
}

func (l *leases) Fence() int64 { return l.held[l.first].Fence() }

// Extend implements [lock.Extender], if each of the leases does.
func (l *leases) Extend(ctx context.Context, d time.Duration) error {
	for _, one := range l.held {
		if err := lock.Extend(ctx, one, d); err != nil {
			return err
		}
	}
	return nil
}

// Held implements [lock.Checker], if each of the leases does.
func (l *leases) Held(ctx context.Context) (bool, error) {
	for _, one := range l.held {
		if held, err := lock.Held(ctx, one); !held || err != nil {
			return false, err
		}
	}
	return true, nil
}

func (l *leases) Release(ctx context.Context) error {
	close(l.over)
	l.watching.Wait()
	return l.release(ctx)
}

func (l *leases) release(ctx context.Context) error {
	var errs []error
	for _, one := range slices.Backward(l.held) {
		errs = append(errs, one.Release(ctx))
	}
	return errors.Join(errs...)
}
