package lock_test

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/lockchaos/simrun/lock"
)

// begin starts an Acquire, and delivers its lease; nil if it failed.
func begin(ctx context.Context, k lock.Locker) <-chan lock.Lease {
	got := make(chan lock.Lease, 1)
	go func() {
		l, _ := k.Acquire(ctx)
		got <- l
	}()
	return got
}

// turn is the longest wait beside a free lock with the default lease, and moment allows for a few
// round trips.
const turn, moment = 3 * time.Second, 20 * time.Millisecond

// wantEntry requires that a waiter enters within d from now, and releases its lease.
func (w *world) wantEntry(next <-chan lock.Lease, d time.Duration) {
	w.t.Helper()
	select {
	case l := <-next:
		if l == nil {
			w.t.Fatal("the waiter gave up")
		}
		w.release(l)
	case <-time.After(d):
		w.t.Fatalf("the waiter has not entered after %v", d)
	}
}

// waiter lets a new client begin to wait.
func (w *world) waiter(ctx context.Context, strategy string) (<-chan lock.Lease, *link) {
	k, link := w.lock(strategy, fmt.Sprint("w", len(w.clients)))
	next := begin(ctx, k)
	time.Sleep(moment)
	return next, link
}

// heldBeforeSilentWaiters returns a lock and its lease. n clients wait for it, and are cut off.
func (w *world) heldBeforeSilentWaiters(strategy string, n int) (lock.Locker, lock.Lease) {
	a, _ := w.lock(strategy, "a")
	held := w.acquire(a)
	for range n {
		_, link := w.waiter(w.t.Context(), strategy)
		link.setCut(true)
	}
	return a, held
}

// costOfTheDead is how long dead waiters may delay the living.
func costOfTheDead(strategy string) time.Duration {
	if strategy == "fair" {
		return turn + moment
	}
	return moment
}

func TestSilentWaitersCostOneTurnAtMost(t *testing.T) {
	for _, n := range []int{1, 2, 12} {
		each(t, renewed, func(w *world, s string) {
			_, held := w.heldBeforeSilentWaiters(s, n)
			ctx, giveUp := context.WithCancel(w.t.Context())
			w.waiter(ctx, s)
			next, _ := w.waiter(w.t.Context(), s)
			time.AfterFunc(100*time.Microsecond, giveUp)
			w.release(held)
			w.wantEntry(next, costOfTheDead(s))
		})
	}
}

func TestFairKeepsTheOrderBehindSilentWaiters(t *testing.T) {
	inWorld(t, func(w *world) {
		_, held := w.heldBeforeSilentWaiters("fair", 3)
		far, link := w.lock("fair", "far")
		near, _ := w.lock("fair", "near")
		order := w.line(far, near)
		time.Sleep(time.Second)
		link.setLatency(4 * time.Millisecond)
		w.release(held)
		w.wantOrder(order, 0, 1)
	})
}

// No caller stays for the end of the silent waiters' turn.
func TestMissedTurnIsRemembered(t *testing.T) {
	for _, later := range []time.Duration{turn + moment, 10 * time.Second, 2 * time.Minute} {
		each(t, renewed, func(w *world, s string) {
			a, held := w.heldBeforeSilentWaiters(s, 2)
			w.release(held)
			time.Sleep(later)
			held, err := a.Acquire(w.within(moment))
			if err != nil {
				w.t.Fatalf("%v after the release: %v", later, err)
			}
			next, _ := w.waiter(w.t.Context(), s)
			w.release(held)
			w.wantEntry(next, moment) // the dead are gone for good
		})
	}
}

func TestWaiterNeedsNoMessage(t *testing.T) {
	each(t, renewed, func(w *world, s string) {
		w.m.HSet(key, "a", "1")
		next, _ := w.waiter(w.t.Context(), s)
		w.m.FlushAll()
		w.wantEntry(next, turn)
	})
}

func TestDeadSubscriptionIsReplaced(t *testing.T) {
	each(t, renewed, func(w *world, s string) {
		_, held := w.heldBeforeSilentWaiters(s, 0)
		next, link := w.waiter(w.t.Context(), s)
		link.newest().r.setCut(true, 0)
		time.Sleep(6 * time.Second)
		w.release(held)
		w.wantEntry(next, moment)
	})
}

func TestQuietSubscriptionIsKept(t *testing.T) {
	inWorld(t, func(w *world) {
		w.m.HSet(key, "a", "1")
		w.waiter(w.t.Context(), "guarded")
		time.Sleep(time.Minute)
		if n := w.count("SUBSCRIBE"); n != 1 {
			w.t.Errorf("the waiter subscribed %d times", n)
		}
	})
}

func TestSlowResubscription(t *testing.T) {
	each(t, renewed, func(w *world, s string) {
		_, held := w.heldBeforeSilentWaiters(s, 0)
		next, link := w.waiter(w.t.Context(), s)
		link.setLatency(600 * time.Millisecond)
		link.newest().reset()
		time.Sleep(3 * time.Second)
		link.setLatency(time.Millisecond)
		time.Sleep(2 * time.Second)
		w.release(held)
		w.wantEntry(next, moment)
	})
}

// The releasing process is cut off as soon as Redis has its first command.
func TestFreeingAndWakingAreOneStep(t *testing.T) {
	each(t, renewed, func(w *world, s string) {
		a, link := w.lock(s, "a")
		w.warm(a)
		held := w.acquire(a)
		next, _ := w.waiter(w.t.Context(), s)
		time.AfterFunc(700*time.Microsecond, func() { link.setCut(true) })
		go func() { _ = held.Release(w.t.Context()) }()
		w.wantEntry(next, moment)
	})
}

func TestWaitingDoesNotChangeLaterSections(t *testing.T) {
	each(t, renewed, func(w *world, s string) {
		k, _ := w.shared(s, key)
		section := func() []string {
			w.forget()
			w.warm(k[0])
			return w.sent()
		}
		section()
		before := section()
		held, next := w.acquire(k[0]), begin(w.t.Context(), k[0])
		time.Sleep(moment)
		w.release(held)
		w.wantEntry(next, moment)
		if after := section(); !slices.Equal(before, after) {
			w.t.Errorf("a section took %v, and now takes %v", before, after)
		}
	})
}

// The fair locks of sale and {sale} share a queue. The others are independent.
func TestKeysThatDifferInBraces(t *testing.T) {
	each(t, renewed, func(w *world, s string) {
		k, _ := w.shared(s, "{"+key+"}", key)
		held, other := w.acquire(k[0]), begin(w.t.Context(), k[0])
		time.Sleep(time.Second)
		w.wantEntry(begin(w.t.Context(), k[1]), costOfTheDead(s))
		if len(other) > 0 {
			w.t.Fatal("the release of one key ended the wait for the other")
		}
		w.release(held)
		w.wantEntry(other, moment)
	})
}

// The hub is in the middle of a read when a waiter needs a second channel.
func TestSecondChannelIsSubscribedAtOnceAndLeftAgain(t *testing.T) {
	each(t, renewed, func(w *world, s string) {
		k, _ := w.shared(s, key, "other")
		w.m.HSet(key, "a", "1")
		w.m.HSet("other", "a", "1")
		begin(w.t.Context(), k[0])
		time.Sleep(moment)
		begin(w.within(2*moment), k[1])
		for _, step := range []struct {
			after    time.Duration
			channels int
		}{{moment, 2}, {time.Second, 1}} {
			time.Sleep(step.after)
			if got := w.m.PubSubChannels("*"); len(got) != step.channels {
				w.t.Errorf("after %v the channels are %v", w.now(), got)
			}
		}
	})
}
