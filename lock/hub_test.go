package lock_test

import (
	"context"
	"fmt"
	"runtime"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/lock"
)

// shared makes locks of one client, on one key or several.
func (w *world) shared(strategy string, keys ...string) ([]lock.Locker, *link) {
	w.t.Helper()
	rdb, l := w.client()
	var all []lock.Locker
	for i, key := range keys {
		k, err := newLock(strategy, rdb, key, lock.WithOwner(fmt.Sprintf("%d-%d", len(w.clients), i)), lock.WithJitter(func() float64 { return 0.5 }))
		if err != nil {
			w.t.Fatal(err)
		}
		all = append(all, k)
	}
	return all, l
}

func TestLocksOfOneClientShareASubscription(t *testing.T) {
	each(t, renewed, func(w *world, s string) {
		holder, _ := w.shared(s, key, "other")
		waiters, _ := w.shared(s, key, "other")
		first, second := w.acquire(holder[0]), w.acquire(holder[1])
		time.AfterFunc(5*time.Second, func() { w.release(first) })
		time.AfterFunc(9*time.Second, func() { w.release(second) })
		before := w.m.TotalConnectionCount()
		var done sync.WaitGroup
		for i, at := range []time.Duration{5 * time.Second, 9 * time.Second} {
			done.Go(func() {
				time.Sleep(time.Duration(i) * time.Second)
				l := w.acquire(waiters[i])
				if late := w.now() - at; late > 10*time.Millisecond {
					w.t.Errorf("waiter %d was woken %v after the release", i, late)
				}
				w.release(l)
			})
		}
		done.Wait()
		// Each client has one connection for commands; the waiters', one for messages.
		if n := w.m.TotalConnectionCount() - before; n > 4 {
			w.t.Errorf("the waiters made %d connections", n)
		}
	})
}

func TestManyWaitersOfOneClient(t *testing.T) {
	each(t, testneeds.AllInCI(t, 3, renewed), func(w *world, s string) {
		k, _ := w.shared(s, key)
		held := w.acquire(k[0])
		var waiters []lock.Locker
		for range 50 {
			waiters = append(waiters, k[0])
		}
		order := w.line(waiters...)
		time.Sleep(5 * time.Second)
		w.forget()
		start := w.now()
		w.release(held)
		for range waiters {
			<-order
		}
		if took := w.now() - start; took > time.Second {
			w.t.Errorf("50 sections took %v", took)
		}
		if n := w.count("EVALSHA"); n > 400 {
			w.t.Errorf("they took %d scripts", n)
		}
		time.Sleep(time.Second)
	})
}

// The lock is released after a waiter was refused, and before the refusal has reached it:
// the message comes when nobody waits for it.
func TestMessageThatOvertakesTheRefusal(t *testing.T) {
	each(t, renewed, func(w *world, s string) {
		a, _ := w.lock(s, "a")
		k, link := w.shared(s, key)
		held := w.acquire(a)
		go func() { // it keeps the subscription, and goes on at once
			l := w.acquire(k[0])
			w.release(l)
		}()
		w.sleepTo(5500 * time.Millisecond)
		time.AfterFunc(100*time.Millisecond, func() { w.release(held) })
		link.delayNextReply(300 * time.Millisecond)
		l := w.acquire(k[0])
		if at := w.now(); at > 5820*time.Millisecond {
			w.t.Errorf("it was acquired after %v, and free after 5.6s", at)
		}
		w.release(l)
	})
}

// Whoever waits at a closed client is told, and nothing goes on.
func TestClosedClientEndsTheWait(t *testing.T) {
	each(t, renewed, func(w *world, s string) {
		a, _ := w.lock(s, "a")
		held := w.acquire(a)
		rdb, _ := w.client()
		k, err := newLock(s, rdb, key)
		if err != nil {
			w.t.Fatal(err)
		}
		w.sleepTo(time.Second)
		time.AfterFunc(2500*time.Millisecond, func() { _ = rdb.Close() })
		_, err = k.Acquire(context.Background())
		w.wantErr(err, redis.ErrClosed)
		if at := w.now(); at > 5*time.Second {
			w.t.Errorf("the waiter returned after %v, its client was closed after 3.5s", at)
		}
		w.release(held)
		time.Sleep(time.Second)
		w.wantNoGoroutine()
	})
}

func TestQuietHubWakesOnlyAroundItsPings(t *testing.T) {
	inWorld(t, func(w *world) {
		w.m.HSet(key, "a", "1")
		ctx, giveUp := context.WithCancel(w.t.Context())
		_, link := w.waiter(ctx, "guarded")
		time.Sleep(time.Minute)
		replies := link.newest().r
		replies.mu.Lock()
		wakes := replies.timeouts
		replies.mu.Unlock()
		if pings := w.count("PING"); pings < 15 || wakes > 2*pings+4 {
			w.t.Errorf("in a minute the hub woke %d times for %d pings", wakes, pings)
		}
		giveUp()
		time.Sleep(3300 * time.Millisecond)
		w.wantNoGoroutine()
	})
}

// wantNoGoroutine fails if package lock has a goroutine left.
func (w *world) wantNoGoroutine() {
	w.t.Helper()
	stacks := make([]byte, 1<<20)
	stacks = stacks[:runtime.Stack(stacks, true)]
	for stack := range strings.SplitSeq(string(stacks), "\n\n") {
		if strings.Contains(stack, "simrun/lock.(*") {
			w.t.Errorf("left behind:\n%s", stack)
		}
	}
}
