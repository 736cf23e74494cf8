package shim

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/sim/internal/shim/wire"
)

// goLocker stands for a lock in a Go process. Unlike [locker], it passes on contexts and errors whole, and
// distinguishes leases. Package lockers documents its methods.
type goLocker struct {
	remote    *locker
	ownClient bool
}

// adaptedLocker stands for a lock that is [lockers.Personal].
type adaptedLocker struct{ goLocker }

func (l adaptedLocker) ForOneThread() bool { return l.remote.has(wire.Personal) }

func (l goLocker) HasOwnClient() bool    { return l.ownClient }
func (l goLocker) Reenters() bool        { return l.remote.has(wire.Reentrant) }
func (l goLocker) FollowsJob() bool      { return l.remote.has(wire.FollowsJob) }
func (l goLocker) HasReaders() bool      { return l.remote.has(wire.Read) }
func (l goLocker) HasLost() bool         { return l.remote.has("lost") }
func (l goLocker) WrapsWork() bool       { return l.remote.WrapsWork() }
func (l goLocker) Closer() func() error  { return l.remote.Closer() }
func (l goLocker) Stack() string         { return l.remote.Stack() }
func (l goLocker) Uncancelled() []string { return nil }
func (l goLocker) Leftovers() string     { return l.remote.process.locate(0, new(request)) }

func (l goLocker) Occupy(d time.Duration) { l.tell(wire.Input{Method: wire.Occupy, Time: float64(d)}) }

func (l goLocker) CloseClients() { l.tell(wire.Input{Method: wire.CloseClients}) }

// tell calls a method that fails only if the process has ended. It returns the method's boolean.
func (l goLocker) tell(in wire.Input) bool {
	got, err := l.remote.call(context.Background(), in)
	return err == nil && !got.No
}

func (l goLocker) call(ctx context.Context, in wire.Input) (result, error) {
	if deadline, ok := ctx.Deadline(); ok {
		in.Timeout = max(time.Until(deadline), 1)
	}
	in.Ended = errors.Is(ctx.Err(), context.Canceled)
	return l.remote.call(ctx, in)
}

func (l goLocker) Acquire(ctx context.Context) (lock.Lease, error) { return l.acquire(ctx, "acquire") }

func (l goLocker) TryAcquire(ctx context.Context) (lock.Lease, error) { return l.acquire(ctx, "try") }

func (l goLocker) AcquireRead(ctx context.Context) (lock.Lease, error) {
	return l.acquire(ctx, wire.Read)
}

func (l goLocker) TryAcquireRead(ctx context.Context) (lock.Lease, error) {
	return l.acquire(ctx, wire.TryRead)
}

func (l goLocker) acquire(ctx context.Context, method string) (lock.Lease, error) {
	got, err := l.call(ctx, wire.Input{Method: method})
	if err != nil {
		return nil, err
	}
	return &goLease{of: l, granted: got}, nil
}

type goLease struct {
	of      goLocker
	granted result
	again   *string // see [request]
}

func (l *goLease) call(ctx context.Context, in wire.Input) (result, error) {
	in.Lease = l.granted.Call
	got, err := l.of.call(ctx, in)
	l.again = cmp.Or(l.again, got.again)
	return got, err
}

func (l *goLease) tell(method string) bool {
	return l.of.tell(wire.Input{Method: method, Lease: l.granted.Call})
}

func (l *goLease) Fence() int64          { return l.granted.Fence }
func (l *goLease) Lost() <-chan struct{} { return l.granted.lost.signal }
func (l *goLease) Silent() bool          { return slices.Contains(l.granted.Methods, wire.Silent) }
func (l *goLease) Survives() bool        { return slices.Contains(l.granted.Methods, wire.Survives) }
func (l *goLease) Abort() bool           { return l.of.WrapsWork() && l.tell(wire.Abort) }
func (l *goLease) EndJob()               { l.tell(wire.EndJob) }

func (l *goLease) Cause() error {
	select {
	case <-l.Lost():
		return l.granted.lost.cause
	default:
		return nil
	}
}

// AskLost gets its answer before the process runs any timer that is due.
func (l *goLease) AskLost() <-chan struct{} {
	l.tell("lost")
	return l.Lost()
}

func (l *goLease) Release(ctx context.Context) error {
	_, err := l.call(ctx, wire.Input{Method: "release"})
	return err
}

func (l *goLease) Fail(ctx context.Context, how string) (string, error) {
	got, err := l.call(ctx, wire.Input{Method: wire.Fail, How: how})
	return got.Caller, err
}

func (l *goLease) CalledAgain() (caller string, again bool) {
	return *cmp.Or(l.again, new("")), l.again != nil
}

func (l *goLease) Extend(ctx context.Context, d time.Duration) error {
	_, err := l.call(ctx, wire.Input{Method: "extend", Time: float64(d)})
	return err
}

func (l *goLease) Held(ctx context.Context) (bool, error) {
	got, err := l.call(ctx, wire.Input{Method: "held"})
	return err == nil && !got.No, err
}
