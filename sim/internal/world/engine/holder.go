package engine

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/sim/internal/strategy/errclass"
	"github.com/lockchaos/simrun/sim/internal/strategy/lockers"
)

// A client's timeouts, in the run's time. They are the defaults of go-redis. Fixing them
// here keeps a seed's history independent of the version of go-redis.
const (
	DialTimeout  = 5 * time.Second
	ReplyTimeout = 5 * time.Second
)

// PoolSize returns chosen, or a fixed default. The default of go-redis depends on the core count.
func PoolSize(chosen int) int { return cmp.Or(chosen, 20) }

// Try describes one attempt to acquire the lock.
type Try struct {
	Wait      time.Duration // the longest that the client waits
	Ends      time.Duration // the context ends this early; 0 means after Wait
	Cancelled bool          // at Ends the context is cancelled instead of timing out
	Once      bool          // do not wait for a held lock
	Read      bool          // take the lock for reading
}

// Holder makes one thread's calls into the lock under test and keeps that thread's leases. It runs
// beside the lock: in the bubble, or in a worker process. [Driver] documents its methods.
type Holder struct {
	Context  context.Context                   // the parent of each call's context
	Clients  Clients                           // of the thread's process
	Timeout  time.Duration                     // bounds a call on a lease
	Stretch  func(time.Duration) time.Duration // adjusts every timer; may be nil
	Returned func(call string, err error)      // runs after each call that takes a context
	// Began runs before each such call and before Close, with a name such as [history.InAcquire]. Its
	// result runs after the call. It may be nil.
	Began func(call string) (end func())
	// Issued is [Recorder.Issue], or nil.
	Issued func()
	// WasRefused is [Recorder.WasRefused] for this thread, or nil.
	WasRefused func() bool

	Lock       lock.Locker  // set by [LockPlan.Make]
	Shared     bool         // Lock belongs to the first thread
	LockClosed *atomic.Bool // a thread has closed Lock
	AsksAgain  bool         // see [Holder.AskLost]; set by [LockPlan.Make]
	NoLease    bool         // Acquire returned neither a lease nor an error

	leases   []lease      // not released yet, the latest last
	released lease        // the lease of the last Release
	calling  atomic.Value // see Calling

	cancel atomic.Pointer[context.CancelFunc] // of the running call
	due    atomic.Pointer[time.Time]          // the deadline of the running call
	ended  func()                             // tells Began's owner that the running call has returned
}

// Clients is [lockers.Clients] without its type, which is slow to compile; see Build time in docs/design.md.
type Clients interface {
	Close()
	Occupy(d time.Duration)
}

type lease struct {
	lock.Lease
	lost <-chan struct{}
}

// LockPlan describes how the threads of one process use their locks.
type LockPlan struct {
	Depth    int  // how deep a thread enters its lock
	AsksOnce bool // see [history.Traits]
	OwnLocks bool // the threads do not share a lock
}

// Make gives each thread of the process its lock. newLock is [strategy.Maker.New].
func (p LockPlan) Make(threads []*Holder, newLock func(thread int, suffix string) (lock.Locker, error)) (err error) {
	clearLabel() // a restart may descend from a call of the dead process
	for i, h := range threads {
		if first := threads[0]; i > 0 && !p.OwnLocks && !lockers.IsPersonal(first.Lock) {
			h.Lock, h.LockClosed, h.AsksAgain, h.Shared = first.Lock, first.LockClosed, first.AsksAgain, true
			continue
		}
		suffix := ""
		if i > 0 || p.OwnLocks && len(threads) > 1 {
			suffix = fmt.Sprint(".", i+1)
		}
		h.LockClosed = new(atomic.Bool)
		if h.Lock, err = newLock(i, suffix); err != nil {
			return err
		}
		// A Go adapter knows only its latest hold, which may be another thread's or an inner one.
		isShared := len(threads) > 1 && !p.OwnLocks && !lockers.IsPersonal(h.Lock)
		_, isAdapter := h.Lock.(lockers.Personal)
		confusesHolds := isAdapter && (isShared || p.Depth > 1)
		h.AsksAgain = !lockers.HasLost(h.Lock) || !p.AsksOnce && !confusesHolds
	}
	return nil
}

