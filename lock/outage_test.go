package lock_test

import (
	"context"
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/lockchaos/simrun/lock"
)

// outages are the ways in which a server stops answering.
var outages = map[string]func(*link){
	"down": func(l *link) { l.refuse(true) },
	"hung": func(l *link) { l.setCut(true) },
}

func TestOutageOfAMajorityIsNoHolder(t *testing.T) {
	for name, begin := range outages {
		t.Run(name, func(t *testing.T) {
			onServers(t, []int{2, 3, 5}, func(servers []*world) {
				w := servers[0]
				var hosts sync.WaitGroup
				for i := range 3 {
					k, links := redlock(servers, fmt.Sprint("host", i))
					for _, l := range links[len(servers)/2:] {
						begin(l)
					}
					hosts.Go(func() {
						_, err := lock.TryDo(w.t.Context(), k, func(context.Context) error { return nil })
						w.wantErr(err, lock.ErrNoAnswer)
					})
				}
				hosts.Wait()
			})
		})
	}
}

func TestHolderIsSeenBesideAnOutage(t *testing.T) {
	for name, begin := range outages {
		t.Run(name, func(t *testing.T) {
			inWorlds(t, 3, func(servers []*world) {
				k, links := redlock(servers, "a")
				take(servers, 3)
				begin(links[1])
				links[2].setLatency(100 * time.Millisecond) // the failure comes first
				_, err := k.TryAcquire(servers[0].t.Context())
				servers[0].wantErr(err, lock.ErrNotAcquired)
			})
		})
	}
}

func TestRedlockKeepsDeadlinesBesideHungServers(t *testing.T) {
	const deadline, grace = 50 * time.Millisecond, 110 * time.Millisecond
	calls := map[string]struct {
		do    func(context.Context, *lock.Redlock, lock.Lease) error
		extra time.Duration // that the call promises to wait
	}{
		"Acquire": {do: func(ctx context.Context, k *lock.Redlock, _ lock.Lease) error { _, err := k.Acquire(ctx); return err }},
		"TryAcquire": {do: func(ctx context.Context, k *lock.Redlock, _ lock.Lease) error {
			_, err := k.TryAcquire(ctx)
			return err
		}},
		"Extend": {do: func(ctx context.Context, _ *lock.Redlock, l lock.Lease) error {
			return lock.Extend(ctx, l, time.Minute)
		}},
		"Held": {do: func(ctx context.Context, _ *lock.Redlock, l lock.Lease) error {
			_, err := lock.Held(ctx, l)
			return err
		}},
		"Release": {do: func(ctx context.Context, _ *lock.Redlock, l lock.Lease) error { return l.Release(ctx) }, extra: time.Second},
	}
	for name, call := range calls {
		for _, hung := range []int{1, 2} {
			t.Run(fmt.Sprintf("%s/%d hung", name, hung), func(t *testing.T) {
				inWorlds(t, 3, func(servers []*world) {
					w := servers[0]
					k, links := redlock(servers, "a")
					l := w.acquire(k)
					time.Sleep(time.Second)
					for _, l := range links[:hung] {
						l.setCut(true)
					}
					ctx, cancel := context.WithTimeout(w.t.Context(), deadline)
					defer cancel()
					began := w.now()
					err := call.do(ctx, k, l)
					if took := w.now() - began; took > deadline+grace+call.extra {
						w.t.Errorf("it took %v", took)
					}
					if wantsLock := name == "Acquire" || name == "TryAcquire"; (err == nil) != (hung == 1 && !wantsLock) {
						w.t.Errorf("it returned %v", err)
					}
				})
			})
		}
	}
}

func TestExtendPutsAMissingKeyBackUntilTheRelease(t *testing.T) {
	for _, work := range []time.Duration{0, 15 * time.Millisecond, 45 * time.Millisecond, time.Second} {
		inWorlds(t, 3, func(servers []*world) {
			w := servers[0]
			k, links := redlock(servers, "a", lock.WithoutRenewal())
			l := w.acquire(k)
			time.Sleep(time.Second)
			w.m.FlushAll()
			links[0].setLatency(10 * time.Millisecond)
			w.wantErr(lock.Extend(w.t.Context(), l, time.Minute), nil)
			time.Sleep(work)
			if work == time.Second {
				w.wantOwner("a")
			}
			w.release(l)
			time.Sleep(time.Second)
			w.wantOwner("")
		})
	}
}
