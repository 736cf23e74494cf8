package forms

import (
	"context"
	"errors"
	"math/rand/v2"
	"time"

	"github.com/redis/go-redis/v9"
)

// The errors of a lock, beside those of Redis and of the caller's context.
var (
	ErrHeld    = errors.New("this Lock is already held")
	ErrNotHeld = errors.New("this Lock is not held")
	ErrLost    = errors.New("the lock was lost before its release")
	ErrPending = errors.New("the release is not confirmed, and continues in the background")
	ErrClosed  = errors.New("the lock is closed")
)

// retryPause is the first pause after a renewal or a release has failed.
const retryPause = 100 * time.Millisecond

// Config describes a lock. All clients of a key must agree on Lease and the options, except that
// some may be readers and others writers.
type Config struct {
	// Redis should have ContextTimeoutEnabled. Otherwise go-redis lets a request that is under way
	// outlast the caller's deadline, until its ReadTimeout.
	Redis  redis.UniversalClient
	Key    string         // in a Cluster, it may have braces only as a hash tag
	Lease  time.Duration  // at least a second, and 100 times the latency
	Jitter func() float64 // in [0,1); nil means rand.Float64

	Replica redis.UniversalClient // only a wrong form reads it

	Fenced    bool // give each writer a fencing token
	Subscribe bool // wake the waiters at each release
	Fair      bool // serve the waiters in order
	Reentrant bool // let the holder lock again
	Claim     bool // keep the key after the release, for a job that runs once in each period
	Side      Side
}

// Lock is one client's lock. Only Close may be called from another goroutine.
type Lock struct {
	parts
	rdb     redis.UniversalClient
	replica redis.UniversalClient
	key     string
	lease   time.Duration
	jitter  func() float64

	open context.Context // ends with Close
	shut context.CancelFunc

	hold  *hold // nil unless the lock is held
	depth int   // entries beyond the first
	fence int64
}

// step is one exchange with Redis. It reports whether the token owned the lock, or got it.
type step func(ctx context.Context, token string) (bool, error)

// attempt is one try to get the lock.
type attempt func(ctx context.Context) (won bool, err error)

// parts are the replaceable functions of a lock. An option or a wrong form replaces some of them.
type parts struct {
	start                 func(context.Context) error
	lock, unlock, acquire func(context.Context) error
	do                    func(context.Context, Work) error
	close                 func() error
	lost                  func() <-chan struct{}

	eval               func(ctx context.Context, script string, keys []string, args ...any) *redis.Cmd
	take, extend, free step
	owns               step
	confirm            step // follows a successful take

	wait    func(context.Context, attempt) error
	pause   func(tries int) time.Duration
	try     attempt
	token   func() string
	enter   func(ctx context.Context, token string, sent time.Time) bool
	cleanUp func(ctx context.Context, token string)

	begin    func(ctx context.Context, token string, sent time.Time) *hold
	deadline func(sent time.Time) time.Time
	keep     func(h *hold, sent time.Time)
	renew    func(*hold) (next time.Time)

	release  func(ctx context.Context, token string) error
	remove   func(ctx context.Context, token string) error
	announce func(context.Context)

	channel func() string
	isFirst func(ctx context.Context, ticket string) (bool, error)
	draw    func(ctx context.Context, token string) (fence int64, err error)
}

// New returns a lock made of the right forms.
func New(c Config) *Lock {
	l := &Lock{rdb: c.Redis, replica: c.Replica, key: c.Key, lease: c.Lease, jitter: c.Jitter}
	if l.jitter == nil {
		l.jitter = rand.Float64
	}
	l.open, l.shut = context.WithCancel(context.Background())
	l.parts = parts{
		lock: l.lockOnce, unlock: l.unlockOnce, close: l.stopHolder, lost: l.lossChannel, do: l.lockAround,
		eval: l.runScript, take: l.setIfFree, extend: l.extendIfOwner, free: l.deleteIfOwner, owns: l.hasToken,
		wait: l.poll, pause: l.backOff, try: l.tryOnce, token: l.randomToken, enter: l.enterIfInTime, cleanUp: l.removeLater,
		begin: l.beginHold, deadline: l.withMargin, keep: l.keepRenewing, renew: l.renewOnce,
		release: l.releaseDetached, remove: l.removeWithRetries,
		channel: l.channelOfKey, isFirst: l.firstInLine, draw: l.countIfOwner,
		acquire: l.waitAndTry, confirm: l.noSecondStep, announce: l.wakeNobody, start: l.keepKey,
	}
	if c.Fenced && c.Side != Reader {
		l.confirm = l.drawFence
	}
	if c.Subscribe {
		l.wait, l.announce = l.listen, l.publish
	}
	if c.Fair {
		l.acquire = l.waitInLine
	}
	if c.Reentrant {
		l.lock, l.unlock = l.lockAgain, l.unlockLast
	}
	if c.Claim {
		l.release = l.leaveClaim
	}
	switch c.Side {
	case Writer:
		l.take = l.setIfNoReader
	case Reader:
		l.take, l.extend, l.free, l.owns = l.addReader, l.extendReader, l.removeReader, l.isReader
	}
	return l
}

// Start runs when the process starts. It is optional.
func (l *Lock) Start(ctx context.Context) error { return l.start(ctx) }

// keepKey cleans nothing up. Another process may hold the lock, and the key of a dead one expires.
func (l *Lock) keepKey(context.Context) error { return nil }

// Lock waits until it has the lock, the context ends, or a request fails.
func (l *Lock) Lock(ctx context.Context) error { return l.lock(ctx) }

// Unlock releases the lock, even if the context has ended. It takes at most a second.
func (l *Lock) Unlock(ctx context.Context) error { return l.unlock(ctx) }

// Lost returns a channel that is closed when the holder must stop working. Call it after Lock, and again
// before each write.
func (l *Lock) Lost() <-chan struct{} { return l.lost() }

// Held asks Redis whether the lock is still held.
func (l *Lock) Held(ctx context.Context) (bool, error) {
	if l.hold == nil {
		return false, nil
	}
	return l.owns(ctx, l.hold.token)
}

// Close stops the holder, which must still call Unlock, and makes later calls of Lock fail.
func (l *Lock) Close() error { return l.close() }

// runScript calls a script by its digest, and sends the script if Redis answers NOSCRIPT.
func (l *Lock) runScript(ctx context.Context, script string, keys []string, args ...any) *redis.Cmd {
	return redis.NewScript(script).Run(ctx, l.rdb, keys, args...)
}

// beside names a further key of a lock. Redis Cluster hashes only the first {…} of a name, so this
// one is in the key's slot, whether or not the key has a hash tag of its own.
func beside(key, name string) string { return key + ":{" + key + "}:" + name }

// sleep waits for d, or until the context ends. It returns the context's error.
func sleep(ctx context.Context, d time.Duration) error {
	select {
	case <-time.After(d):
	case <-ctx.Done():
	}
	return ctx.Err()
}
