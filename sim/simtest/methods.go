package simtest

import (
	"context"
	"errors"
	"runtime"
	"time"

	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/sim/internal/strategy/lockers"
)

// Methods adapts a lock that does not implement [lock.Locker]. [Strategy].New returns one
// value for each client, with Unlock and one of Lock and TryLock, or else with Do.
type Methods struct {
	Lock   func(context.Context) error // blocks until the lock is held, or fails
	Unlock func(context.Context) error // gives the lock up; fails if it was no longer held
	// Lost returns a channel that is closed when the holder learns that it has lost the
	// lock. It may be nil. The holder calls it after Lock, and again before its write, so it can compare the clock.
	Lost func() <-chan struct{}
	// Fence returns the fencing token of the latest Lock. It may be nil.
	Fence func() int64
	// TryLock is Lock without waiting; see also [Try]. If Lock is nil, clients repeat TryLock.
	// TryLock, Extend and Held may be nil; clients then do without them.
	TryLock func(context.Context) error
	// Extend makes the lease last at least this long from now.
	Extend func(context.Context, time.Duration) error
	// Held asks Redis whether the lock is still held. If there is no Lost, the clients of
	// built-in scenarios call it before each write.
	Held func(context.Context) (bool, error)
	// Shared says that the threads of a process can share one lock. Otherwise simrun calls
	// New for each thread.
	Shared bool
	// Reentrant allows a holder to call Lock again.
	Reentrant bool
	// Do replaces Lock and Unlock for a lock that runs a callback. The holder stops when the
	// context that work gets ends. In two scenarios, work returns an error or panics. A second call of work
	// returns at once, and is a defect if the first has written.
	Do func(ctx context.Context, work func(context.Context) error) error
	// KeepContext says that the hold lasts as long as the context of Lock. That context then lives
	// until Unlock has returned. Otherwise it ends when Lock returns, as a timeout for the wait does.
	KeepContext bool
	// Close ends the lock's goroutines and connections when its process shuts down. It may be nil.
	Close func() error
	// RLock and RUnlock are the reading side of a read-write lock, and Lock is the writing side.
	// TryRLock and RLost are to RLock what TryLock and Lost are to Lock. All four may be nil.
	RLock, TryRLock, RUnlock func(context.Context) error
	RLost                    func() <-chan struct{}
}

// Incomplete tells simrun which required method is missing, before a call would panic.
func (m *Methods) Incomplete() error {
	switch {
	case m == nil:
		return errors.New("its New returned a nil *Methods and no error; return &Methods{Lock: …, Unlock: …}")
	case m.Do != nil && (m.Lock != nil || m.TryLock != nil || m.Unlock != nil):
		return errors.New("its New returned Methods with Do beside Lock, TryLock or Unlock; test each way to lock on its own")
	case m.HasReaders() != (m.RUnlock != nil):
		return errHalfReader
	case m.Do != nil:
	case m.Lock == nil && m.TryLock == nil && m.Unlock == nil:
		return errors.New("its New returned Methods without Lock and Unlock; set both, or Do for a lock that runs a callback")
	case m.Lock == nil && m.TryLock == nil:
		return errors.New("its New returned Methods without Lock; set it, or TryLock, to the function that takes the lock")
	case m.Unlock == nil:
		return lockers.ErrNoUnlock
	}
	return nil
}

// Reenters tells simrun whether to ask a holder for the lock again.
func (m *Methods) Reenters() bool { return m.Reentrant }

// ForOneThread tells simrun whether each thread of a client needs its own lock.
func (m *Methods) ForOneThread() bool { return !m.Shared }

// Closer gives simrun the field Close.
func (m *Methods) Closer() func() error { return m.Close }

// FollowsJob tells simrun that a shutdown reaches the lock through its caller's context.
func (m *Methods) FollowsJob() bool { return m.KeepContext || m.Do != nil }

// WrapsWork tells simrun whether the work can fail.
func (m *Methods) WrapsWork() bool { return m.Do != nil }

// HasLost tells simrun whether a check calls the adapter.
func (m *Methods) HasLost() bool { return m.Lost != nil }

// Acquire implements [lock.Locker].
func (m *Methods) Acquire(ctx context.Context) (lock.Lease, error) {
	if m.Lock == nil {
		return m.acquire(ctx, m.TryLock)
	}
	return m.acquire(ctx, m.Lock)
}

// TryAcquire implements [lock.Trier].
func (m *Methods) TryAcquire(ctx context.Context) (lock.Lease, error) {
	if m.TryLock == nil {
		return nil, errors.ErrUnsupported
	}
	return m.acquire(ctx, m.TryLock)
}

func (m *Methods) acquire(ctx context.Context, by func(context.Context) error) (lock.Lease, error) {
	l := &lease{of: m, release: m.unlock}
	var err error
	switch {
	case m.Do != nil:
		err = l.enterCallback(ctx)
	case m.KeepContext:
		err = l.lockForJob(ctx, by)
	default:
		err = by(ctx)
	}
	if err != nil {
		return nil, err
	}
	if m.Lost != nil {
		before := runtime.NumGoroutine()
		l.lost = m.Lost()
		l.startsGoroutine = runtime.NumGoroutine() > before
	}
	if m.Fence != nil {
		l.fence = m.Fence()
	}
	return l, nil
}

func (m *Methods) unlock(ctx context.Context) error {
	if m.Unlock == nil { // a claim
		return nil
	}
	return m.Unlock(ctx)
}

// Try adapts a method that answers false when the lock is taken:
//
//	&simtest.Methods{TryLock: simtest.Try(l.TryLock), Unlock: l.Unlock}
func Try(try func(context.Context) (bool, error)) func(context.Context) error {
	return func(ctx context.Context) error {
		won, err := try(ctx)
		if err == nil && !won {
			return lock.ErrNotAcquired
		}
		return err
	}
}

type lease struct {
	release func(context.Context) error
	of      *Methods
	lost    <-chan struct{}
	fence   int64
	endJob  func() // nil unless the hold follows its caller's context

	startsGoroutine bool // see LostStartsGoroutine

	callback // only of a lock with Do
}

// EndJob lets simrun cancel the caller's context during the hold.
func (l *lease) EndJob() {
	if l.endJob != nil {
		l.endJob()
	}
}

func (l *lease) Release(ctx context.Context) error {
	return l.release(ctx)
}

// Extend implements [lock.Extender].
func (l *lease) Extend(ctx context.Context, d time.Duration) error {
	if l.of.Extend == nil {
		return errors.ErrUnsupported
	}
	return l.of.Extend(ctx, d)
}

// Held implements [lock.Checker].
func (l *lease) Held(ctx context.Context) (bool, error) {
	if l.of.Held == nil {
		return false, errors.ErrUnsupported
	}
	return l.of.Held(ctx)
}

// Silent tells simrun that only Held can stop a holder.
func (l *lease) Silent() bool { return l.of.Lost == nil && l.of.Held != nil }

func (l *lease) Lost() <-chan struct{} { return l.lost }

// AskLost lets simrun ask the lock again.
func (l *lease) AskLost() <-chan struct{} {
	switch {
	case l.of.Lost != nil:
		return l.of.Lost()
	case l.held != nil && l.held.Err() != nil:
		return l.held.Done()
	}
	return l.lost
}

// LostStartsGoroutine tells live mode not to ask again. It is a guess, so virtual time relies on the probe instead.
func (l *lease) LostStartsGoroutine() bool { return l.startsGoroutine }

func (l *lease) Fence() int64 { return l.fence }
