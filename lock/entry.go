package lock

import (
	"context"
	"errors"
	"fmt"
	"time"
)

// entry is one acquisition: the lease that its holder gets. Only a re-entrant owner
// has several entries of one hold.
type entry struct {
	hold *hold

	// Guarded by the hold's mutex:
	released bool
	owed     bool // its release has failed, and was not tried again
	tooLate  bool // its release has found the key gone
}

// reenter enters the hold again. It returns neither an entry nor an error if the
// hold is over.
func (hd *hold) reenter(ctx context.Context, sent time.Time) (*entry, error) {
	hd.mu.Lock()
	count := hd.entries + 1
	hd.mu.Unlock()
	_, err := hd.unlessLost(ctx, func(ctx context.Context) (bool, error) { return hd.store.recount(ctx, hd.id, count) })
	if err != nil {
		return nil, err
	}
	hd.mu.Lock()
	defer hd.mu.Unlock()
	if hd.over {
		return nil, nil
	}
	hd.entries++
	hd.prolongLocked(sent, hd.cfg.lease)
	return &entry{hold: hd}, nil
}

// unlessLost calls ask, and ends the hold if the answer is "not held". It returns "not held" as
// soon as the lease is lost, so that the holder can stop working; ask may still be running.
func (hd *hold) unlessLost(ctx context.Context, ask func(context.Context) (held bool, err error)) (bool, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	got := make(chan outcome, 1)
	go func() {
		held, err := ask(ctx)
		got <- outcome{held, err}
	}()
	select {
	case a := <-got:
		if a.err == nil && !a.held {
			hd.lose(errKeyGone)
		}
		return a.held, a.err
	case <-hd.first.Lost():
	}
	select {
	case a := <-got: // both at once
		return a.held, a.err
	default:
		return false, nil
	}
}

// Lost is closed when the holder learns that it no longer holds the lock. All
// leases of one hold share it.
func (e *entry) Lost() <-chan struct{} {
	e.hold.loseIfExpired()
	e.hold.mu.Lock()
	defer e.hold.mu.Unlock()
	return e.hold.lostLocked()
}

// Fence returns the fencing token of the hold, or 0 if the strategy has none.
func (e *entry) Fence() int64 { return e.hold.fence }

// Cause implements [Causer].
func (e *entry) Cause() error {
	e.hold.loseIfExpired()
	e.hold.mu.Lock()
	defer e.hold.mu.Unlock()
	return e.hold.cause
}

// TimeLeft implements [Timer]. It counts from when the last renewal was sent, less the margin for
// drift, and ends no later than the cap of a capped lease.
func (e *entry) TimeLeft() time.Duration {
	e.hold.mu.Lock()
	defer e.hold.mu.Unlock()
	if e.released || e.hold.over {
		return 0
	}
	left := time.Until(e.hold.believed)
	if e.hold.cfg.isCapped() {
		left = min(left, time.Until(e.hold.capLocked()))
	}
	return max(0, left)
}

// Release gives this lease up; the last one of a hold frees the lock. See [Lease] for its
// context and errors. If Redis refuses the release or cannot be reached, Release tries again
// until the key has expired.
//
// If the reply to a release is lost, go-redis sends it again, and Redis cannot say
// whether the first copy freed the lock: that is [ErrNoAnswer], too.
func (e *entry) Release(ctx context.Context) error {
	hd := e.hold
	left, err := e.begin()
	if err != nil {
		return err
	}
	hd.mu.Lock()
	r := release{cfg: hd.cfg, client: hd.client(), id: hd.id, expiry: hd.expiry}
	hd.mu.Unlock()
	if left > 0 {
		r.retry = isLocal // the last release makes up for other failures
		r.send = func(ctx context.Context) (bool, error) {
			return hd.unlessLost(ctx, func(ctx context.Context) (bool, error) { return hd.store.recount(ctx, hd.id, left) })
		}
		held, err := new(releaser).run(ctx, r)
		return e.finish(left, held, err)
	}
	r.retry, r.outlastsContext = isTransient, hd.hasSeveralServers()
	r.send = func(ctx context.Context) (bool, error) { return hd.leave(ctx, &hd.leaving, hd.late) }
	held, err := hd.releaser.run(ctx, r)
	err = e.finish(left, held, err)
	hd.line.released(hd)
	hd.cfg.emit(Released, hd.id, hd.start, err)
	return err
}

