//go:build ci

package lock_test

import (
	"testing"
	"time"

	"github.com/lockchaos/simrun/lock"
)

func TestTriesWinOnABusyLock(t *testing.T) {
	inWorld(t, func(w *world) {
		for _, name := range []string{"a", "b", "c"} {
			k, _ := w.lock("fenced", name)
			go func() {
				for lock.Do(w.t.Context(), k, nothing) == nil {
					time.Sleep(time.Microsecond)
				}
			}()
		}
		trier, _ := w.lock("fenced", "trier")
		won := 0
		for i := range 100 {
			time.Sleep(time.Duration(3000+i*37) * time.Microsecond)
			if ran, _ := lock.TryDo(w.t.Context(), trier.(lock.Trier), nothing); ran {
				won++
			}
		}
		if won < 10 {
			w.t.Errorf("%d of 100 tries won", won)
		}
	})
}
