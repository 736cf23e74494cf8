package lock_test

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/lockchaos/simrun/lock"
)

// zones makes a lock for each of the first n servers, which is the closest one to it.
func zones(servers []*world, n int) (locks []*lock.Redlock, links [][]*link) {
	for i := range n {
		k, own := redlock(servers, fmt.Sprint("host", i))
		servers[0].warm(k)
		time.Sleep(time.Second)
		for j, l := range own {
			if j != i {
				l.setLatency(2*time.Millisecond + time.Duration(10*i+j)*time.Microsecond)
			}
		}
		locks, links = append(locks, k), append(links, own)
	}
	return locks, links
}

// tryTogether returns how many of the locks ran the work.
func tryTogether(w *world, locks []*lock.Redlock) int32 {
	var ran atomic.Int32
	var hosts sync.WaitGroup
	for _, k := range locks {
		hosts.Go(func() {
			_, err := lock.TryDo(w.t.Context(), k, func(context.Context) error {
				ran.Add(1)
				time.Sleep(time.Second)
				return nil
			})
			w.wantErr(err, nil)
		})
	}
	hosts.Wait()
	return ran.Load()
}

func TestSplitVoteHasAWinner(t *testing.T) {
	onServers(t, []int{2, 3, 5}, func(servers []*world) {
		locks, _ := zones(servers, len(servers))
		if ran := tryTogether(servers[0], locks); ran != 1 {
			servers[0].t.Errorf("%d hosts ran the work", ran)
		}
	})
}

// A waiter that gets the first server must not keep it from a holder that has lost its key there.
func TestWaitersLeaveARestartedServerToTheHolder(t *testing.T) {
	onServers(t, []int{3, 5}, func(servers []*world) {
		w := servers[0]
		a, _ := redlock(servers, "a")
		held := w.acquire(a)
		defer w.release(held)
		b, _ := redlock(servers, "b")
		w.m.FlushAll()
		began := w.now()
		_, err := b.TryAcquire(w.t.Context())
		w.wantErr(err, lock.ErrNotAcquired)
		if kept := w.now() - began; kept > 50*time.Millisecond {
			w.t.Errorf("b kept the first server for %v", kept)
		}
	})
}

func TestSplitVoteDoesNotWaitForAHungServer(t *testing.T) {
	inWorlds(t, 3, func(servers []*world) {
		w := servers[0]
		locks, links := zones(servers, 2)
		for _, own := range links {
			own[2].setCut(true)
		}
		begun := w.now()
		if ran, took := tryTogether(w, locks), w.now()-begun; ran != 1 || took > 1500*time.Millisecond {
			w.t.Errorf("%d hosts ran the work of a second, in %v", ran, took)
		}
	})
}

func TestRedlockWithAShortLeaseAndDistantServers(t *testing.T) {
	inWorlds(t, 3, func(servers []*world) {
		w := servers[0]
		k, links := redlock(servers, "a", lock.WithLease(time.Second), lock.WithWait(5*time.Second))
		for i, l := range links {
			l.setLatency(time.Duration(60+i) * time.Millisecond)
		}
		l := w.acquire(k)
		time.Sleep(5 * time.Second)
		w.wantErr(cause(l), nil)
		w.release(l)
	})
}

func TestOneGoroutineOfARedlockAsks(t *testing.T) {
	inWorlds(t, 3, func(servers []*world) {
		w := servers[0]
		k, links := redlock(servers, "a", lock.WithWait(10*time.Second))
		wait := func(want error) {
			var requests sync.WaitGroup
			for i := range 30 {
				requests.Go(func() {
					time.Sleep(time.Duration(i) * time.Microsecond)
					if _, err := k.Acquire(context.Background()); !errors.Is(err, want) {
						w.t.Errorf("goroutine %d got %v, want %v", i, err, want)
					}
				})
			}
			requests.Wait()
		}
		take(servers, 3)
		wait(lock.ErrNotAcquired)
		if n := w.count("EVALSHA"); n > 50 {
			w.t.Errorf("30 goroutines asked %d times in 10 s", n)
		}
		for _, l := range links {
			l.refuse(true)
		}
		wait(lock.ErrNoAnswer)
	})
}

