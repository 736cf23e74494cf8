package lock_test

import (
	"context"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/lockchaos/simrun/lock"
)

func TestThreeDeep(t *testing.T) {
	each(t, renewed, func(w *world, s string) {
		k, _ := w.lock(s, "a")
		a := owned(k)
		var leases []lock.Lease
		for i := range 3 {
			leases = append(leases, w.acquire(a))
			if n := w.holdCount(a); n != i+1 {
				w.t.Errorf("entered %d deep, hold count is %d", i+1, n)
			}
		}
		for i := 2; i >= 0; i-- {
			w.wantOwner("a")
			w.release(leases[i])
			if n := w.holdCount(a); n != i {
				w.t.Errorf("%d deep after a release, hold count is %d", i, n)
			}
		}
		w.wantOwner("")
	})
}

func TestInnerReleaseKeepsTheRenewal(t *testing.T) {
	each(t, renewed, func(w *world, s string) {
		k, _ := w.lock(s, "a")
		a := owned(k)
		outer := w.acquire(a)
		w.release(w.acquire(a))
		time.Sleep(45 * time.Second)
		w.wantOwner("a")
		w.release(outer)
	})
}

func TestLeaseIsReleasedOnce(t *testing.T) {
	each(t, renewed, func(w *world, s string) {
		k, _ := w.lock(s, "a")
		a := owned(k)
		outer, inner := w.acquire(a), w.acquire(a)
		w.release(inner)
		w.wantErr(inner.Release(context.Background()), lock.ErrNotHeld)
		w.wantOwner("a") // the second release took nothing from the outer section
		w.release(outer)
		w.wantErr(outer.Release(context.Background()), lock.ErrNotHeld)
	})
}

func TestLeasesOfAHoldAreLostTogether(t *testing.T) {
	each(t, renewed, func(w *world, s string) {
		k, _ := w.lock(s, "a")
		a := owned(k)
		outer, inner := w.acquire(a), w.acquire(a)
		if outer.Lost() != inner.Lost() {
			w.t.Error("two leases of one hold have two Lost channels")
		}
		w.m.Del(key)
		w.lostBy(inner, time.Minute)
		w.wantErr(cause(outer), lock.ErrLeaseLost)
		w.wantErr(inner.Release(context.Background()), lock.ErrNotHeld)
		w.wantErr(outer.Release(context.Background()), lock.ErrNotHeld)
	})
}

// The owner enters once more, but its hold is gone: somebody else may have been
// inside, so the outer section must learn of it.
func TestReentryOfALostHoldIsANewHold(t *testing.T) {
	each(t, renewed, func(w *world, s string) {
		k, _ := w.lock(s, "a")
		a := owned(k)
		outer := w.acquire(a)
		w.m.Del(key)
		inner := w.acquire(a)
		if !isLost(outer) || isLost(inner) {
			w.t.Errorf("outer lost: %v, inner lost: %v, want the outer alone", isLost(outer), isLost(inner))
		}
		w.wantErr(outer.Release(context.Background()), lock.ErrNotHeld)
		w.wantOwner("a")
		w.release(inner)
		w.wantOwner("")
	})
}

// A lock in a package variable is used by all goroutines of a service: each of them
// must exclude the others, as must its re-entrant owners.
func TestGoroutinesThatShareALockExcludeEachOther(t *testing.T) {
	each(t, all, func(w *world, s string) {
		k, _ := w.lock(s, "a")
		var inside, most atomic.Int32
		var done sync.WaitGroup
		for i := range 8 {
			l := k
			if o, ok := k.(interface{ Owner() *lock.Owner }); ok && i%2 == 0 {
				l = o.Owner()
			}
			done.Go(func() {
				time.Sleep(time.Duration(i) * 1013)
				lease := w.acquire(l)
				most.Store(max(most.Load(), inside.Add(1)))
				time.Sleep(time.Second)
				inside.Add(-1)
				w.release(lease)
			})
		}
		done.Wait()
		if most.Load() != 1 {
			w.t.Errorf("%d were inside at once", most.Load())
		}
		w.wantOwner("")
	})
}

