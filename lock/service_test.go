package lock_test

import (
	"context"
	"errors"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/lockchaos/simrun/lock"
)

var withRedlock = append(slices.Clone(all), "redlock")

func nothing(context.Context) error { return nil }

// occupy keeps a connection of the first client busy for d.
func (w *world) occupy(d time.Duration) {
	c := w.clients[0].Conn()
	if err := c.Ping(context.Background()).Err(); err != nil {
		w.t.Fatal(err)
	}
	time.AfterFunc(d, func() { _ = c.Close() })
}

func (w *world) within(d time.Duration) context.Context {
	ctx, cancel := context.WithTimeout(context.Background(), d)
	w.t.Cleanup(cancel)
	return ctx
}

func TestReleaseOutlastsABusyPool(t *testing.T) {
	each(t, withRedlock, func(w *world, s string) {
		w.poolSize = 1
		a, _ := w.lock(s, "a", lock.WithLease(time.Minute))
		for _, ends := range []time.Duration{-1, 100 * time.Millisecond, time.Hour} {
			for _, busy := range []time.Duration{500 * time.Millisecond, 40 * time.Second} { // the second outlasts go-redis's tries
				l := w.acquire(a)
				w.occupy(busy)
				free := w.now() + busy
				if err := l.Release(w.within(ends)); err != nil && busy < time.Second {
					w.t.Errorf("context of %v: %v", ends, err)
				}
				w.sleepTo(free + 100*time.Millisecond)
				w.wantOwner("")
			}
		}
	})
}

func TestInnerReleaseOutlastsABusyPool(t *testing.T) {
	inWorld(t, func(w *world) {
		w.poolSize = 1
		k, _ := w.lock("guarded", "a")
		a := owned(k)
		outer, inner := w.acquire(a), w.acquire(a)
		w.occupy(500 * time.Millisecond)
		if err := inner.Release(w.within(time.Millisecond)); err != nil || w.holdCount(a) != 1 {
			w.t.Errorf("error %v, hold count %d", err, w.holdCount(a))
		}
		w.release(outer)
	})
}

func TestUnsentAcquireIsNotUndone(t *testing.T) {
	each(t, withRedlock, func(w *world, s string) {
		w.poolSize = 1
		a, _ := w.lock(s, "a")
		w.occupy(time.Second)
		w.forget()
		begun := w.now()
		_, err := a.Acquire(w.within(50 * time.Millisecond))
		w.wantErr(err, context.DeadlineExceeded)
		took := w.now() - begun
		time.Sleep(2 * time.Second)
		if took != 50*time.Millisecond || len(w.sent()) > 0 {
			w.t.Errorf("Acquire took %v and sent %v", took, w.sent())
		}
	})
}

func TestReleaseWaitBoundsAnOutage(t *testing.T) {
	each(t, withRedlock, func(w *world, s string) {
		a, link := w.lock(s, "a", lock.WithLease(24*time.Hour), lock.WithReleaseWait(time.Second), lock.WithWait(time.Second))
		var cut time.Duration
		err := lock.Do(context.Background(), a, func(context.Context) error {
			link.setCut(true)
			cut = w.now()
			return nil
		})
		w.wantErr(err, lock.ErrNotReleased, lock.ErrNoAnswer)
		if took := w.now() - cut; took != time.Second {
			w.t.Errorf("Release took %v", took)
		}
		link.setCut(false)
		time.Sleep(time.Second)
		w.wantOwner("")

		w.m.SetError("ERR out of order")
		err = lock.Do(context.Background(), a, nothing)
		w.wantErr(err, lock.ErrNoAnswer)
		w.wantNotErr(err, lock.ErrNotReleased)
	})
}

// The goroutines of a busy process need about two requests a section, and let other processes in.
func TestBusyProcessQueuesLocally(t *testing.T) {
	inWorld(t, func(w *world) {
		a, _ := w.lock("guarded", "a")
		b, far := w.lock("guarded", "b")
		far.setLatency(2 * time.Millisecond)
		w.warm(a)
		var busy sync.WaitGroup
		for range 8 {
			busy.Go(func() {
				for w.now() < 400*time.Millisecond {
					w.wantErr(lock.Do(context.Background(), a, nothing), nil)
				}
			})
		}
		w.sleepTo(80 * time.Millisecond)
		w.forget()
		w.sleepTo(140 * time.Millisecond)
		if requests, sections := w.count("EVALSHA"), w.count("HSET"); sections == 0 || requests > 2*sections+2 {
			w.t.Errorf("%d requests for %d sections", requests, sections)
		}
		w.wantErr(lock.Do(w.within(120*time.Millisecond), b, nothing), nil)
		busy.Wait()
	})
}

