package lock

import (
	"context"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/redis/go-redis/v9"
)

// Naive is the lock of many introductory articles: SET NX PX, and a plain DEL. It
// is here to be shown broken.
//
// It is not renewed, its release deletes the key even if another owner holds it,
// and it never detects a loss. It is not reentrant. If the reply to SET is lost,
// go-redis resends the command, which the lock's own key then refuses; the key
// stays until it expires.
type Naive struct{ plain }

// NewNaive makes a naive lock. It fails with [ErrInvalidOption].
func NewNaive(rdb redis.UniversalClient, key string, opts ...Option) (*Naive, error) {
	cfg, err := newConfig(rdb, key, policy{plain: true}, opts)
	if err != nil {
		return nil, err
	}
	return &Naive{plain{rdb, cfg}}, nil
}

// Acquire polls for the lock; see [Locker].
func (n *Naive) Acquire(ctx context.Context) (Lease, error) { return n.take(ctx, false) }

// TryAcquire tries once.
func (n *Naive) TryAcquire(ctx context.Context) (Lease, error) { return n.take(ctx, true) }

func (n *Naive) take(ctx context.Context, once bool) (Lease, error) {
	if n == nil || n.rdb == nil {
		return nil, errNilLock
	}
	l := &naiveLease{plainLease{lock: n.plain, claim: claim{id: n.cfg.owner}}}
	if _, err := l.acquire(ctx, once); err != nil {
		return nil, err
	}
	return l, nil
}

type naiveLease struct{ plainLease }

// Release deletes the key, whoever holds it. It fails only if Redis could not be reached.
func (l *naiveLease) Release(ctx context.Context) error {
	return l.releaseBy(ctx, func(ctx context.Context) (bool, error) { return true, l.lock.rdb.Del(ctx, l.lock.cfg.key).Err() })
}

// plain is a lock in a string key. [Token] acquires it in the same way.
type plain struct {
	rdb redis.UniversalClient
	cfg *config
}

// acquire sets the key to the lease's id, with pauses between attempts, or tries just once.
// doubtful reports that a failed attempt may have been applied nevertheless.
func (l *plainLease) acquire(ctx context.Context, once bool) (doubtful bool, err error) {
	p := l.lock
	w := newWaiting(ctx, p.cfg)
	defer w.cancel()
	begun := p.cfg.now()
	for n := 0; !w.ended(); n++ {
		before := l.claim.copies.Load()
		ok, err := p.rdb.SetNX(withReplyGrace(w.ctx), p.cfg.key, &l.claim, p.cfg.lease).Result()
		if ok {
			l.start = p.cfg.now()
			l.lock.cfg.emit(Acquired, l.claim.id, begun, nil)
			return false, nil
		}
		if err != nil {
			doubtful = doubtful || l.claim.copies.Load() > before
			w.noteFailure(err)
		} else {
			w.noteRefusal()
		}
		if once || isHopeless(w.failure) {
			break
		}
		w.pause(n)
	}
	err = w.err()
	l.lock.cfg.emit(Failed, l.claim.id, begun, err)
	return doubtful, err
}

// release retries send after the end of a context or a wait for the pool, but not in an outage.
func (l *plainLease) release(send func(context.Context) (bool, error)) release {
	cfg := l.lock.cfg
	return release{cfg: cfg, client: l.lock.rdb, id: l.claim.id, send: send, retry: isLocal, expiry: time.Now().Add(cfg.lease)}
}

// TTL returns the key's remaining life; see [Lifetimer].
func (p plain) TTL(ctx context.Context) (time.Duration, error) {
	return keyTTL(ctx, p.rdb, p.cfg.key)
}

// plainLease is a lease without loss detection or fencing.
type plainLease struct {
	lock     plain
	claim    claim
	start    time.Time
	releaser releaser
	freed    atomic.Bool // a release has removed its key
}

// releaseBy is Release with the command that send sends.
func (l *plainLease) releaseBy(ctx context.Context, send func(context.Context) (held bool, err error)) error {
	held, err := l.releaser.run(ctx, l.release(send))
	switch {
	case err != nil:
		err = fmt.Errorf("release lock %q: %w", l.lock.cfg.key, noAnswer(err))
	case held:
		l.freed.Store(true)
	case l.freed.Load():
		err = fmt.Errorf("release lock %q: %w", l.lock.cfg.key, errReleased)
	default:
		err = fmt.Errorf("release lock %q: %w", l.lock.cfg.key, ErrNotHeld)
	}
	l.lock.cfg.emit(Released, l.claim.id, l.start, err)
	return err
}

// Lost returns nil: a plain lock never detects a loss.
func (*plainLease) Lost() <-chan struct{} { return nil }

// Fence returns 0: a plain lock has no token that grows.
func (*plainLease) Fence() int64 { return 0 }
