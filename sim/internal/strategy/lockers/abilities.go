package lockers

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/lockchaos/simrun/internal/base/stack"

	"github.com/lockchaos/simrun/lock"
)

// readLocker is a read-write lock. Its Acquire is the writer's.
type readLocker interface {
	AcquireRead(context.Context) (lock.Lease, error)
}

// AcquireRead takes a lock for reading. If once, it does not wait. It fails with
// [errors.ErrUnsupported] if the lock cannot do that.
func AcquireRead(ctx context.Context, l lock.Locker, once bool) (lock.Lease, error) {
	if r, ok := l.(readLocker); ok && !once {
		return r.AcquireRead(ctx)
	}
	if r, ok := l.(interface {
		TryAcquireRead(context.Context) (lock.Lease, error)
	}); ok && once {
		return r.TryAcquireRead(ctx)
	}
	return nil, errors.ErrUnsupported
}

// HasReaders reports whether the lock has a reading side.
func HasReaders(l lock.Locker) bool {
	if declared, ok := l.(interface{ HasReaders() bool }); ok {
		return declared.HasReaders()
	}
	_, ok := l.(readLocker)
	return ok
}

// FollowsJob reports whether a hold lasts as long as its caller's context.
func FollowsJob(l lock.Locker) bool {
	f, ok := l.(interface{ FollowsJob() bool })
	return ok && f.FollowsJob()
}

// EndJob cancels the context that a hold follows, if there is one.
func EndJob(l lock.Lease) {
	if j, ok := l.(interface{ EndJob() }); ok {
		j.EndJob()
	}
}

// WrapsWork reports whether the lock runs the work in a callback or a block. Its leases then are [Fallible].
func WrapsWork(l lock.Locker) bool {
	w, ok := l.(interface{ WrapsWork() bool })
	return ok && w.WrapsWork()
}

// ErrWorkSkipped is the refusal of a handler that has returned without an error and without running its work.
var ErrWorkSkipped = fmt.Errorf("%w", lock.ErrNotAcquired)

// AmbiguousTimeout is a network error, unless Redis has refused the acquire that fails with it.
type AmbiguousTimeout interface {
	error
	AsRefusal() error
}

// ErrWorkFailed is the error of work that fails. An exception has its text.
var ErrWorkFailed = errors.New("simrun let the work fail")

// Fallible is a lease whose work can fail.
type Fallible interface {
	// Fail replaces Release. It also returns the stack of the code that has called the work.
	// how is the Detail of the event [history.WorkFailed].
	Fail(ctx context.Context, how string) (stack string, err error)
	// Survives reports whether the process would outlive a panic of the work.
	Survives() bool
}

// WorkCaller returns where the code around the work has called it, or nil.
func WorkCaller(l lock.Lease) *stack.Site {
	if w, ok := l.(interface{ WorkCaller() *stack.Site }); ok {
		return w.WorkCaller()
	}
	return nil
}

// CalledAgain reports whether the code around the work has called it again after it had returned, and with which
// stack. Ask after the release.
func CalledAgain(l lock.Lease) (stack string, again bool) {
	if all, ok := l.(*leases); ok {
		for _, one := range all.held {
			if stack, again = CalledAgain(one); again {
				break
			}
		}
	} else if w, ok := l.(interface{ CalledAgain() (string, bool) }); ok {
		stack, again = w.CalledAgain()
	}
	return stack, again
}

// HasLost reports whether [AskLost] may call the lock's Go code.
func HasLost(l lock.Locker) bool {
	if declared, ok := l.(interface{ HasLost() bool }); ok {
		return declared.HasLost()
	}
	return !IsForeign(l) && InterpreterOf(l) == nil
}

// AskLost asks a lease anew whether it is lost. A lock may compare its clock only then.
func AskLost(l lock.Lease) <-chan struct{} {
	if a, ok := l.(interface{ AskLost() <-chan struct{} }); ok {
		return a.AskLost()
	}
	return l.Lost()
}

// Foreign is a lock that runs in an interpreter.
type Foreign interface {
	// Stack returns where its running call stands, in the format of a goroutine's stack, or "".
	Stack() string
	// Uncancelled names the calls that the end of their context does not reach.
	Uncancelled() []string
}

// GoProcess is a [Foreign] lock in Go. Its process has the Redis clients and the goroutines.
type GoProcess interface {
	// Occupy is [Occupy] for those clients.
	Occupy(time.Duration)
	CloseClients()
	// HasOwnClient reports whether the lock uses none of them.
	HasOwnClient() bool
	// Leftovers returns a dump of the goroutines that uses of the process's locks have left.
	Leftovers() string
}

// ProcessOf returns the process of a Go lock, or nil if it has none.
func ProcessOf(l lock.Locker) (p GoProcess) {
	if parts := foreignParts(l); len(parts) > 0 {
		p, _ = parts[0].(GoProcess)
	}
	return p
}

// foreignParts returns the locks of which l consists, if they run in an interpreter.
func foreignParts(l lock.Locker) (parts []Foreign) {
	if all, ok := l.(several); ok {
		for _, one := range all.locks {
			parts = append(parts, foreignParts(one)...)
		}
	}
	if f, ok := l.(Foreign); ok {
		parts = append(parts, f)
	}
	return parts
}

// IsForeign reports whether the lock runs in an interpreter.
func IsForeign(l lock.Locker) bool { return len(foreignParts(l)) > 0 }

// ForeignStack is [Foreign.Stack] for any lock.
func ForeignStack(l lock.Locker) (stack string) {
	for _, f := range foreignParts(l) {
		stack += f.Stack()
	}
	return stack
}

// Uncancelled is [Foreign.Uncancelled] for any lock.
func Uncancelled(l lock.Locker) []string {
	if parts := foreignParts(l); len(parts) > 0 {
		return parts[0].Uncancelled()
	}
	return nil
}
