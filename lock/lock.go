// Package lock provides distributed locks on Redis. Most services want [NewFenced] and [Do].
//
// The locks are also simrun's references. Each fixes a flaw of the one before it, and the file
// of its name shows what it adds:
//
//   - [NewNaive]: SET NX PX, released by a plain DEL.
//   - [NewToken]: SET NX PX with a random token, released by compare-and-delete.
//   - [NewWatchdog]: a reentrant lock in a hash, renewed until it is released. It also stops its holder
//     when it learns of a loss; Redisson's RLock only renews.
//   - [NewCapped]: a watchdog that gives up after a number of renewals.
//   - [NewGuarded]: a watchdog that also tracks its lease on its own clock.
//   - [NewFenced]: a guarded lock that hands out fencing tokens.
//
// There are also [NewFair], a fenced lock with a queue, and [NewRedlock], a
// guarded lock over several independent servers.
//
// A lock may be a package variable and used by any number of goroutines: each
// acquisition excludes all others. To enter a lock again while holding it, pass on an
// [Owner]. [Do] runs a function under a lock.
//
// Goals: a library that a service can import as it is, on any
// redis.UniversalClient (single node, Sentinel or Cluster), with precise errors.
// Non-goals: any knowledge of simulation: this package imports nothing else of simrun.
//
// # Protocol
//
// From watchdog on, the lock is a hash with an expiry. Its only field is the id of one acquisition.
// One script each acquires, renews and releases it. The release also publishes a message, at
// which the waiters ask again. These rules hold whichever messages are lost, late or repeated:
//
//   - Only the reply to its own request makes a client the holder.
//   - A renewal or release changes the lock only if it carries the caller's id.
//   - No renewal or extension shortens the key's life.
//   - A second copy of a command takes the lock from nobody. If a request may still be on its way,
//     the release leaves a tombstone, which refuses that id for a minute.
//   - A guarded holder counts its lease from before it sent the request, so its lease ends before
//     its key does.
//   - One script draws the fencing token and then writes the key.
//   - A message is only a hint. Without one, a waiter asks again when the key is due to expire, and
//     at the latest after a tenth of the lease, but from 0.1 to 3 s.
//   - Waiters leave nothing in Redis, so a dead one delays nobody. Only [Fair] has a queue.
//
// # Optional methods
//
// Locks and leases may offer more than [Locker] and [Lease]. Call [Extend], [Held],
// [Cause] and [TimeLeft], or use a type assertion:
//
//	           naive  token  watchdog to fenced, fair  redlock
//	lock:
//	Trier        x      x      x                         x
//	Lifetimer    x      x      x
//	Forcer                     x
//	lease:
//	Extender            x      x                         x
//	Checker             x      x                         x
//	Causer                     x                         x
//	Timer                      x                         x
package lock

import (
	"context"
	"errors"
	"time"
)

// Locker is a lock on one key. Make it once, share it between goroutines, and pass it to [Do];
// or call Acquire and release the lease yourself. Each acquisition excludes all others, also
// within one goroutine: see [Owner] for re-entrance. simrun can test any Locker.
type Locker interface {
	// Acquire blocks until the lock is held or ctx is done. It fails with
	// [ErrNotAcquired] if another owner held the lock for the whole wait, and
	// with [ErrNoAnswer] if Redis did not answer the last attempt. If ctx ended
	// the wait, its error is joined to these, or is returned alone if ctx ended
	// before Redis said anything.
	//
	// ctx limits only the wait, not the lease. In this package, a failed Acquire gives up
	// what it may have taken, and waits up to a second for that.
	Acquire(ctx context.Context) (Lease, error)
}

// Lease is one acquisition of a lock.
type Lease interface {
	// Lost is closed when the holder learns that it no longer holds the lock.
	// It is nil if the strategy never detects a loss. Release does not close it.
	Lost() <-chan struct{}
	// Fence returns the fencing token, which grows with every acquisition of
	// the same key and is above 0, or 0 if the strategy has none.
	Fence() int64
	// Release gives the lock up. It fails with [ErrNotHeld] if this lease no
	// longer holds it, and with [ErrNoAnswer] if Redis did not confirm the release; then it
	// may be called again.
	//
	// In this package, the end of ctx never stops a release. Release waits one more second
	// (5 s if ctx had ended before the call), and then goes on in the background. A command in
	// progress can hold it up for the client's read timeout; [WithReleaseWait] is a strict bound.
	Release(ctx context.Context) error
}

// Trier is a lock that can be tried without waiting.
type Trier interface {
	// TryAcquire tries once. It fails with [ErrNotAcquired] if another owner
	// holds the lock.
	TryAcquire(ctx context.Context) (Lease, error)
}

// Lifetimer is a lock that reports how long its key will live.
type Lifetimer interface {
	// TTL returns the key's remaining life, whoever holds the lock: 0 if there
	// is no key, negative if the key has no expiry.
	TTL(ctx context.Context) (time.Duration, error)
}

// Forcer is a lock that can be taken away from its holder.
type Forcer interface {
	// ForceRelease deletes the key, whoever holds it, and reports whether it
	// existed. The holder notices at its next renewal. One call removes at most one
	// holder, even if go-redis resends the command.
	ForceRelease(ctx context.Context) (bool, error)
}

// Extender is a lease whose life can be extended.
type Extender interface {
	// Extend makes the key live for at least d from now. It never shortens the
	// key's life. It fails with [ErrNotHeld] if this lease no longer holds the
	// lock. It does not count as a renewal of a capped lease.
	Extend(ctx context.Context, d time.Duration) error
}

// Checker is a lease that can ask Redis whether it holds the lock.
type Checker interface {
	// Held reports whether the lease still held the lock when Redis answered. It may have
	// lost it since, so this guards no write: a fencing token does.
	Held(ctx context.Context) (bool, error)
}

// Causer is a lease that knows why it was lost.
type Causer interface {
	// Cause returns nil until Lost is closed, and then an error that wraps
	// [ErrLeaseLost] or [ErrRenewalCapped].
	Cause() error
}

// Timer is a lease that knows how long it lasts.
type Timer interface {
	// TimeLeft returns how long the holder may rely on its lease if it is not
	// renewed again; 0 once it is over.
	TimeLeft() time.Duration
}

// The errors of this package; use errors.Is to tell them apart.
var (
	// ErrNotAcquired: another owner holds the lock.
	ErrNotAcquired = errors.New("lock not acquired: somebody else holds it")
	// ErrNoAnswer: Redis could not be reached, or answered with an error, which
	// is joined to this one.
	ErrNoAnswer = errors.New("no answer from redis")
	// ErrNotHeld: the lock is not, or no longer, held by this lease.
	ErrNotHeld = errors.New("lock not held by this owner")
	// ErrNotReleased: [Do] or [TryDo] ran the work, and then the release failed. The error also
	// wraps [ErrNoAnswer], or [ErrNotHeld] if the lease had ended before.
	ErrNotReleased = errors.New("the work ran, but the release failed")
	// ErrNil: a lock, a lease or a function is nil.
	ErrNil = errors.New("nil argument")
	// ErrLeaseLost: the lease ended while its holder still needed it.
	ErrLeaseLost = errors.New("lease lost")
	// ErrRenewalCapped: the lease was renewed as often as it may be.
	ErrRenewalCapped = errors.New("lease reached its renewal cap")
	// ErrInvalidOption: a constructor refused its arguments. The text of the
	// error names the option.
	ErrInvalidOption = errors.New("invalid lock option")
)
