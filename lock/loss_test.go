package lock_test

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/lockchaos/simrun/lock"
)

var timed = []string{"guarded", "fenced", "fair", "redlock"}

func TestDoReportsALossThatTheWorkIgnores(t *testing.T) {
	each(t, timed, func(w *world, s string) {
		a, link := w.lock(s, "a", lock.WithReleaseWait(time.Second))
		b, _ := w.lock(s, "b")
		err := lock.Do(w.t.Context(), a, func(context.Context) error {
			link.setCut(true)
			w.release(w.acquire(b))
			return nil
		})
		w.wantErr(err, lock.ErrLeaseLost, lock.ErrNotReleased)
	})
}

// losses are the ways in which a key ends before the first renewal.
var losses = map[string]func(*world){
	"deleted":     func(w *world) { w.m.Del(key) },
	"flushed":     func(w *world) { w.m.FlushAll() },
	"expired":     func(w *world) { w.m.FastForward(time.Minute) },
	"overwritten": func(w *world) { w.m.Del(key); w.wantErr(w.m.Set(key, "data"), nil) },
	"taken over":  func(w *world) { w.m.Del(key); take([]*world{w}, 1) },
}

// learners are the calls of the work that can learn of a loss. Each reports whether it has.
var learners = map[string]func(context.Context, lock.Lease) bool{
	"none": func(context.Context, lock.Lease) bool { return true },
	"Extend": func(ctx context.Context, l lock.Lease) bool {
		return errors.Is(lock.Extend(ctx, l, time.Minute), lock.ErrNotHeld)
	},
	"Release": func(ctx context.Context, l lock.Lease) bool { return errors.Is(l.Release(ctx), lock.ErrNotHeld) },
	"Held": func(ctx context.Context, l lock.Lease) bool {
		held, err := lock.Held(ctx, l)
		return !held && err == nil
	},
	"renewal": func(_ context.Context, l lock.Lease) bool {
		time.Sleep(11 * time.Second)
		return l.Lost() == nil || isLost(l)
	},
}

func TestDoReportsEachLoss(t *testing.T) {
	for loss, lose := range losses {
		for call, learn := range learners {
			check := func(k lock.Locker, servers ...*world) {
				w := servers[0]
				err := lock.Do(w.t.Context(), k, func(ctx context.Context) error {
					time.Sleep(time.Second)
					for _, server := range servers {
						lose(server)
					}
					if !learn(context.WithoutCancel(ctx), lock.FromContext(ctx)) {
						w.t.Error("the call has not learnt of the loss")
					}
					return nil
				})
				w.wantErr(err, lock.ErrLeaseLost)
			}
			t.Run(loss+"/"+call, func(t *testing.T) {
				each(t, append([]string{"token", "redlock"}, renewed...), func(w *world, s string) {
					k, _ := w.lock(s, "a")
					check(k, w)
				})
				onServers(t, []int{3}, func(servers []*world) {
					k, _ := redlock(servers, "a")
					check(k, servers[:2]...)
				})
			})
		}
	}
}

func TestDoOfAnOwnerReportsALossAtEachDepth(t *testing.T) {
	each(t, renewed, func(w *world, s string) {
		k, _ := w.lock(s, "a")
		owner := owned(k)
		w.wantErr(lock.Do(w.t.Context(), owner, func(ctx context.Context) error {
			w.wantErr(lock.Do(ctx, owner, func(context.Context) error { w.m.Del(key); return nil }), lock.ErrLeaseLost)
			return nil
		}), lock.ErrLeaseLost)
	})
}

func TestEarlyReleaseIsNoLoss(t *testing.T) {
	each(t, append([]string{"redlock"}, all...), func(w *world, s string) {
		k, _ := w.lock(s, "a")
		err := lock.Do(w.t.Context(), k, func(ctx context.Context) error { return lock.FromContext(ctx).Release(ctx) })
		w.wantNotErr(err, lock.ErrLeaseLost)
	})
}

func TestDoReportsTheCap(t *testing.T) {
	inWorld(t, func(w *world) {
		a, _ := w.lock("capped", "a")
		err := lock.Do(w.t.Context(), a, func(ctx context.Context) error {
			<-ctx.Done()
			return ctx.Err()
		})
		w.wantErr(err, lock.ErrRenewalCapped, context.Canceled)
		w.wantNotErr(err, lock.ErrNotReleased)
	})
}

// A process that wakes from a pause may run its work before its timers.
func TestHolderLearnsOfItsLossBeforeAnyTimerFires(t *testing.T) {
	questions := map[string]func(context.Context, lock.Lease) bool{
		"Err":   func(ctx context.Context, _ lock.Lease) bool { return ctx.Err() != nil },
		"cause": func(ctx context.Context, _ lock.Lease) bool { return context.Cause(ctx) != nil },
		"Lost":  func(_ context.Context, l lock.Lease) bool { return isLost(l) },
		"Cause": func(_ context.Context, l lock.Lease) bool { return lock.Cause(l) != nil },
		"Done": func(ctx context.Context, _ lock.Lease) bool {
			select {
			case <-ctx.Done():
				return true
			default:
				return false
			}
		},
	}
	for name, knows := range questions {
		t.Run(name, func(t *testing.T) {
			each(t, timed, func(w *world, s string) {
				a, _ := w.lock(s, "a")
				err := lock.Do(w.t.Context(), a, func(ctx context.Context) error {
					lease := lock.FromContext(ctx)
					lock.StopTimers(lease)
					time.Sleep(29 * time.Second)
					if knows(ctx, lease) {
						w.t.Error("the lease was lost within its time")
					}
					time.Sleep(time.Second)
					if !knows(ctx, lease) {
						w.t.Error("the holder does not know that its lease is over")
					}
					return nil
				})
				w.wantErr(err, lock.ErrLeaseLost)
			})
		})
	}
}

func TestExtendPostponesTheCap(t *testing.T) {
	inWorld(t, func(w *world) {
		a, _ := w.lock("capped", "a")
		l := w.acquire(a)
		time.Sleep(55 * time.Second)
		if left, _ := lock.TimeLeft(l); left > 5*time.Second {
			w.t.Errorf("%v are left, 5 s before the cap", left)
		}
		w.wantErr(lock.Extend(w.t.Context(), l, 10*time.Minute), nil)
		time.Sleep(10*time.Minute - time.Second)
		w.wantErr(cause(l), nil)
		w.lostBy(l, w.now()+2*time.Second)
		w.wantErr(cause(l), lock.ErrRenewalCapped)
		w.release(l)
	})
}

type decoratedLease struct{ lock.Lease }

// The end of a context consults its parent, which here asks the same lease for its loss.
func TestLossEndsNestedContextsOfOneLease(t *testing.T) {
	inWorld(t, func(w *world) {
		k, _ := w.lock("guarded", "a")
		lease := w.acquire(k)
		outer, cancelOuter := lock.Context(w.t.Context(), decoratedLease{lease})
		defer cancelOuter()
		inner, cancelInner := lock.Context(outer, lease)
		defer cancelInner()
		w.m.Del(key)
		<-inner.Done()
		w.wantErr(context.Cause(inner), lock.ErrLeaseLost)
		w.wantErr(context.Cause(outer), lock.ErrLeaseLost)
	})
}
