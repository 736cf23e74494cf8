package forms

import (
	"context"
	"errors"
	"time"

	"github.com/redis/go-redis/v9"
)

// unlockOnce ends the hold first, so that a failed release leaves neither renewals nor state.
func (l *Lock) unlockOnce(ctx context.Context) error {
	h := l.hold
	if h == nil {
		return ErrNotHeld
	}
	l.hold = nil
	h.stop()
	return l.release(ctx, h.token)
}

// releaseDetached releases even if the caller's context has ended. In an outage the caller waits
// for a second, and the retries go on in the background.
func (l *Lock) releaseDetached(ctx context.Context, token string) error {
	done := make(chan error, 1)
	go func() { done <- l.remove(context.WithoutCancel(ctx), token) }()
	select {
	case err := <-done:
		return err
	case <-time.After(time.Second):
		return ErrPending
	}
}

// leaveClaim leaves the key to expire, so that it also keeps out the servers whose timers fire after
// the job has ended.
func (l *Lock) leaveClaim(context.Context, string) error {
	return nil
}

// removeWithRetries tries until Redis answers, for at most one lease. The key has expired by then.
func (l *Lock) removeWithRetries(ctx context.Context, token string) error {
	ctx, cancel := context.WithTimeout(ctx, l.lease)
	defer cancel()
	for pause := retryPause; ; pause = min(2*pause, time.Second) {
		switch freed, err := l.free(ctx, token); {
		case freed:
			l.announce(ctx)
			return nil
		case err == nil:
			return ErrLost
		case errors.Is(err, redis.ErrClosed) || sleep(ctx, pause) != nil:
			return err
		}
	}
}

// wakeNobody suits waiters that poll. A lock whose waiters subscribe has publish in its place.
func (l *Lock) wakeNobody(context.Context) {}

// deleteIfOwner compares and deletes in one step. The receipt is only for a release that reports
// a loss (release-hides-loss): with it, a repeated release does not take its own success for one.
func (l *Lock) deleteIfOwner(ctx context.Context, token string) (bool, error) {
	const script = `
		if redis.call('GET', KEYS[1]) == ARGV[1] then
			redis.call('DEL', KEYS[1])
			redis.call('SET', KEYS[2], 1, 'PX', ARGV[2])
		end
		return redis.call('EXISTS', KEYS[2])`
	return l.eval(ctx, script, []string{l.key, l.receipt(token)}, token, l.lease.Milliseconds()).Bool()
}

// receipt names the key that records the release of a token.
func (l *Lock) receipt(token string) string { return beside(l.key, "released:"+token) }