// Some waits end between a release and the next grant.
func TestWaitBehindABusyRedlockIsNotAcquired(t *testing.T) {
	inWorlds(t, 3, func(servers []*world) {
		w := servers[0]
		k, _ := redlock(servers, "a", lock.WithWait(20*time.Millisecond))
		w.warm(k)
		var refused atomic.Int32
		var requests sync.WaitGroup
		for i := range 60 {
			requests.Go(func() {
				time.Sleep(time.Duration(i) * 101 * time.Microsecond)
				if err := lock.Do(w.t.Context(), k, func(context.Context) error { return nil }); err != nil {
					refused.Add(1)
					w.wantErr(err, lock.ErrNotAcquired)
				}
			})
		}
		requests.Wait()
		if refused.Load() == 0 {
			w.t.Error("no wait ran out")
		}
	})
}

func TestRedlockForgetsAnEarlierRefusal(t *testing.T) {
	inWorlds(t, 3, func(servers []*world) {
		w := servers[0]
		k, links := redlock(servers, "a")
		take(servers, 3)
		_, err := k.TryAcquire(w.t.Context())
		w.wantErr(err, lock.ErrNotAcquired)
		time.Sleep(time.Minute)
		for _, l := range links {
			l.setCut(true)
		}
		go func() { _, _ = k.Acquire(w.t.Context()) }()
		time.Sleep(time.Millisecond)
		ctx, cancel := context.WithTimeout(w.t.Context(), time.Second)
		defer cancel()
		_, err = k.Acquire(ctx)
		w.wantErr(err, context.DeadlineExceeded)
		w.wantNotErr(err, lock.ErrNotAcquired)
	})
}

func TestRedlockHandsOverInsideItsProcess(t *testing.T) {
	inWorlds(t, 3, func(servers []*world) {
		const sections, work = 20, 400 * time.Millisecond
		w := servers[0]
		k, _ := redlock(servers, "a")
		var all sync.WaitGroup
		for i := range sections {
			all.Go(func() {
				time.Sleep(time.Duration(i) * time.Microsecond)
				w.wantErr(lock.Do(w.t.Context(), k, func(context.Context) error { time.Sleep(work); return nil }), nil)
			})
		}
		all.Wait()
		// Other processes get a twentieth of the time.
		if idle := w.now() - sections*work; idle < (sections-1)*work/20 || idle > sections*work/10 {
			w.t.Errorf("the lock was idle for %v", idle)
		}
	})
}

// A release waits only for a majority. So one late acquire and one late release leave the client's
// own keys on two of three servers.
func TestRedlockIsNotRefusedByItsOwnLateKeys(t *testing.T) {
	onServers(t, []int{3}, func(servers []*world) {
		w := servers[0]
		var clients []redis.UniversalClient
		var gates []*gate
		for _, server := range servers {
			rdb, _ := server.client()
			gates = append(gates, &gate{Client: rdb})
			clients = append(clients, gates[len(gates)-1])
		}
		k, err := lock.NewRedlock(clients, key)
		w.wantErr(err, nil)
		delayNext := func(server int, by time.Duration) {
			gates[server].next(func() error { time.Sleep(by); return nil })
		}
		w.release(w.acquire(k)) // it connects, and loads the scripts
		time.Sleep(time.Second)

		delayNext(0, 100*time.Millisecond)
		w.release(w.acquire(k))
		second := w.acquire(k)
		time.Sleep(20 * time.Millisecond)
		delayNext(1, 150*time.Millisecond)
		w.release(second)
		time.Sleep(20 * time.Millisecond)
		delayNext(0, 60*time.Millisecond) // the release that follows the late acquire
		time.Sleep(80 * time.Millisecond)
		if servers[0].owner() == "" || servers[1].owner() == "" {
			w.t.Fatalf("the owners are %q, want late keys on the first two servers", owners(servers))
		}

		third, err := k.TryAcquire(w.t.Context())
		w.wantErr(err, nil)
		w.release(third)
		time.Sleep(time.Second)
	})
}