// Calling names the lock's method that is running or has panicked. It is empty between calls.
func (h *Holder) Calling() string {
	name, _ := h.calling.Load().(string)
	return name
}

// Overdue returns how long ago the deadline of the running call passed, or 0.
func (h *Holder) Overdue() time.Duration {
	if due := h.due.Load(); due != nil {
		return max(time.Since(*due), 0)
	}
	return 0
}

// Depth returns the number of leases that the thread holds.
func (h *Holder) Depth() int { return len(h.leases) }

// Reenters reports whether the thread may ask for the lock while it holds the lock.
func (h *Holder) Reenters() bool {
	e, ok := h.Lock.(lockers.Entrant)
	return !ok || e.Reenters()
}

func (h *Holder) latest() *lease {
	if len(h.leases) == 0 {
		return &lease{}
	}
	return &h.leases[len(h.leases)-1]
}

// watched returns the lease whose loss stops the work: an outer lease that is lost, or else the latest.
// A lock may report the loss of a hold during a nested acquire, and then grant a new one.
func (h *Holder) watched() *lease {
	for i := range h.leases {
		if Closed(h.leases[i].lost) {
			return &h.leases[i]
		}
	}
	return h.latest()
}

func (h *Holder) stretch(d time.Duration) time.Duration {
	if h.Stretch == nil {
		return d
	}
	return h.Stretch(d)
}

// Mark tells Began that this goroutine calls a method of the lock. Call end when it has returned.
func (h *Holder) Mark(method string) (end func()) {
	if h.Began == nil {
		return func() {}
	}
	return h.Began(history.CallOf(method))
}

// begin starts a call into the lock and returns its context.
func (h *Holder) begin(call string, timeout time.Duration) (context.Context, context.CancelFunc) {
	h.calling.Store(call)
	h.ended = h.Mark(call)
	ctx, cancel := context.WithTimeout(h.Context, h.stretch(timeout))
	h.cancel.Store(&cancel)
	due, _ := ctx.Deadline()
	h.due.Store(&due)
	return ctx, cancel
}

// end ends the call and returns the class of its error.
func (h *Holder) end(err error) (class string) {
	h.cancel.Store(nil)
	h.due.Store(nil)
	h.ended()
	h.Returned(h.calling.Swap("").(string), err)
	return errclass.Reason(err)
}

func (h *Holder) Acquire(t Try) (fence int64, class string) {
	if h.Depth() > 0 && !h.Reenters() {
		return 0, errclass.NotAcquired
	}
	if !h.cancels("Acquire") { // a caller that cannot cancel passes a shorter timeout
		t.Cancelled = false
	}
	if t.Ends > 0 && !t.Cancelled {
		t.Wait = t.Ends
	}
	ctx, cancel := h.begin("Acquire", t.Wait)
	defer cancel()
	if t.Ends > 0 && t.Cancelled {
		defer time.AfterFunc(h.stretch(t.Ends), cancel).Stop()
	}
	if outer := h.Loss(); outer != nil {
		go cancelOnLoss(ctx, cancel, outer)
	}
	ask := h.Lock.Acquire
	if t.Read {
		ask = func(ctx context.Context) (lock.Lease, error) { return lockers.AcquireRead(ctx, h.Lock, t.Once) }
	} else if t.Once {
		ask = func(ctx context.Context) (lock.Lease, error) { return lockers.TryAcquire(ctx, h.Lock) }
	}
	got, err := ask(ctx)
	if timeout, is := errors.AsType[lockers.AmbiguousTimeout](err); is && h.WasRefused != nil && h.WasRefused() {
		err = errors.Join(timeout.AsRefusal(), ctx.Err())
	}
	if class = h.end(err); err != nil {
		return 0, class
	}
	if h.NoLease = got == nil; h.NoLease {
		h.calling.Store("Acquire")
		panic("it returned no lease and no error")
	}
	h.calling.Store("Fence")
	fence = got.Fence()
	h.calling.Store("Lost")
	h.leases = append(h.leases, lease{Lease: got, lost: got.Lost()})
	h.calling.Store("")
	return fence, ""
}

