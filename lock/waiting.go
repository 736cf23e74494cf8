package lock

import (
	"context"
	"fmt"
	"time"
)

// waiting tracks the deadline of one Acquire and the results of its requests.
type waiting struct {
	parent   context.Context // the caller's
	ctx      context.Context // the caller's, limited by WithWait
	cancel   context.CancelFunc
	cfg      *config
	refusals int   // answers that somebody else holds the lock
	failure  error // of the last attempt; nil if Redis answered it
	failures int   // in a row
}

func newWaiting(parent context.Context, cfg *config) waiting {
	w := waiting{parent: parent, ctx: parent, cancel: func() {}, cfg: cfg}
	if cfg.wait > 0 {
		w.ctx, w.cancel = context.WithTimeout(parent, cfg.wait)
	}
	return w
}

func (w *waiting) ended() bool { return hasEnded(w.ctx) }

// hasEnded also checks the deadline, because the context's timer may fire after another timer
// of the same instant.
func hasEnded(ctx context.Context) bool { return ctx.Err() != nil || isPast(ctx) }

func isPast(ctx context.Context) bool {
	deadline, ok := ctx.Deadline()
	return ok && !time.Now().Before(deadline)
}

// noteRefusal records that somebody else holds the lock.
func (w *waiting) noteRefusal() {
	w.refusals++
	w.failure, w.failures = nil, 0
}

// noteFailure records an attempt without an answer. An attempt that our own
// context cut short says nothing about Redis.
func (w *waiting) noteFailure(err error) {
	if isContextError(err) && w.ended() {
		return
	}
	w.failure = err
	w.failures++
}

// pause waits after attempt n, counted from 0.
func (w *waiting) pause(n int) {
	w.sleep(backoff(n, w.cfg.pollMin, w.cfg.pollMax, w.cfg.jitter()), nil)
}

// sleep returns after d, at a hint, or when the wait ends.
func (w *waiting) sleep(d time.Duration, hint <-chan struct{}) {
	timer := time.NewTimer(d)
	defer timer.Stop()
	select {
	case <-timer.C:
	case <-hint:
	case <-w.ctx.Done():
	}
}

func isClosed(c <-chan struct{}) bool {
	select {
	case <-c:
		return true
	default:
		return false
	}
}

// err returns why the Acquire failed; see [Locker].
func (w *waiting) err() error {
	var why error
	switch {
	case w.failure != nil:
		why = noAnswer(w.failure)
	case w.refusals > 0:
		why = ErrNotAcquired
	}
	ended := w.parent.Err()
	if ended == nil && isPast(w.parent) {
		ended = context.DeadlineExceeded
	}
	switch {
	case why == nil && ended == nil:
		return fmt.Errorf("acquire lock %q: %w within the wait", w.cfg.key, ErrNoAnswer)
	case why == nil:
		return fmt.Errorf("acquire lock %q: %w", w.cfg.key, ended)
	case ended == nil:
		return fmt.Errorf("acquire lock %q: %w", w.cfg.key, why)
	}
	return fmt.Errorf("acquire lock %q: %w: %w", w.cfg.key, why, ended)
}

// withReplyGrace returns a context that is done when ctx is, but reports a later deadline. So
// go-redis sends nothing after the end of ctx, but still reads a reply that is on its way. With
// ContextTimeoutEnabled it would otherwise close the connection, and leave the result in doubt.
func withReplyGrace(ctx context.Context) context.Context {
	if _, ok := ctx.Deadline(); !ok {
		return ctx
	}
	return graceContext{ctx}
}

type graceContext struct{ context.Context }

func (c graceContext) Deadline() (time.Time, bool) {
	deadline, ok := c.Context.Deadline()
	return deadline.Add(replyGrace), ok
}

// withValuesOf returns a context that ends with life, and has the values of ctx.
func withValuesOf(ctx, life context.Context) context.Context {
	return valuesContext{life, context.WithoutCancel(ctx)}
}

type valuesContext struct {
	context.Context
	values context.Context
}

func (c valuesContext) Value(key any) any { return c.values.Value(key) }
