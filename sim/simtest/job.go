package simtest

import (
	"cmp"
	"context"
	"errors"
	"sync/atomic"

	"github.com/lockchaos/simrun/internal/base/stack"
	"github.com/lockchaos/simrun/internal/strategy"
	"github.com/lockchaos/simrun/lock"
)

// job is one context for the wait, the work and the release. simrun's clients have a separate
// context for each call, so the job follows them in turn.
type job struct {
	ctx context.Context
	end context.CancelFunc
}

func newJob(parent context.Context) job {
	ctx, end := context.WithCancel(context.WithoutCancel(parent))
	return job{ctx, end}
}

// during ends the job if ctx ends before the call returns.
func (j job) during(ctx context.Context, call func() error) error {
	if ctx.Err() != nil { // AfterFunc would race with the call
		j.end()
	}
	stop := context.AfterFunc(ctx, j.end)
	err := call()
	if !stop() {
		j.end()
	}
	if errors.Is(err, context.Canceled) {
		return cmp.Or(ctx.Err(), err) // it may have been a deadline
	}
	return err
}

// begin waits for the lock. A job that ends just as the lock is granted releases it without working.
func (j job) begin(ctx context.Context, take func() error, release func(context.Context) error) error {
	if err := j.during(ctx, take); err != nil {
		j.end()
		return err
	}
	if j.ctx.Err() != nil {
		_ = release(ctx) // the acquire fails either way
		return ctx.Err()
	}
	return nil
}

// lockForJob takes the lock under a context that lives until the release.
func (l *lease) lockForJob(ctx context.Context, take func(context.Context) error) error {
	j := newJob(ctx)
	l.endJob = j.end
	l.release = func(ctx context.Context) error {
		defer j.end()
		return j.during(ctx, func() error { return l.of.unlock(ctx) })
	}
	return j.begin(ctx, func() error { return take(j.ctx) }, l.release)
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
		select {
		case inside <- held:
			<-working.Done()
		case <-working.Done():
		}
		if l.fails.Swap(false) { // only once, because the caller may try again
			l.failedAt.Store(stack.Here(nil).Text())
			return strategy.ErrWorkFailed
		}
		return nil
	}
	take := func() error {
		go func() {
			result = l.of.Do(j.ctx, work)
			close(returned)
		}()
		select {
		case held := <-inside:
			l.held, l.lost = held, held.Done()
			return nil
		case <-returned: // without an error, Do has skipped the work because the lock is taken
			leave()
			return cmp.Or(result, lock.ErrNotAcquired)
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

// CalledAgain serves [strategy.CalledAgain].
func (l *lease) CalledAgain() (caller string, again bool) {
	caller, again = l.calledAgainAt.Load().(string)
	return caller, again
}

// Fail implements [strategy.Fallible].
func (l *lease) Fail(ctx context.Context) (string, error) {
	l.fails.Store(true)
	err := l.release(ctx)
	caller, _ := l.failedAt.Load().(string)
	return caller, err
}
