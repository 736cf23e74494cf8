package lock

import (
	"context"
	"fmt"
	"sync/atomic"
)

// Owner is a re-entrant handle of a lock, as a thread is to a Java lock. If it
// holds the lock, Acquire enters the lock again. Each lease must be released once;
// the last release frees the lock. All leases of one hold share its renewal, its Lost
// channel and its fencing token.
//
// Pass an Owner only to the functions that may enter again. Goroutines that
// must exclude each other need an Owner each, or the lock itself. If goroutines of one Owner release
// at the same time, a release that the last one overtakes fails with [ErrNotHeld].
type Owner struct {
	base *base
	turn chan struct{}        // a semaphore: one goroutine enters at a time
	hold atomic.Pointer[hold] // the latest; nil at first
}

// Owner makes a re-entrant handle of the lock.
func (b *base) Owner() *Owner { return &Owner{base: b, turn: make(chan struct{}, 1)} }

// Acquire blocks until the lock is held, ctx is done or the wait is over; see
// [Locker] for its errors. An owner that holds the lock enters it once more.
func (o *Owner) Acquire(ctx context.Context) (Lease, error) { return o.enter(ctx, false) }

// TryAcquire tries once. It fails with [ErrNotAcquired] if somebody else holds the
// lock, and while another goroutine of this owner is still asking for it.
func (o *Owner) TryAcquire(ctx context.Context) (Lease, error) { return o.enter(ctx, true) }

func (o *Owner) enter(ctx context.Context, once bool) (Lease, error) {
	if o == nil {
		return nil, errNilLock
	}
	return o.base.acquire(ctx, o, once)
}

// runFor is run for an owner, whose goroutines ask one after the other.
func (a *attempt) runFor(o *Owner) (*entry, error) {
	if o == nil {
		return a.run()
	}
	if !o.takeTurn(a.ctx, a.once) {
		a.noteRefusal()
		return nil, a.giveUp()
	}
	defer func() { <-o.turn }()
	a.inside = o.current()
	e, err := a.run()
	if err == nil {
		o.hold.Store(e.hold)
	}
	return e, err
}

// takeTurn reports false if ctx ended first. If once is set, it waits only for
// goroutines that enter again, which does not take long.
func (o *Owner) takeTurn(ctx context.Context, once bool) bool {
	select {
	case o.turn <- struct{}{}:
		return true
	default:
	}
	var over <-chan struct{}
	if once {
		hd := o.current()
		if hd == nil {
			return false
		}
		over = hd.lifetime().Done() // from then on, the other goroutine waits for the lock
	}
	select {
	case o.turn <- struct{}{}:
		if !hasEnded(ctx) {
			return true
		}
		<-o.turn
	case <-over:
	case <-ctx.Done():
	}
	return false
}

// current returns the hold that the owner would now enter again, or nil.
func (o *Owner) current() *hold {
	hd := o.hold.Load()
	if hd == nil || hd.isOver() {
		return nil
	}
	return hd
}

// HoldCount returns how often this owner has entered the lock and not released it,
// according to Redis.
func (o *Owner) HoldCount(ctx context.Context) (int, error) {
	hd := o.current()
	if hd == nil {
		return 0, nil
	}
	return o.base.store.holdCount(ctx, hd.id)
}

// ForceRelease deletes the key, whoever holds it, and reports whether it existed. A
// lease of this owner is lost at once, with [ErrLeaseLost]; see [Forcer].
func (o *Owner) ForceRelease(ctx context.Context) (bool, error) {
	if hd := o.current(); hd != nil {
		hd.lose(fmt.Errorf("%w: released by force", ErrLeaseLost))
	}
	return o.base.ForceRelease(ctx)
}
