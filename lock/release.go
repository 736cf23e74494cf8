package lock

import (
	"context"
	"errors"
	"sync/atomic"
	"time"
)

// release says how to give up what an acquisition has in Redis.
type release struct {
	cfg    *config
	client any                                          // whose cleaner runs it in the background; see keeper
	id     string                                       // of the acquisition
	send   func(context.Context) (held bool, err error) // one try
	retry  func(error) bool                             // whether another try can help
	expiry time.Time                                    // of the key; later tries are pointless

	outlastsContext bool // send goes on after its context has ended

	finished func() // called when the cleaner is done with it; may be nil
}

// releaser carries out the release of one lease. The caller's context decides how long the
// caller waits, never whether the lock is freed.
type releaser struct {
	abandoned atomic.Pointer[pending] // the last caller stopped waiting for it
}

// pending is a release that runs in the background.
type pending struct {
	release
	values  context.Context // the caller's, without its end
	isUndo  bool            // it cleans up after a failed acquire
	cleaner *cleaner
	done    chan struct{}
	last    atomic.Pointer[outcome] // of the latest try

	// The cleaner orders its retries by these.
	tries  int
	queued time.Time
}

type outcome struct {
	held bool
	err  error
}

var errPending = errors.New("the release goes on in the background")

// run releases, or waits for the release that an earlier call began.
func (rr *releaser) run(ctx context.Context, r release) (held bool, err error) {
	if hasEnded(ctx) {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(context.WithoutCancel(ctx), lateRelease-undoWait)
		defer cancel()
	}
	p := rr.abandoned.Swap(nil)
	if p == nil || p.failed() {
		// The first try needs no goroutine, unless the wait for it must be cut short.
		needsCut := r.cfg.releaseWait > 0 || r.outlastsContext && ctx.Done() != nil
		if !needsCut {
			if held, err = r.send(withReplyGrace(ctx)); err == nil || !r.retry(err) {
				return held, err
			}
		}
		p = r.start(ctx, err)
	}
	if !p.wait(ctx, r.cfg.releaseWait) {
		rr.abandoned.Store(p)
		return false, errors.Join(p.last.Load().err, errPending)
	}
	o := p.last.Load()
	return o.held, o.err
}

// undo releases what a failed Acquire may have taken, and waits for at most undoWait.
func (r release) undo(ctx context.Context) {
	if p := r.startUndo(ctx); p != nil {
		p.wait(context.Background(), undoWait)
	}
}

// startUndo is undo without the wait. It returns nil if waiting is pointless.
func (r release) startUndo(ctx context.Context) *pending {
	p := r.newPending(ctx, nil)
	p.isUndo = true
	if !p.cleaner.addUndo(p) {
		return nil
	}
	return p
}

// start tries in the background until Redis answers or the key has expired. failure is the error of
// an earlier try, or nil.
func (r release) start(ctx context.Context, failure error) *pending {
	if isContextError(failure) {
		failure = nil // the caller's context says nothing about Redis
	}
	p := r.newPending(ctx, failure)
	if failure == nil {
		go p.cleaner.try(p)
	} else {
		p.cleaner.addRetry(p)
	}
	return p
}

func (r release) newPending(ctx context.Context, failure error) *pending {
	p := &pending{release: r, values: context.WithoutCancel(ctx), cleaner: useCleaner(r.client), done: make(chan struct{})}
	p.last.Store(&outcome{err: failure})
	return p
}

func (p *pending) sendOnce() error {
	ctx, cancel := context.WithTimeout(p.values, max(time.Until(p.expiry), lateRelease+time.Millisecond))
	defer cancel()
	held, err := p.send(ctx)
	p.last.Store(&outcome{held, err})
	p.tries++
	return err
}

// failed reports whether the release has ended without an answer from Redis.
func (p *pending) failed() bool {
	if !isClosed(p.done) {
		return false
	}
	err := p.last.Load().err
	return err != nil && !errors.Is(err, errReplyLost)
}

// wait reports whether the release ended in time: within bound, unless that is 0, and within
// undoWait after the end of ctx.
func (p *pending) wait(ctx context.Context, bound time.Duration) bool {
	var limit, grace <-chan time.Time
	if bound > 0 {
		limit = time.After(bound)
	}
	for ended := ctx.Done(); ; {
		select {
		case <-p.done:
			return true
		case <-ended:
			ended, grace = nil, time.After(undoWait)
		case <-grace:
			return false
		case <-limit:
			return false
		}
	}
}
