package shim

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync/atomic"
	"time"

	"github.com/lockchaos/simrun/internal/base/stack"

	"github.com/lockchaos/simrun/internal/base/host"
	"github.com/lockchaos/simrun/internal/base/topology"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/sim/internal/shim/wire"
	"github.com/lockchaos/simrun/sim/internal/strategy"
	"github.com/lockchaos/simrun/sim/internal/strategy/errclass"
	"github.com/lockchaos/simrun/sim/internal/strategy/lockers"
)

var errEnded = errors.New("the process has ended")

// foreignError is an exception.
type foreignError struct {
	text  string
	stack string
	wraps []string // see [wire.Output]
}

func (e foreignError) Error() string { return e.text }

// Stack returns where the exception has passed through the lock.
func (e foreignError) Stack() string { return e.stack }

func (e foreignError) Is(target error) bool {
	return target == host.ErrForeign || errclass.HasSentinel(e.wraps, target)
}

// networkError is an exception about a connection. It is a [net.Error].
type networkError struct{ foreignError }

func (e networkError) Unwrap() error { return e.foreignError }
func (networkError) Timeout() bool   { return false }
func (networkError) Temporary() bool { return false }

// timeoutError is a timeout that no Redis client has raised.
type timeoutError struct{ networkError }

func (e timeoutError) Unwrap() error { return e.networkError }

// AsRefusal implements [lockers.AmbiguousTimeout].
func (e timeoutError) AsRefusal() error { return e.foreignError }

// locker is the lock of one thread. The shim gives it a thread or a task of its own.
type locker struct {
	process   *process
	id        int
	methods   []string
	cancels   bool
	reentrant bool
	repeats   string                  // see [wire.Output]
	running   atomic.Pointer[request] // the acquire or the call on a lease
}

func newLocker(p *process, e strategy.Env, o options) (*locker, error) {
	p.mu.Lock()
	p.locks++
	l := &locker{process: p, id: p.locks, reentrant: o.Reentrant}
	p.mu.Unlock()
	settings := &wire.Env{Host: topology.Host, DB: e.Redis.Options().DB, Key: e.Key, Owner: e.Owner, Lease: l.inUnit(e.Lease), Renew: l.inUnit(e.Renew), Quorum: o.Quorum}
	for _, server := range e.Servers {
		settings.Ports = append(settings.Ports, p.portOf(server))
	}
	settings.Replica, settings.Sentinel = p.portOf(e.Replica), int(topology.Sentinel)
	if p.isGo() {
		settings.Go = goEnvOf(e)
	}
	made, err := l.call(context.Background(), wire.Input{Method: "new", Env: settings})
	if made.Error != "" { // its text gets the line
		made.Error, made.Stack = placed(made.Error, made.Stack), ""
		return nil, errorOf(made.Output)
	}
	if err != nil {
		return nil, err
	}
	l.methods, l.cancels, l.repeats = made.Methods, made.Cancels, made.Repeats
	return l, nil
}

func (l *locker) inUnit(d time.Duration) float64 {
	return float64(d) / float64(l.process.link.in.language.unit)
}

// call calls a method, and cancels it when the context ends.
func (l *locker) call(ctx context.Context, in wire.Input) (result, error) {
	p := l.process
	r := &request{caller: p.host.Caller(), result: make(chan result, 1), loads: in.Method == "load" || in.Method == "new"}
	in.Do, in.ID = wire.InCall, l.id
	if !slices.Contains([]string{"close", wire.EndJob, wire.CloseClients}, in.Method) { // another goroutine may call those
		l.running.Store(r)
		defer l.running.Store(nil)
	}
	p.queue(input{Input: in, request: r})
	for ended := ctx.Done(); ; {
		select {
		case got := <-r.result:
			return got, errorOf(got.Output)
		case <-ended:
			ended = nil
			if endsByItself := in.Ended || in.Timeout > 0 && errors.Is(ctx.Err(), context.DeadlineExceeded); !endsByItself {
				p.queue(input{Input: wire.Input{Do: wire.InCancel, ID: l.id}, request: r})
			}
		case <-p.running.Done():
			return result{}, context.Cause(p.running)
		}
	}
}

func errorOf(out wire.Output) error {
	switch raised := (foreignError{out.Error, out.Stack, out.Wraps}); {
	case out.Error == "":
		return nil
	case out.Network && out.Timeout:
		return timeoutError{networkError{raised}}
	case out.Network:
		return networkError{raised}
	default:
		return raised
	}
}

func (l *locker) has(method string) bool { return slices.Contains(l.methods, method) }

const (
	waitWithoutDeadline = 24 * time.Hour
	longestWait         = 24 * 24 * time.Hour // it fits into a timer of Node
)

// waits reports whether the lock has another way in than a single try.
func (l *locker) waits() bool { return l.has("acquire") || l.WrapsWork() }

