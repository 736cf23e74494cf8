package simtest

import (
	"cmp"
	"context"
	"errors"
	"sync/atomic"
	"time"

	"github.com/lockchaos/simrun/internal/base/stack"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/sim/internal/strategy/lockers"
)

// callback is the state of one call of [Methods].Do.
type callback struct {
	held          context.Context        // of the work
	onCaller      atomic.Bool            // the work runs on the goroutine that has called Do
	failure       atomic.Pointer[string] // how the work is to fail
	aborted       atomic.Bool            // the work was rolled back
	panicked      atomic.Bool
	calledAt      atomic.Pointer[stack.Site] // of the work
	failedAt      atomic.Value               // the stack of the work's caller, once it has failed
	calledAgainAt atomic.Value               // the stack of the first call of the work after it has returned
}

// enterCallback starts Do, and returns when its callback begins. The release ends the callback.
func (l *lease) enterCallback(ctx context.Context) error {
	j := newJob(ctx)
	l.endJob = j.end
	inside := make(chan context.Context)
	working, leave := context.WithCancel(context.Background())
	returned := make(chan struct{})
	var result error
	var hasWorked atomic.Bool
	work := func(held context.Context) error {
		if hasWorked.Load() {
			l.calledAgainAt.CompareAndSwap(nil, stack.Here(nil).Text())
		}
		defer hasWorked.Store(true)
		l.calledAt.Store(stack.Here(nil))
		l.onCaller.Store(stack.IsInside((*callback).serve))
		select {
		case inside <- held:
			<-working.Done()
		case <-working.Done():
		}
		return l.endWork(held)
	}
	take := func() error {
		go func() {
			result = l.serve(func() error { return l.of.Do(j.ctx, work) })
			close(returned)
		}()
		select {
		case held := <-inside:
			l.held, l.lost = held, held.Done()
			return nil
		case <-returned: // without an error, Do has skipped the work because the lock is taken
			leave()
			return cmp.Or(result, lockers.ErrWorkSkipped)
		}
	}
	l.release = func(ctx context.Context) error {
		defer j.end()
		return j.during(ctx, func() error {
			leave()
			<-returned
			return result
		})
	}
	return j.begin(ctx, take, l.release)
}

// serve calls a handler. Like net/http, it recovers the work's panic, which the handler may have wrapped. Any
// other panic is a defect.
func (c *callback) serve(handler func() error) (err error) {
	defer func() {
		if c.panicked.Load() && recover() != nil {
			err = lockers.ErrWorkFailed
		}
	}()
	return handler()
}

// endWork returns the result of the work, or panics.
func (c *callback) endWork(held context.Context) error {
	if c.aborted.Swap(false) {
		return held.Err()
	}
	how := c.failure.Swap(nil) // only once, because the caller may try again
	if how == nil {
		return nil
	}
	c.failedAt.Store(stack.Here(nil).Text())
	switch *how {
	case history.WorkPanics:
		c.panicked.Store(true)
		panic(lockers.ErrWorkFailed)
	case history.WorkCancelled:
		time.Sleep(317 * time.Nanosecond) // a goroutine may have to pass the cancellation on
		return cmp.Or(held.Err(), lockers.ErrWorkFailed)
	}
	return lockers.ErrWorkFailed
}

// Cause implements [lock.Causer], for a work's context that says that it has ended at the cap.
func (c *callback) Cause() error {
	if c.held != nil && errors.Is(context.Cause(c.held), lock.ErrRenewalCapped) {
		return lock.ErrRenewalCapped
	}
	return nil
}

// WorkCaller serves [lockers.WorkCaller].
func (c *callback) WorkCaller() *stack.Site { return c.calledAt.Load() }

// CalledAgain serves [lockers.CalledAgain].
func (c *callback) CalledAgain() (caller string, again bool) {
	caller, again = c.calledAgainAt.Load().(string)
	return caller, again
}

// Abort tells the work that it has stopped early, and reports whether it will return an error.
func (c *callback) Abort() bool {
	c.aborted.Store(c.held != nil && c.held.Err() != nil)
	return c.aborted.Load()
}

// Survives implements [lockers.Fallible].
func (c *callback) Survives() bool { return c.onCaller.Load() }

// Fail implements [lockers.Fallible].
func (l *lease) Fail(ctx context.Context, how string) (string, error) {
	l.failure.Store(&how)
	err := l.release(ctx)
	caller, _ := l.failedAt.Load().(string)
	return caller, err
}
