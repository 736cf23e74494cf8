package lock_test

import (
	"context"
	"sync"
	"testing"
	"time"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/lock"
)

// TryAcquire does not wait, also while another goroutine of the same owner does.
func TestOwnerTriesWithoutWaiting(t *testing.T) {
	each(t, renewed, func(w *world, s string) {
		a, _ := w.lock(s, "a")
		b, _ := w.lock(s, "b")
		held := w.acquire(a)
		owner := owned(b)
		order := w.line(owner)
		w.sleepTo(time.Second)
		_, err := owner.TryAcquire(context.Background())
		w.wantErr(err, lock.ErrNotAcquired)
		if at := w.now(); at > 1100*time.Millisecond {
			w.t.Errorf("TryAcquire returned after %v", at)
		}
		w.sleepTo(20 * time.Second)
		w.release(held)
		<-order
		time.Sleep(time.Second)
	})
}

func TestOwnersWaitIsLimited(t *testing.T) {
	each(t, renewed, func(w *world, s string) {
		a, _ := w.lock(s, "a")
		b, _ := w.lock(s, "b", lock.WithWait(5*time.Second))
		held := w.acquire(a)
		owner := owned(b)
		var done sync.WaitGroup
		for range 3 {
			done.Go(func() {
				_, err := owner.Acquire(context.Background())
				w.wantErr(err, lock.ErrNotAcquired)
				if at := w.now(); at > 6*time.Second {
					w.t.Errorf("Acquire returned after %v", at)
				}
			})
		}
		done.Wait()
		w.release(held)
	})
}

// Goroutines of one owner enter and leave as they like, and others wait.
func TestOwnersUnderConcurrentUse(t *testing.T) {
	each(t, testneeds.AllInCI(t, 5, renewed), func(w *world, s string) {
		var owners []*lock.Owner
		for _, name := range []string{"a", "b"} {
			k, _ := w.lock(s, name)
			owners = append(owners, owned(k), owned(k))
		}
		var mu sync.Mutex
		inside := map[*lock.Owner]int{}
		var done sync.WaitGroup
		for i := range 40 {
			o := owners[i%len(owners)]
			done.Go(func() {
				time.Sleep(time.Duration(i*i%97) * 131 * time.Microsecond)
				for range 5 {
					l := w.acquire(o)
					mu.Lock()
					inside[o]++
					for other, n := range inside {
						if other != o && n > 0 {
							w.t.Errorf("two owners are inside")
						}
					}
					mu.Unlock()
					time.Sleep(time.Duration(i%7) * 300 * time.Microsecond)
					mu.Lock()
					inside[o]--
					mu.Unlock()
					w.release(l)
				}
			})
		}
		done.Wait()
		w.wantOwner("")
	})
}