// Goroutines that share one owner on purpose enter beside each other; the lock is
// free when all have left.
func TestGoroutinesOfOneOwnerEnterTogether(t *testing.T) {
	each(t, renewed, func(w *world, s string) {
		k, _ := w.lock(s, "a")
		a := owned(k)
		other, _ := w.lock(s, "b")
		held := w.acquire(other)
		time.AfterFunc(5*time.Second, func() { w.release(held) })
		leases := make(chan lock.Lease, 3)
		for range 3 {
			go func() { leases <- w.acquire(a) }()
		}
		for left := 3; left > 0; left-- {
			l := <-leases
			if left == 3 {
				time.Sleep(time.Second)
				if n := w.holdCount(a); n != 3 {
					w.t.Errorf("hold count is %d, want 3", n)
				}
			}
			w.wantOwner("a")
			w.release(l)
		}
		w.wantOwner("")
	})
}

func TestForceRelease(t *testing.T) {
	each(t, renewed, func(w *world, s string) {
		a, _ := w.lock(s, "a")
		b, _ := w.lock(s, "b")
		held := w.acquire(a)
		for _, want := range []bool{true, false} {
			had, err := b.(lock.Forcer).ForceRelease(context.Background())
			if err != nil || had != want {
				w.t.Errorf("ForceRelease: %v, %v, want %v", had, err, want)
			}
		}
		owner := owned(b)
		next := w.acquire(owner)
		w.lostBy(held, time.Minute)
		w.wantErr(held.Release(context.Background()), lock.ErrNotHeld)
		w.wantOwner("b")
		if _, err := owner.ForceRelease(context.Background()); err != nil {
			w.t.Fatal(err)
		}
		if !isLost(next) {
			w.t.Error("the owner's own lease is not lost at once")
		}
		w.wantErr(next.Release(context.Background()), lock.ErrNotHeld)
	})
}

// Who does not come back for a release that failed must not hold the lock for ever.
func TestAnInnerReleaseThatFailedIsMadeUpFor(t *testing.T) {
	each(t, renewed, func(w *world, s string) {
		k, link := w.lock(s, "a")
		a := owned(k)
		outer, middle, inner := w.acquire(a), w.acquire(a), w.acquire(a)
		link.refuse(true)
		w.wantErr(inner.Release(context.Background()), lock.ErrNoAnswer)
		w.wantErr(middle.Release(context.Background()), lock.ErrNoAnswer)
		link.refuse(false)
		w.release(middle)
		w.wantOwner("a")
		w.release(outer)
		w.wantOwner("")
		w.wantErr(inner.Release(context.Background()), lock.ErrNotHeld)
	})
}

// owing returns the outer lease of a hold whose inner release has failed.
func (w *world) owing(k lock.Locker, g *gate) lock.Lease {
	o := owned(k)
	outer, inner := w.acquire(o), w.acquire(o)
	g.failNext("upstream failure")
	w.wantErr(inner.Release(w.t.Context()), lock.ErrNoAnswer)
	return outer
}

func TestLostHoldIsFreedAfterAFailedInnerRelease(t *testing.T) {
	inWorld(t, func(w *world) {
		outer := w.owing(w.gated("capped"))
		w.lostBy(outer, 61*time.Second)
		w.release(outer)
		w.wantOwner("")
	})
}

func TestLastReleaseIsRepeatedAfterAFailedInnerRelease(t *testing.T) {
	each(t, renewed, func(w *world, s string) {
		k, g := w.gated(s)
		outer := w.owing(k, g)
		g.failNext("ERR unknown command")
		w.wantErr(outer.Release(w.t.Context()), lock.ErrNoAnswer)
		w.release(outer)
		w.wantOwner("")
	})
}

// A documented limit: the inner release cannot tell this from a loss.
func TestInnerReleaseThatTheLastOvertakesIsNotConfirmed(t *testing.T) {
	each(t, renewed, func(w *world, s string) {
		k, g := w.gated(s)
		o := owned(k)
		first, second := w.acquire(o), w.acquire(o)
		g.next(func() error { return second.Release(w.t.Context()) })
		w.wantErr(first.Release(w.t.Context()), lock.ErrNotHeld)
		w.wantOwner("")
	})
}

func TestTryDoesNotWaitBehindAFailedReentry(t *testing.T) {
	each(t, renewed, func(w *world, s string) {
		k, _ := w.lock(s, "a", lock.WithWait(time.Minute))
		o := owned(k)
		w.acquire(o)
		w.m.Del(key)
		w.m.HSet(key, "other", "1")
		go func() { _, _ = o.Acquire(w.t.Context()) }()
		time.Sleep(time.Microsecond)
		_, err := o.TryAcquire(w.t.Context())
		w.wantErr(err, lock.ErrNotAcquired)
		if w.now() > time.Second {
			w.t.Errorf("TryAcquire took %v", w.now())
		}
	})
}
