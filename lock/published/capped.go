package published

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/lockchaos/simrun/lock"
)

// capRenewals is how often the scheduler of [Capped] extends a key.
const capRenewals = 5

// Capped is the lock of a Java article of 2022: SET NX, a table of the threads that
// hold, and one scheduler that extends their keys a limited number of times.
//
// Its faults: the first entry counts 0, so the inner release of a lock that was
// entered twice deletes the key; the release is a plain DEL, whoever holds the key;
// the renewal does not ask either whose key it extends; and past the cap the lock is
// released in the name of the scheduler, which holds nothing, so the key stays until
// it expires. So does the key of a holder that is interrupted: the scheduler drops it from
// the table, which ends its renewals and leaves its release nothing to do.
//
// A thread counts as interrupted if the context of its Acquire is cancelled before that call
// returns. A deadline only limits the wait. A later cancellation means nothing either, because
// Go callers cancel a context as soon as its call is over.
type Capped struct {
	cappedThread // the process's first
	rdb          redis.UniversalClient
	key          string
	lease, poll  time.Duration
	open         context.Context // ends with Close
	close        context.CancelFunc
	scheduler    sync.Once

	mu   sync.Mutex     // never held over I/O
	held []*cappedEntry // the table, in the order of entry
}

// cappedEntry is a thread's row in the table.
type cappedEntry struct {
	thread      *cappedThread
	renewals    int           // only the scheduler uses it
	entries     int           // beyond the first, under the lock's mutex
	interrupted chan struct{} // closed when the scheduler interrupts the thread
	cancelled   atomic.Bool   // the caller has interrupted the thread
}

// lease ends an Acquire under ctx that has succeeded.
func (e *cappedEntry) lease(ctx context.Context) lock.Lease {
	if errors.Is(ctx.Err(), context.Canceled) {
		e.cancelled.Store(true)
	}
	return cappedLease{e.thread, e.interrupted}
}

// NewCapped makes the lock of one process, with one thread. The key's lease is 30 s in
// the article, which renews it every tenth of that and waits as long for the lock;
// poll, the pause between tries, is 10 ms there.
func NewCapped(rdb redis.UniversalClient, key string, lease, poll time.Duration) *Capped {
	c := &Capped{rdb: rdb, key: key, lease: lease, poll: poll}
	c.cappedThread.process = c
	c.open, c.close = context.WithCancel(context.Background())
	return c
}

// Close ends the scheduler.
func (c *Capped) Close() error {
	c.close()
	return nil
}

type cappedThread struct{ process *Capped }

// Acquire tries at least once, and then for a tenth of the lease or until ctx ends. A thread
// that is in the table enters without asking Redis.
func (t *cappedThread) Acquire(ctx context.Context) (lock.Lease, error) {
	c := t.process
	c.scheduler.Do(func() { go c.renewAll() })
	if e := c.reenter(t); e != nil {
		return e.lease(ctx), nil
	}
	end := time.Now().Add(c.lease / 10)
	for {
		ok, err := c.rdb.SetNX(context.WithoutCancel(ctx), c.key, "1", c.lease).Result()
		if err != nil {
			return nil, fmt.Errorf("lock %q: %w", c.key, err)
		}
		if ok {
			return c.enter(t).lease(ctx), nil
		}
		sleep(c.poll, ctx.Done())
		if ctx.Err() != nil || !time.Now().Before(end) {
			return nil, notAcquired(c.key)
		}
	}
}

func (c *Capped) enter(t *cappedThread) *cappedEntry {
	c.mu.Lock()
	defer c.mu.Unlock()
	e := &cappedEntry{thread: t, interrupted: make(chan struct{})}
	c.held = append(c.held, e)
	return e
}

func (c *Capped) reenter(t *cappedThread) *cappedEntry {
	c.mu.Lock()
	defer c.mu.Unlock()
	if i := c.row(t); i >= 0 {
		c.held[i].entries++
		return c.held[i]
	}
	return nil
}

// row finds a thread in the table. The mutex is held.
func (c *Capped) row(t *cappedThread) int {
	return slices.IndexFunc(c.held, func(e *cappedEntry) bool { return e.thread == t })
}

// release is the article's releaseLock, called by thread t.
func (c *Capped) release(ctx context.Context, t *cappedThread) error {
	c.mu.Lock()
	i := c.row(t)
	if i >= 0 {
		c.held[i].entries--
	}
	last := i >= 0 && c.held[i].entries <= 0
	if last {
		c.held = slices.Delete(c.held, i, i+1)
	}
	c.mu.Unlock()
	if !last {
		return nil
	}
	return c.rdb.Del(context.WithoutCancel(ctx), c.key).Err()
}

// renewAll is the scheduler. Its rate is fixed: ticks that it missed follow at once.
func (c *Capped) renewAll() {
	for next := time.Now(); c.open.Err() == nil; sleep(time.Until(next), c.open.Done()) {
		c.mu.Lock()
		held := slices.Clone(c.held)
		c.mu.Unlock()
		for _, e := range held {
			c.renew(e)
		}
		next = next.Add(c.lease / 10)
	}
}

func (c *Capped) renew(e *cappedEntry) {
	if e.cancelled.Load() {
		c.drop(e)
		return
	}
	if e.renewals++; e.renewals <= capRenewals {
		extend := c.rdb.Expire
		if c.lease%time.Second != 0 { // live mode shortens the lease, and EXPIRE would round it up
			extend = c.rdb.PExpire
		}
		_ = extend(context.Background(), c.key, c.lease).Err() // the next tick tries again
		return
	}
	var scheduler cappedThread
	_ = c.release(c.open, &scheduler) // releases nothing: the scheduler is not in the table
	close(e.interrupted)
	c.drop(e)
}

// drop removes an entry from the table, and leaves its key.
func (c *Capped) drop(e *cappedEntry) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.held = slices.DeleteFunc(c.held, func(other *cappedEntry) bool { return other == e })
}

type cappedLease struct {
	thread      *cappedThread
	interrupted chan struct{}
}

// Lost is closed when the scheduler interrupts the holder at the cap. It stays open after the
// caller's own interrupt, because the scheduler drops such a holder without a signal.
func (l cappedLease) Lost() <-chan struct{} { return l.interrupted }

// Cause names the cap, which is the only reason for an interrupt.
func (l cappedLease) Cause() error {
	select {
	case <-l.interrupted:
		return lock.ErrRenewalCapped
	default:
		return nil
	}
}

func (cappedLease) Fence() int64 { return 0 }

// Release lowers the thread's entry count and, at 0, deletes the key, whoever holds it.
// A thread that is not in the table releases nothing. It fails only if Redis does.
func (l cappedLease) Release(ctx context.Context) error {
	return l.thread.process.release(ctx, l.thread)
}