func TestClockFencesOutliveTheData(t *testing.T) {
	each(t, []string{"fenced", "fair"}, func(w *world, s string) {
		a, _ := w.lock(s, "a", lock.WithClockFences())
		var last int64
		grows := func(after string) {
			l := w.acquire(a)
			if l.Fence() <= last {
				w.t.Errorf("after %s, token %d follows %d", after, l.Fence(), last)
			}
			last = l.Fence()
			w.release(l)
		}
		grows("the start")
		w.m.FlushAll()
		grows("a loss of data")
		time.Sleep(61 * time.Second)
		if keys := w.m.Keys(); len(keys) > 0 {
			w.t.Errorf("left: %v", keys)
		}
		grows("the counter's expiry")
		w.m.SetTime(time.Now().Add(-time.Hour))
		grows("a step back of the clock")
		grows("no time at all")
	})
}

func TestPlainLocksAreObserved(t *testing.T) {
	each(t, []string{"naive", "token"}, func(w *world, s string) {
		var got []lock.EventKind
		a, _ := w.lock(s, "a", lock.WithObserver(func(e lock.Event) { got = append(got, e.Kind) }))
		l := w.acquire(a)
		_, _ = lock.TryDo(context.Background(), a.(lock.Trier), nothing)
		w.release(l)
		if !slices.Equal(got, []lock.EventKind{lock.Acquired, lock.Failed, lock.Released}) {
			w.t.Errorf("events: %v", got)
		}
	})
}

func TestStrictOptions(t *testing.T) {
	each(t, withRedlock, func(w *world, s string) {
		rdb, _ := w.client()
		for i, tt := range []struct {
			option lock.Option
			users  []string
		}{
			{lock.WithMaxRenewals(1), []string{"capped", "guarded", "fenced"}},
			{lock.WithClockFences(), []string{"fenced", "fair"}},
			{lock.WithRenewEvery(time.Second), withRedlock[2:]},
			{lock.WithDrift(0, 0), withRedlock[2:]},
		} {
			_, lenient := newLock(s, rdb, key, tt.option)
			_, strict := newLock(s, rdb, key, tt.option, lock.WithStrictOptions())
			if lenient != nil || errors.Is(strict, lock.ErrInvalidOption) == slices.Contains(tt.users, s) {
				w.t.Errorf("option %d: %v, and if strict: %v", i, lenient, strict)
			}
		}
	})
}

type wrapped struct{ lock.Lease }

func (l wrapped) Unwrap() lock.Lease { return l.Lease }

func TestFunctionsLookThroughWrappers(t *testing.T) {
	inWorld(t, func(w *world) {
		a, _ := w.lock("capped", "a", lock.WithMaxRenewals(1))
		ctx, l := context.Background(), wrapped{wrapped{w.acquire(a)}}
		w.wantErr(lock.Extend(ctx, l, time.Minute), nil)
		w.wantErr(lock.Extend(ctx, struct{ lock.Lease }{l}, time.Minute), errors.ErrUnsupported)
		left, _ := lock.TimeLeft(l)
		if held, err := lock.Held(ctx, l); !held || left < 50*time.Second || lock.Cause(l) != nil {
			w.t.Errorf("held %v, %v, for %v, cause %v", held, err, left, lock.Cause(l))
		}
		work, cancel := lock.Context(ctx, l)
		defer cancel()
		<-work.Done()
		w.wantErr(context.Cause(work), lock.ErrRenewalCapped)
		w.wantErr(lock.Cause(struct{ lock.Lease }{l}), lock.ErrLeaseLost)
	})
}

func TestNilIsAnError(t *testing.T) {
	ctx := context.Background()
	work, cancel := lock.Context(ctx, nil)
	defer cancel()
	errs := []error{
		context.Cause(work), lock.Cause(nil), lock.Extend(ctx, wrapped{}, time.Second),
		lock.Do(ctx, nil, nothing), lock.Do(ctx, new(lock.Fenced), nothing),
	}
	for _, s := range withRedlock {
		l, _ := newLock(s, (*redis.Client)(nil), key)
		_, acquire := l.Acquire(ctx)
		_, try := lock.TryDo(ctx, l.(lock.Trier), nothing)
		errs = append(errs, acquire, try)
	}
	for i, err := range errs {
		if !errors.Is(err, lock.ErrNil) {
			t.Errorf("case %d: %v", i, err)
		}
	}
}
