package lock_test

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/lockchaos/simrun/lock"
)

// line lets waiters acquire the lock, five milliseconds after each other, and returns the
// order in which they held it, each for a moment.
func (w *world) line(waiters ...lock.Locker) <-chan int {
	order := make(chan int, len(waiters))
	for i, k := range waiters {
		go func() {
			time.Sleep(5 * time.Duration(i) * time.Millisecond)
			l, err := k.Acquire(context.Background())
			if err != nil {
				w.t.Errorf("waiter %d: %v", i, err)
				return
			}
			time.Sleep(time.Millisecond)
			order <- i
			w.release(l)
		}()
	}
	return order
}

func (w *world) wantOrder(got <-chan int, want ...int) {
	w.t.Helper()
	var order []int
	for range want {
		order = append(order, <-got)
	}
	if !slices.Equal(order, want) {
		w.t.Errorf("the lock went to %v, want %v", order, want)
	}
	time.Sleep(10 * time.Millisecond) // the last release
}

// Goroutines of one client wait beside other clients.
func TestFairServesInOrderOfArrival(t *testing.T) {
	inWorld(t, func(w *world) {
		a, _ := w.lock("fair", "a")
		held := w.acquire(a)
		var waiters []lock.Locker
		var want []int
		for i := range 50 {
			if i%5 == 0 {
				k, _ := w.lock("fair", fmt.Sprint("b", i))
				waiters = append(waiters, k)
			} else {
				waiters = append(waiters, waiters[i*7%len(waiters)])
			}
			want = append(want, i)
		}
		order := w.line(waiters...)
		time.Sleep(20 * time.Second)
		w.forget()
		start := w.now()
		w.release(held)
		w.wantOrder(order, want...)
		if took := w.now() - start; took > 50*5*time.Millisecond {
			t.Errorf("50 sections took %v", took)
		}
		if n := w.count("EVALSHA"); n > 400 {
			t.Errorf("they took %d scripts", n)
		}
		time.Sleep(10 * time.Second)
		if keys := w.m.Keys(); len(keys) != 1 {
			t.Errorf("left: %v, want the counter alone", keys)
		}
	})
}

// Who is cut off when his turn comes holds up the others for a tenth of the lease.
func TestFairDropsADeadWaiter(t *testing.T) {
	for _, c := range []struct{ dies, released, atMost time.Duration }{
		{5 * time.Second, 20 * time.Second, 3 * time.Second},
		{20 * time.Second, 20*time.Second + time.Millisecond, 3 * time.Second},
	} {
		inWorld(t, func(w *world) {
			a, _ := w.lock("fair", "a")
			dead, link := w.lock("fair", "dead", lock.WithWait(time.Minute))
			b, _ := w.lock("fair", "b")
			held := w.acquire(a)
			go func() { _, _ = dead.Acquire(context.Background()) }()
			time.Sleep(time.Second)
			order := w.line(b)
			w.sleepTo(c.dies)
			link.setCut(true)
			w.sleepTo(c.released)
			w.release(held)
			w.wantOrder(order, 0)
			if late := w.now() - c.released; late > c.atMost+50*time.Millisecond {
				t.Errorf("b had the lock %v after the release, though its forerunner was dead since %v", late, c.dies)
			}
			time.Sleep(2 * time.Minute)
		})
	}
}

// A waiter that was cut off for longer than a tenth of the lease takes another place.
func TestFairWaiterReturns(t *testing.T) {
	inWorld(t, func(w *world) {
		a, _ := w.lock("fair", "a")
		b, link := w.lock("fair", "b")
		c, _ := w.lock("fair", "c")
		held := w.acquire(a)
		order := w.line(b, c)
		w.sleepTo(5 * time.Second)
		link.setCut(true)
		w.sleepTo(15 * time.Second)
		w.release(held)
		w.wantOrder(order, 1)
		link.setCut(false)
		w.wantOrder(order, 0)
	})
}

// stepClock steps Redis's clock, as package miniserver does.
func (w *world) stepClock(d time.Duration) {
	w.m.DB(0) // applies the time that has passed
	w.mu.Lock()
	w.stepped += d
	w.mu.Unlock()
	w.m.SetTime(time.Now().Add(w.stepped))
	if d < 0 {
		w.m.FastForward(d)
	}
}

