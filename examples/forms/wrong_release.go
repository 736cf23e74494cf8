package forms

import (
	"context"
	"errors"
	"time"
)

// deleteAnyKey has the defect unchecked-release. It replaces deleteIfOwner.
func (l *broken) deleteAnyKey(ctx context.Context, _ string) (bool, error) {
	n, err := l.rdb.Del(ctx, l.key).Result()
	return n == 1, err
}

// checkThenDelete has the defect check-then-delete. It replaces deleteIfOwner.
func (l *broken) checkThenDelete(ctx context.Context, token string) (bool, error) {
	if owner, err := l.rdb.Get(ctx, l.key).Result(); owner != token {
		return false, unlessNil(err)
	}
	n, err := l.rdb.Del(ctx, l.key).Result() // the key may have changed hands by now
	return n == 1, err
}

// deleteAcrossSlots has the defect cross-slot. It replaces deleteIfOwner; see also receipt.
func (l *broken) deleteAcrossSlots(ctx context.Context, token string) (bool, error) {
	const script = `
		if redis.call('GET', KEYS[1]) == ARGV[1] then
			redis.call('DEL', KEYS[1])
			redis.call('SET', KEYS[2], 1, 'PX', ARGV[2])
		end
		return redis.call('EXISTS', KEYS[2])`
	receipt := l.key + ":released:" + token // without a hash tag
	return l.eval(ctx, script, []string{l.key, receipt}, token, l.lease.Milliseconds()).Bool()
}

// deleteIfReplicaAgrees has the defect stale-read. It replaces deleteIfOwner.
func (l *broken) deleteIfReplicaAgrees(ctx context.Context, token string) (bool, error) {
	if owner, err := l.replica.Get(ctx, l.key).Result(); owner != token { // it may not have the key yet
		return false, unlessNil(err)
	}
	return l.deleteIfOwner(ctx, token)
}

// deleteAndRecord has the defect key-leak. It replaces deleteIfOwner.
func (l *broken) deleteAndRecord(ctx context.Context, token string) (bool, error) {
	const script = `
		if redis.call('GET', KEYS[1]) == ARGV[1] then
			redis.call('DEL', KEYS[1])
			redis.call('SET', KEYS[2], 1) -- stays for ever
		end
		return redis.call('EXISTS', KEYS[2])`
	return l.eval(ctx, script, []string{l.key, l.receipt(token)}, token).Bool()
}

// deleteAndMisread has the defect wrong-answer. It replaces deleteIfOwner.
func (l *broken) deleteAndMisread(ctx context.Context, token string) (bool, error) {
	const script = `return redis.call('GET', KEYS[1]) == ARGV[1] and redis.call('DEL', KEYS[1]) or 0`
	reply, err := l.eval(ctx, script, []string{l.key}, token).Result()
	return reply == 1, err // the reply is an int64, which never equals an int
}

// removeOnce has the defect release-not-retried. It replaces removeWithRetries; see also releaseDetached, deleteIfOwner.
func (l *broken) removeOnce(ctx context.Context, token string) error {
	freed, err := l.free(ctx, token)
	if err == nil && !freed {
		return ErrLost
	}
	return err // the key stays until it expires
}

// removeQuietly has the defect release-hides-loss. It replaces removeWithRetries; see also deleteIfOwner.
func (l *broken) removeQuietly(ctx context.Context, token string) error {
	for end := time.Now().Add(l.lease); ; time.Sleep(retryPause) {
		_, err := l.free(ctx, token) // "not yours" is no error
		if err == nil || time.Now().After(end) {
			return err
		}
	}
}

// releaseUnderContext has the defect release-under-ended-context. It replaces releaseDetached; see also removeWithRetries.
func (l *broken) releaseUnderContext(ctx context.Context, token string) error {
	return l.remove(ctx, token) // go-redis sends nothing under a cancelled context
}

// unlockWithNewToken has the defect release-leaves-key. It replaces unlockOnce.
func (l *broken) unlockWithNewToken(ctx context.Context) error {
	l.hold.stop()
	l.hold = nil
	return l.release(ctx, l.token()) // not the token of this hold
}

// unlockThenForget has the defect release-keeps-state. It replaces unlockOnce.
func (l *broken) unlockThenForget(ctx context.Context) error {
	l.hold.stop()
	if err := l.release(ctx, l.hold.token); err != nil {
		return err // l.hold stays, so each later Lock returns ErrHeld
	}
	l.hold = nil
	return nil
}

// unlockFirst has the defect early-release. It replaces unlockLast.
func (l *broken) unlockFirst(ctx context.Context) error {
	l.depth = 0
	return l.unlockOnce(ctx) // the outer entries still count on the lock
}

// closeAndRelease has the defect close-frees-key. It replaces stopHolder.
func (l *broken) closeAndRelease() error {
	l.shut()
	if h := l.hold; h != nil {
		return l.release(context.Background(), h.token) // the holder needs time to stop
	}
	return nil
}

// clearStaleKey has the defect start-resets-key. It replaces keepKey.
func (l *broken) clearStaleKey(ctx context.Context) error {
	return l.rdb.Del(ctx, l.key).Err() // "we have only just started, so this key is a leftover"
}

// deleteClaim has the defect claim-released. It replaces leaveClaim; see also releaseDetached.
func (l *broken) deleteClaim(ctx context.Context, token string) error {
	return l.releaseDetached(ctx, token) // "the job is done, so the lock is free"
}

// saveAndRelease has the defect data-in-key. It replaces releaseDetached.
func (l *broken) saveAndRelease(ctx context.Context, token string) error {
	err := l.rdb.Set(ctx, l.key, "the result", 0).Err() // this key is the lock, so the result needs another
	return errors.Join(err, l.releaseDetached(ctx, token))
}
