package lock

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/redis/go-redis/v9"
)

// Token is a [Naive] lock that cannot free another holder's key: each acquisition stores a token
// of its own, which the release compares. It is the single-server lock of the Redis documentation.
//
// It is not renewed and not reentrant, and detects a loss only when it is asked or released.
// If the reply to SET is lost, go-redis resends the command, which the lock's own key then
// refuses; the key stays until it expires. The key also stays if Acquire gives up and its
// cleanup overtakes the SET. If the reply to a release is lost, the
// resent copy finds no key and Release fails with [ErrNotHeld], which [Do] takes for a loss.
//
// Release uses DELEX on Redis 8.4 and DELIFEQ on Valkey 9.
// A client finds that out with its first release. Older servers get a script.
type Token struct {
	plain
	deleter *deleter
}

// NewToken makes a token lock. It fails with [ErrInvalidOption].
func NewToken(rdb redis.UniversalClient, key string, opts ...Option) (*Token, error) {
	cfg, err := newConfig(rdb, key, policy{plain: true}, opts)
	if err != nil {
		return nil, err
	}
	return &Token{plain: plain{rdb, cfg}, deleter: deleterOf(rdb)}, nil
}

// Acquire polls for the lock; see [Locker].
func (t *Token) Acquire(ctx context.Context) (Lease, error) { return t.take(ctx, false) }

// TryAcquire tries once.
func (t *Token) TryAcquire(ctx context.Context) (Lease, error) { return t.take(ctx, true) }

func (t *Token) take(ctx context.Context, once bool) (Lease, error) {
	if t == nil || t.rdb == nil {
		return nil, errNilLock
	}
	l := &tokenLease{plainLease: plainLease{lock: t.plain, claim: claim{id: t.cfg.newID()}}, deleter: t.deleter}
	doubtful, err := l.acquire(ctx, once)
	if err == nil {
		return l, nil
	}
	if doubtful {
		l.release(l.delete).undo(ctx)
	}
	return nil, err
}

type tokenLease struct {
	plainLease
	deleter *deleter
}

// Release deletes the key if it carries this lease's token; see [Lease].
func (l *tokenLease) Release(ctx context.Context) error { return l.releaseBy(ctx, l.delete) }

func (l *tokenLease) delete(ctx context.Context) (held bool, err error) {
	held, err = l.deleter.delete(ctx, l.lock.rdb, l.lock.cfg.key, l.claim.id)
	if isOverwritten(err) { // the lease is over, and a renewed lock has taken the key
		return false, nil
	}
	return held, err
}

// Held asks Redis whether the key carries this lease's token.
func (l *tokenLease) Held(ctx context.Context) (bool, error) {
	token, err := readScript.Run(ctx, l.lock.rdb, []string{l.lock.cfg.key}).Text()
	switch {
	case errors.Is(err, redis.Nil), isOverwritten(err):
		return false, nil
	case err != nil:
		return false, fmt.Errorf("look at lock %q: %w", l.lock.cfg.key, callError(ctx, err))
	}
	return token == l.claim.id, nil
}

// Extend implements [Extender]. It needs a script: a late copy of SET IFEQ could shorten the lease.
func (l *tokenLease) Extend(ctx context.Context, d time.Duration) error {
	if d < time.Millisecond {
		return fmt.Errorf("extend lock %q: %v is shorter than 1ms", l.lock.cfg.key, d)
	}
	held, err := tokenExtendScript.Eval(ctx, l.lock.rdb, []string{l.lock.cfg.key}, l.claim.id, d.Milliseconds()).Bool()
	if err != nil && !isOverwritten(err) {
		return fmt.Errorf("extend lock %q: %w", l.lock.cfg.key, callError(ctx, err))
	}
	if !held {
		return fmt.Errorf("extend lock %q: %w", l.lock.cfg.key, ErrNotHeld)
	}
	return nil
}