// begin takes the lease out of its hold, and returns how many are left in it.
func (e *entry) begin() (left int, err error) {
	hd := e.hold
	hd.mu.Lock()
	defer hd.mu.Unlock()
	if e.released {
		return 0, e.notReleasedLocked()
	}
	e.released = true
	hd.entries--
	repeated := e.owed
	if repeated {
		e.owed = false
		hd.owed--
	}
	othersInside := hd.entries > hd.owed
	switch {
	case hd.forfeited, hd.over && (othersInside || repeated):
		return 0, e.notReleasedLocked()
	case othersInside:
		return hd.entries, nil
	}
	// The last release also covers the failed ones. Their callers may never retry, and the lock
	// would be renewed for ever.
	if hd.endLocked(nil) {
		hd.line.releasing(hd)
	}
	if hd.next != nil {
		hd.next.Stop() // at the cap it waits for this release
	}
	return 0, nil
}

// finish turns Redis's answer into the result of Release; left is the result of begin.
func (e *entry) finish(left int, held bool, err error) error {
	hd := e.hold
	hd.mu.Lock()
	defer hd.mu.Unlock()
	if err != nil && !errors.Is(err, errReplyLost) { // Release may be called again
		e.released = false
		hd.entries++
		if left > 0 {
			e.owed = true
			hd.owed++
		}
	}
	switch {
	case err != nil:
		return fmt.Errorf("release lock %q: %w", hd.cfg.key, noAnswer(err))
	case held:
		return nil
	}
	e.tooLate = left == 0 // otherwise the last release has overtaken this one, or the hold has a cause
	return e.notReleasedLocked()
}

// notReleasedLocked is the error of a release that had nothing to free.
func (e *entry) notReleasedLocked() error {
	if e.tooLate || e.hold.cause != nil {
		return e.notHeldLocked("release")
	}
	return fmt.Errorf("release lock %q: %w", e.hold.cfg.key, errReleased)
}

// notHeldLocked is ErrNotHeld with the cause, if it is known.
func (e *entry) notHeldLocked(what string) error {
	if e.hold.cause == nil {
		return fmt.Errorf("%s lock %q: %w", what, e.hold.cfg.key, ErrNotHeld)
	}
	return fmt.Errorf("%s lock %q: %w: %w", what, e.hold.cfg.key, ErrNotHeld, e.hold.cause)
}

// Held implements [Checker]. A negative answer also closes Lost.
func (e *entry) Held(ctx context.Context) (bool, error) {
	hd := e.hold
	hd.mu.Lock()
	over := e.released || hd.over
	hd.mu.Unlock()
	if over {
		return false, nil
	}
	return hd.unlessLost(ctx, func(ctx context.Context) (bool, error) { return hd.holds(ctx, hd.id) })
}

// Extend implements [Extender].
func (e *entry) Extend(ctx context.Context, d time.Duration) error {
	hd, sent := e.hold, time.Now()
	if d < time.Millisecond {
		return fmt.Errorf("extend lock %q: %v is shorter than 1ms", hd.cfg.key, d)
	}
	d = d.Truncate(time.Millisecond)
	if err := e.expectExtension(sent, d); err != nil {
		return err
	}
	life := withValuesOf(ctx, hd.lifetime())
	held, err := hd.unlessLost(ctx, func(ctx context.Context) (bool, error) { return hd.renew(ctx, life, hd.id, d) })
	if err != nil {
		return fmt.Errorf("extend lock %q: %w", hd.cfg.key, callError(ctx, err))
	}
	hd.mu.Lock()
	defer hd.mu.Unlock()
	if !held {
		return e.notHeldLocked("extend")
	}
	hd.prolongLocked(sent, d)
	if end := sent.Add(d); end.After(hd.extended) {
		hd.extended = end
	}
	return nil
}

// expectExtension notes an extension that is about to be sent.
func (e *entry) expectExtension(sent time.Time, d time.Duration) error {
	e.hold.mu.Lock()
	defer e.hold.mu.Unlock()
	if e.released || e.hold.over {
		return e.notHeldLocked("extend")
	}
	e.hold.expectLocked(sent, d)
	return nil
}