// WrapsWork serves [lockers.WrapsWork].
func (l *locker) WrapsWork() bool { return l.has("hold") || l.has("run") }

func (l *locker) Acquire(ctx context.Context) (lock.Lease, error) {
	if !l.waits() {
		return l.TryAcquire(ctx)
	}
	wait := waitWithoutDeadline
	if deadline, ok := ctx.Deadline(); ok {
		wait = min(max(time.Until(deadline), time.Millisecond), longestWait)
	}
	return l.acquire(ctx, wire.Input{Method: "acquire", Time: l.inUnit(wait)})
}

// TryAcquire implements [lock.Trier].
func (l *locker) TryAcquire(ctx context.Context) (lock.Lease, error) {
	if !l.has("try") {
		return nil, errors.ErrUnsupported
	}
	return l.acquire(ctx, wire.Input{Method: "try"})
}

func (l *locker) acquire(ctx context.Context, in wire.Input) (lock.Lease, error) {
	switch got, err := l.call(ctx, in); {
	case err != nil && ctx.Err() != nil:
		return nil, errors.Join(err, ctx.Err())
	case got.Skipped, err == nil && got.No && in.Method == "acquire" && l.has("run"):
		return nil, lockers.ErrWorkSkipped
	case err != nil:
		return nil, err
	case got.No:
		return nil, lock.ErrNotAcquired
	default:
		return &lease{locker: l, fence: got.Fence, lost: got.lost.signal, caller: got.Caller}, nil
	}
}

// Reenters implements [lockers.Entrant].
func (l *locker) Reenters() bool { return l.reentrant }

// ForOneThread implements [lockers.Personal].
func (l *locker) ForOneThread() bool { return true }

// Closer gives simrun the adapter's close, if it has one.
func (l *locker) Closer() func() error {
	if !l.has("close") {
		return nil
	}
	return func() error {
		_, err := l.call(context.Background(), wire.Input{Method: "close"})
		return err
	}
}

// Stack implements [lockers.Foreign].
func (l *locker) Stack() string {
	if r := l.running.Load(); r != nil {
		return l.process.locate(l.id, r)
	}
	return ""
}

// Uncancelled implements [lockers.Foreign]. In these languages, a cancellation does not reach the
// clean-up that follows it.
func (l *locker) Uncancelled() []string {
	if l.cancels {
		return []string{history.InRelease}
	}
	return []string{history.InAcquire, history.InRelease}
}

type lease struct {
	*locker
	fence int64
	lost  <-chan struct{}
	again *string // see [request]

	caller string // the stack that has called the work
}

// WorkCaller serves [lockers.WorkCaller].
func (l *lease) WorkCaller() *stack.Site { return stack.ParseSender(l.caller) }

// confirm calls a method that returns false if the lock is not held.
func (l *lease) confirm(in wire.Input) error {
	got, err := l.call(context.Background(), in)
	l.again = cmp.Or(l.again, got.again)
	if err == nil && got.No {
		return lock.ErrNotHeld
	}
	return err
}

func (l *lease) Release(context.Context) error { return l.confirm(wire.Input{Method: "release"}) }

// Fail implements [lockers.Fallible].
func (l *lease) Fail(_ context.Context, how string) (string, error) {
	got, err := l.call(context.Background(), wire.Input{Method: "release", Error: lockers.ErrWorkFailed.Error(), Cancelled: how == history.WorkCancelled})
	return got.Caller, err
}

// Survives implements [lockers.Fallible].
func (l *lease) Survives() bool { return true }

// CalledAgain serves [lockers.CalledAgain].
func (l *lease) CalledAgain() (caller string, again bool) {
	if l.again == nil {
		return "", false
	}
	return *l.again, true
}

// AskLost serves [lockers.AskLost]. The shim answers before it runs any timer that is due.
func (l *lease) AskLost() <-chan struct{} {
	if l.has("lost") {
		_, _ = l.call(context.Background(), wire.Input{Method: "lost"}) // it fails only if the process has ended
	}
	return l.lost
}

// Extend implements [lock.Extender].
func (l *lease) Extend(_ context.Context, d time.Duration) error {
	if !l.has("extend") {
		return errors.ErrUnsupported
	}
	return l.confirm(wire.Input{Method: "extend", Time: l.inUnit(d)})
}

// Held implements [lock.Checker].
func (l *lease) Held(context.Context) (bool, error) {
	if !l.has("held") {
		return false, errors.ErrUnsupported
	}
	err := l.confirm(wire.Input{Method: "held"})
	if errors.Is(err, lock.ErrNotHeld) {
		return false, nil
	}
	return err == nil, err
}

// Silent tells simrun that only Held can stop a holder.
func (l *lease) Silent() bool { return l.has("held") && !l.has("lost") }

func (l *lease) Lost() <-chan struct{} { return l.lost }

func (l *lease) Fence() int64 { return l.fence }
