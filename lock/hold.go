package lock

import (
	"context"
	"fmt"
	"sync"
	"time"
)

// hold lasts from an acquisition to its last release or its loss. It has no goroutine:
// a timer starts one for each renewal, so a section that ends before the first one
// costs none.
type hold struct {
	*base
	id    string
	fence int64
	late  bool // copies of the acquire command may still arrive
	first entry
	start time.Time

	mu        sync.Mutex    // guards the fields below; the callers of ...Locked hold it; never held over I/O
	entries   int           // not yet released
	owed      int           // entries whose release has failed
	over      bool          // released or lost: nothing can enter it
	forfeited bool          // taken away at the cap
	lost      chan struct{} // nil until lostLocked makes it; most sections need none
	cause     error         // set before lost is closed
	believed  time.Time     // the holder may rely on its lease until then
	expiry    time.Time     // the latest time at which Redis may expire the key, if nobody else renews it
	extended  time.Time     // the end of the longest Extend; the cap does not come before it
	next      *time.Timer
	guard     *time.Timer     // nil until the first renewal, and unless the lease is timed
	capTimer  *time.Timer     // nil until the first renewal, and unless the lease is capped
	life      context.Context // nil until lifetime makes it
	endLife   context.CancelFunc
	endWork   context.CancelCauseFunc // see onLoss

	leaving  claim // counts the copies of the release
	releaser releaser
}

// admit makes the lease for a successful request; sent is when the request left. It returns nil
// if the reply came when the lease was already over.
func (b *base) admit(c *claim, fence int64, sent time.Time, late bool) *entry {
	now := time.Now()
	if b.cfg.guard && !now.Before(leaseEnd(sent, b.cfg.lease, b.cfg.margin())) {
		return nil
	}
	hd := &hold{base: b, id: c.id, fence: fence, late: late, start: now, entries: 1}
	hd.leaving.id, hd.first.hold = c.id, hd
	hd.mu.Lock()
	defer hd.mu.Unlock()
	hd.prolongLocked(sent, b.cfg.lease)
	if b.cfg.renews() {
		hd.watchLocked()
	} else {
		hd.guardLocked()
	}
	return &hd.first
}

func (hd *hold) isOver() bool {
	hd.mu.Lock()
	defer hd.mu.Unlock()
	return hd.over
}

// lifetime returns a context that ends with the hold, before its release is sent.
func (hd *hold) lifetime() context.Context {
	hd.mu.Lock()
	defer hd.mu.Unlock()
	if hd.life == nil {
		hd.life, hd.endLife = context.WithCancel(context.Background())
		if hd.over {
			hd.endLife()
		}
	}
	return hd.life
}

var (
	errKeyGone    = fmt.Errorf("%w: the key is gone or has another owner", ErrLeaseLost)
	errNotRenewed = fmt.Errorf("%w: not renewed in time", ErrLeaseLost)
	errReleased   = fmt.Errorf("%w: released before", ErrNotHeld) // so it was not lost
)

// prolongLocked notes that a command sent at sent made the key live for d. The
// holder counts from before the command was sent: Redis counts from when it
// received it, so the key cannot expire sooner.
func (hd *hold) prolongLocked(sent time.Time, d time.Duration) {
	hd.expectLocked(sent, d)
	end := leaseEnd(sent, d, driftMargin(d, hd.cfg.driftFraction, hd.cfg.driftFixed))
	if end.After(hd.believed) {
		hd.believed = end
		if hd.guard != nil && !hd.over {
			hd.guard.Reset(time.Until(end))
		}
	}
}

// expectLocked notes that a command which makes the key live for d may be applied.
func (hd *hold) expectLocked(sent time.Time, d time.Duration) {
	if end := sent.Add(d); end.After(hd.expiry) {
		hd.expiry = end
	}
}

// lose ends the hold, and informs its holder. It reports false if the hold had ended before.
func (hd *hold) lose(cause error) bool {
	hd.mu.Lock()
	lost, endWork := hd.endLocked(cause), hd.endWork
	hd.mu.Unlock()
	if !lost {
		return false
	}
	if endWork != nil {
		endWork(cause) // without the mutex: this calls the parent context, which may ask a lease for its loss
	}
	hd.cfg.emit(Lost, hd.id, hd.start, cause)
	return true
}

// endLocked ends the hold: released if cause is nil, otherwise lost. It reports
// false if the hold had ended before.
func (hd *hold) endLocked(cause error) bool {
	if hd.over {
		return false
	}
	hd.over = true
	if hd.life != nil {
		hd.endLife()
	}
	for _, t := range []*time.Timer{hd.next, hd.guard, hd.capTimer} {
		if t != nil {
			t.Stop()
		}
	}
	if cause != nil {
		hd.cause = cause
		close(hd.lostLocked())
	}
	return true
}

func (hd *hold) lostLocked() chan struct{} {
	if hd.lost == nil {
		hd.lost = make(chan struct{})
	}
	return hd.lost
}

// onLoss registers the work's cancel function, which saves [Do] a goroutine. It reports false
// if the hold is over or already has such a function.
func (hd *hold) onLoss(end context.CancelCauseFunc) bool {
	hd.mu.Lock()
	defer hd.mu.Unlock()
	if hd.over || hd.endWork != nil {
		return false
	}
	hd.endWork = end
	return true
}
