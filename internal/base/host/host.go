// Package host defines what the simulation offers to a lock that runs in an interpreter. Goroutines
// follow virtual time by themselves, but an interpreter must be told when it may run.
package host

import (
	"context"
	"errors"
	"time"

	"github.com/lockchaos/simrun/internal/base/stack"
)

// Process is one simulated client process.
type Process interface {
	// ID distinguishes the process from the others of its run.
	ID() string
	// Restarted reports whether the process replaces an earlier one.
	Restarted() bool
	// SharesHost reports whether all processes of the run are workers on one host.
	SharesHost() bool

	// Await waits for the next instant that belongs to this process alone, and for the end of any
	// pause. It reports false if the process has ended.
	Await() bool
	// LoopBlock is closed when the block of the process's event loop ends. It is nil if there is none.
	LoopBlock() <-chan struct{}
	// Rest delays a timer while the process only waits for a lock that stays taken. It ends when early receives.
	Rest(early <-chan struct{})
	// Ended is closed when the process has crashed or the run is over.
	Ended() <-chan struct{}
	// ClockOffset is the error of the process's wall clock. Unlike Env.Now, it records no reading.
	// isSkewed says that a fault has stepped the clock, even in a run that keeps the time right.
	ClockOffset() (offset time.Duration, isSkewed bool)

	// Caller returns the call into the lock that this goroutine is making, or nil.
	Caller() Call
	// As runs f, and attributes the requests that f sends to a call and a site. Both may be nil.
	As(c Call, site *stack.Site, f func())
	// ContextEnded notes, inside As, that its context has ended a command which began at a time.
	ContextEnded(ctx context.Context, began time.Time, words []string)

	// Raised notes an exception that has ended a thread, or that the code has logged. uncaught means that no
	// code has received it.
	Raised(text string, at *stack.Site, uncaught bool)
	// AssertionFailed notes an assertion that has ended a call, or a background thread if the call is nil.
	AssertionFailed(in Call, text string, at *stack.Site)
	// Die ends the process because of an error that its code did not catch. A stack may follow the
	// reason after a blank line. The call may be nil.
	Die(in Call, reason string)
	// Exit is Die for a process that its code ends on purpose.
	Exit(in Call, reason string)
	// HasFaults reports whether a fault has fired so far, apart from the crashes that precede restarts.
	HasFaults() bool
	// Abandon ends the run as unknown, because the lock did something that is not simulated.
	Abandon(AbandonedError)
}

// Call identifies one call into a lock.
type Call any

// AbandonedError is the error of a call in a process that was abandoned.
type AbandonedError struct {
	Reason   string
	IsDenial bool // the process was kept from a real file
}

func (e AbandonedError) Error() string { return e.Reason }

// ErrForeign matches each error that was raised in an interpreter.
var ErrForeign = errors.New("error in an interpreter")

type serverNameKey struct{}

// WithServerName returns the context for a dial in which the lock has named this host.
func WithServerName(ctx context.Context, name string) context.Context {
	return context.WithValue(ctx, serverNameKey{}, name)
}

// ServerName returns the name of [WithServerName], or "".
func ServerName(ctx context.Context) string {
	name, _ := ctx.Value(serverNameKey{}).(string)
	return name
}
