package lock

import (
	"context"
	"errors"
	"time"
)

// cutoff ends a call's waits for several servers shortly after its context has ended. Replies that are on
// their way still count, but a hung server does not hold the caller up.
type cutoff struct {
	ctx    context.Context
	ended  <-chan struct{}  // nil once the grace has begun
	grace  <-chan time.Time // nil until then
	passed bool
}

func newCutoff(ctx context.Context) *cutoff { return &cutoff{ctx: ctx, ended: ctx.Done()} }

var errSlow = errors.New("too few servers answered in time")

// reason returns why a wait has ended without a reply.
func (c *cutoff) reason() error {
	if c.passed {
		return c.ctx.Err()
	}
	return errSlow
}

// receive returns the next reply. It reports false if late fires or the cutoff passes first.
func receive[T any](replies <-chan T, late <-chan time.Time, c *cutoff) (reply T, inTime bool) {
	for !c.passed {
		select {
		case reply = <-replies:
			return reply, true
		case <-late:
			return reply, false
		case <-c.ended:
			c.ended, c.grace = nil, time.After(replyGrace)
		case <-c.grace:
			c.passed = true
		}
	}
	return reply, false
}