func TestFairOutlivesAClockStep(t *testing.T) {
	for _, step := range []time.Duration{-time.Hour, -5 * time.Second, 2 * time.Second, 5 * time.Second, time.Hour} {
		t.Run(step.String(), func(t *testing.T) {
			inWorld(t, func(w *world) {
				var clients []lock.Locker
				for _, name := range []string{"a", "b", "c", "d"} {
					k, _ := w.lock("fair", name)
					clients = append(clients, k)
				}
				dead, link := w.lock("fair", "dead", lock.WithWait(time.Minute))
				held := w.acquire(clients[0])
				go func() { _, _ = dead.Acquire(context.Background()) }()
				time.Sleep(10 * time.Millisecond)
				order := w.line(clients[1:]...)
				w.sleepTo(5 * time.Second)
				link.setCut(true) // it is the first
				w.stepClock(step)
				w.sleepTo(15 * time.Second)
				_ = held.Release(context.Background()) // lost, if the step was longer than the lease
				for range clients[1:] {
					<-order
				}
				if at := w.now(); at > 31*time.Second { // a lost key wakes nobody
					t.Errorf("the last of three waiters left after %v", at)
				}
				time.Sleep(2 * time.Minute)
			})
		})
	}
}

// The clock is set back while a waiter that was woken, but is dead, may still answer.
func TestFairTurnEndsWhateverTheClockDoes(t *testing.T) {
	inWorld(t, func(w *world) {
		a, _ := w.lock("fair", "a")
		dead, link := w.lock("fair", "dead", lock.WithWait(time.Minute))
		b, _ := w.lock("fair", "b")
		held := w.acquire(a)
		go func() { _, _ = dead.Acquire(context.Background()) }()
		time.Sleep(time.Second)
		order := w.line(b)
		w.sleepTo(5 * time.Second)
		link.setCut(true)
		w.release(held)
		time.Sleep(time.Second)
		w.stepClock(-time.Hour)
		w.wantOrder(order, 0)
		if at := w.now(); at > 15*time.Second {
			t.Errorf("b left after %v, the lock was free after 5s", at)
		}
		time.Sleep(2 * time.Minute)
	})
}

// A waiter gives up just when its turn has come: the next one must not wait for it.
func TestFairWaiterGivesUpItsTurn(t *testing.T) {
	for after := -2 * time.Millisecond; after <= 4*time.Millisecond; after += 250 * time.Microsecond {
		inWorld(t, func(w *world) {
			a, _ := w.lock("fair", "a")
			b, _ := w.lock("fair", "b")
			c, _ := w.lock("fair", "c")
			held := w.acquire(a)
			ctx, cancel := context.WithCancel(context.Background())
			defer cancel()
			go func() {
				if l, err := b.Acquire(ctx); err == nil {
					w.release(l)
				}
			}()
			time.Sleep(time.Millisecond)
			order := w.line(c)
			w.sleepTo(5500 * time.Millisecond)
			time.AfterFunc(2*time.Millisecond+after, cancel)
			time.Sleep(2 * time.Millisecond)
			w.release(held)
			w.wantOrder(order, 0)
			if late := w.now() - 5500*time.Millisecond; late > 30*time.Millisecond {
				t.Errorf("b gave up %v after the release; c left %v later", after, late)
			}
		})
	}
}

// The message goes to a connection that is dead: the waiter asks by itself.
func TestFairWaiterOutlivesALostMessage(t *testing.T) {
	inWorld(t, func(w *world) {
		a, _ := w.lock("fair", "a")
		b, link := w.lock("fair", "b")
		held := w.acquire(a)
		order := w.line(b)
		w.sleepTo(5500 * time.Millisecond)
		link.cutOpenConns()
		w.release(held)
		w.wantOrder(order, 0)
		if at := w.now(); at > 13*time.Second { // two connections are dead
			t.Errorf("b left after %v", at)
		}
	})
}

// Clients of one lock may have leases of different lengths.
func TestTheQueueOutlivesAShorterLease(t *testing.T) {
	each(t, renewed, func(w *world, s string) {
		a, _ := w.lock(s, "a")
		b, _ := w.lock(s, "b")
		brief, _ := w.lock(s, "brief", lock.WithLease(300*time.Millisecond), lock.WithWait(200*time.Millisecond))
		held := w.acquire(a)
		order := w.line(b)
		w.sleepTo(5 * time.Second)
		_, err := brief.Acquire(context.Background())
		w.wantErr(err, lock.ErrNotAcquired)
		w.sleepTo(9 * time.Second)
		w.release(held)
		w.wantOrder(order, 0)
		if late := w.now() - 9*time.Second; late > 20*time.Millisecond {
			w.t.Errorf("b left %v after the release", late)
		}
	})
}
