package simtest

import (
	"cmp"
	"context"
	"errors"
	"sync/atomic"
)

// job is one context for the wait, the work and the release. simrun's clients have a separate
// context for each call, so the job follows them in turn.
type job struct {
	ctx *jobContext
	end context.CancelFunc
}

type jobContext struct {
	context.Context
	endedBy atomic.Pointer[context.Context] // of a call whose caller had given up before
}

// Done also looks at the context that has ended the job. That shows simrun the line of a command which is never sent.
func (c *jobContext) Done() <-chan struct{} {
	if ended := c.endedBy.Load(); ended != nil {
		(*ended).Done()
	}
	return c.Context.Done()
}

func newJob(parent context.Context) job {
	ctx, end := context.WithCancel(context.WithoutCancel(parent))
	return job{&jobContext{Context: ctx}, end}
}

// during ends the job if ctx ends before the call returns.
func (j job) during(ctx context.Context, call func() error) error {
	if ctx.Err() != nil { // AfterFunc would race with the call
		j.ctx.endedBy.Store(&ctx)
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
