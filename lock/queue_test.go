package lock_test

import (
	"context"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/lockchaos/simrun/lock"
)

// queueUp lets clients ask for the lock one after another, a second apart, while held is
// held until the end of the queueing, and returns the order in which they got it.
func (w *world) queueUp(s string, names []string, before func(name string, l *link)) (order []string) {
	first, _ := w.lock(s, "first")
	held := w.acquire(first)
	var mu sync.Mutex
	var all sync.WaitGroup
	for _, name := range names {
		k, l := w.lock(s, name)
		all.Go(func() {
			lease, err := k.Acquire(context.Background())
			if err != nil {
				w.t.Error(err)
				return
			}
			mu.Lock()
			order = append(order, name)
			mu.Unlock()
			time.Sleep(100 * time.Millisecond)
			w.release(lease)
		})
		time.Sleep(time.Second)
		before(name, l)
	}
	w.release(held)
	all.Wait()
	return order
}

// entersAt lets a client pass one section, and says when it got the lock.
func (w *world) entersAt(k lock.Locker) <-chan time.Duration {
	at := make(chan time.Duration)
	go func() {
		l := w.acquire(k)
		entered := w.now()
		w.release(l)
		at <- entered
	}()
	return at
}

func TestFairAdmitsInOrder(t *testing.T) {
	inWorld(t, func(w *world) {
		names := []string{"a", "b", "c", "d", "e", "f"}
		if order := w.queueUp("fair", names, func(string, *link) {}); !slices.Equal(order, names) {
			t.Errorf("the order is %v", order)
		}
	})
}

// Whoever comes when the lock has just been released does not get in before those who
// wait.
func TestFairLetsNobodyBarge(t *testing.T) {
	inWorld(t, func(w *world) {
		a, _ := w.lock("fair", "a")
		b, slow := w.lock("fair", "b")
		held := w.acquire(a)
		time.AfterFunc(5*time.Second, func() {
			slow.setLatency(200 * time.Millisecond)
			w.release(held)
			_, err := a.(lock.Trier).TryAcquire(context.Background())
			w.wantErr(err, lock.ErrNotAcquired)
		})
		w.release(w.acquire(b))
	})
}

// A waiter that is cut off when its turn comes holds the others up for a tenth of the
// lease, and then comes last.
func TestTheQueueSurvivesAWaiterThatDoesNotAnswer(t *testing.T) {
	for _, s := range renewed {
		t.Run(s, func(t *testing.T) {
			inWorld(t, func(w *world) {
				started := w.now()
				order := w.queueUp(s, []string{"a", "b", "c"}, func(name string, l *link) {
					if name == "a" {
						l.setCut(true)
						time.AfterFunc(20*time.Second, func() { l.setCut(false) })
					}
				})
				if want := []string{"b", "c", "a"}; !slices.Equal(order, want) {
					t.Errorf("the order is %v, want %v", order, want)
				}
				if took := w.now() - started; took > 60*time.Second {
					t.Errorf("it took %v", took)
				}
			})
		})
	}
}

// A process dies while it waits, and its connections are closed.
func TestTheQueueSkipsTheDead(t *testing.T) {
	for _, s := range renewed {
		t.Run(s, func(t *testing.T) {
			inWorld(t, func(w *world) {
				dead, _ := w.lock(s, "dead")
				a, _ := w.lock(s, "a")
				held := w.acquire(a)
				ctx, cancel := context.WithCancel(context.Background())
				defer cancel()
				go func() { _, _ = dead.Acquire(ctx) }()
				time.Sleep(time.Second)
				b, _ := w.lock(s, "b")
				next := w.entersAt(b)
				time.Sleep(time.Second)
				_ = w.clients[0].Close()
				time.Sleep(time.Second)
				released := w.now()
				w.release(held)
				if late := <-next - released; late > costOfTheDead(s) {
					t.Errorf("b got the lock %v after the release", late)
				}
			})
		})
	}
}

// A waiter gives up just when it is woken: the next one is woken in its place.
func TestAWokenWaiterThatGivesUpPassesTheLockOn(t *testing.T) {
	for _, s := range renewed {
		t.Run(s, func(t *testing.T) {
			inWorld(t, func(w *world) {
				a, _ := w.lock(s, "a")
				b, slow := w.lock(s, "b")
				c, _ := w.lock(s, "c")
				held := w.acquire(a)
				ctx, cancel := context.WithCancel(context.Background())
				go func() {
					_, err := b.Acquire(ctx)
					w.wantErr(err, context.Canceled)
				}()
				time.Sleep(time.Second)
				next := w.entersAt(c)
				time.Sleep(time.Second)
				slow.setLatency(20 * time.Millisecond)
				released := w.now()
				w.release(held)
				cancel()
				if late := <-next - released; late > 100*time.Millisecond {
					t.Errorf("c got the lock %v after the release", late)
				}
			})
		})
	}
}