// cancelOnLoss ends a nested acquire when the outer lease is lost, as the context of [lock.Do] does.
func cancelOnLoss(ctx context.Context, cancel context.CancelFunc, lost <-chan struct{}) {
	select {
	case <-lost:
		cancel()
	case <-ctx.Done():
	}
}

func (h *Holder) Extend(d time.Duration) (class string) {
	ctx, cancel := h.begin("Extend", h.Timeout)
	defer cancel()
	return h.end(lock.Extend(ctx, h.latest().Lease, d))
}

func (h *Holder) Held() (held bool, class string) {
	ctx, cancel := h.begin("Held", h.Timeout)
	defer cancel()
	held, err := lock.Held(ctx, h.latest().Lease)
	return held, h.end(err)
}

func (h *Holder) Release(cancelled bool, ends time.Duration) (class string) {
	if h.Depth() == 0 {
		return errclass.NotHeld
	}
	h.released = *h.latest()
	h.leases = h.leases[:h.Depth()-1]
	ctx, cancel := h.begin("Release", cmp.Or(ends, h.Timeout))
	defer cancel()
	if cancelled {
		if cancel(); h.Issued != nil {
			ctx = endedContext{ctx, h.Issued}
		}
	}
	return h.end(h.released.Release(ctx))
}

func (h *Holder) ReleaseAgain() (class string) {
	if h.released.Lease != nil {
		h.leases = append(h.leases, h.released)
	}
	return h.Release(false, 0)
}

// Lease returns the latest lease, or nil between sections.
func (h *Holder) Lease() lock.Lease { return h.latest().Lease }

// Loss returns the Lost channel that stops the work, or nil between sections.
func (h *Holder) Loss() <-chan struct{} { return h.watched().lost }

// AskLost lets the latest lease compare its clock, if it is safe to ask it again.
func (h *Holder) AskLost() {
	l := h.latest()
	if l.Lease == nil || Closed(l.lost) || !h.AsksAgain || h.LockClosed.Load() {
		return
	}
	h.calling.Store("Lost")
	if lost := lockers.AskLost(l.Lease); Closed(lost) {
		l.lost = lost
	}
	h.calling.Store("")
}

func (h *Holder) Lost() (cause string, lost bool) {
	lost = Closed(h.Loss())
	if c, ok := h.watched().Lease.(lock.Causer); ok && lost {
		h.calling.Store("Cause")
		cause = errclass.Reason(c.Cause())
		h.calling.Store("")
	}
	return cause, lost
}

func (h *Holder) Silent() bool { return lockers.Silent(h.latest().Lease) }

func (h *Holder) Close() {
	if closeLock := lockers.Closer(h.Lock); closeLock != nil {
		h.LockClosed.Store(true)
		h.calling.Store("Close")
		ended := h.Mark("Close")
		_ = closeLock()
		ended()
		h.calling.Store("")
	}
	h.CloseClients()
}

// CloseClients closes the process's Redis clients.
func (h *Holder) CloseClients() {
	if p := lockers.ProcessOf(h.Lock); p != nil {
		p.CloseClients()
	}
	h.Clients.Close()
}

func (h *Holder) Occupy(d time.Duration) {
	if p := lockers.ProcessOf(h.Lock); p != nil {
		p.Occupy(h.stretch(d))
	} else {
		h.Clients.Occupy(h.stretch(d))
	}
}
