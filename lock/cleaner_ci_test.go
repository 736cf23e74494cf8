//go:build ci

package lock_test

import (
	"context"
	"strconv"
	"testing"
	"time"

	"github.com/lockchaos/simrun/lock"
)

func TestCleanUpOfAClientIsBounded(t *testing.T) {
	each(t, []string{"guarded", "redlock"}, func(w *world, s string) {
		rdb, _ := w.client()
		c := &loseReplies{Client: rdb}
		try := func(key string) error {
			l, _ := newLock(s, c, key, lock.WithLease(time.Hour))
			_, err := lock.TryDo(w.t.Context(), l.(lock.Trier), func(context.Context) error { return nil })
			return err
		}
		w.wantErr(try("warm"), nil)
		c.on.Store(true)
		const tries, kept = 1100, 1000
		for i := range tries {
			w.wantErr(try(strconv.Itoa(i)), lock.ErrNoAnswer)
		}
		c.sent.Store(0)
		time.Sleep(10 * time.Second)
		if n := c.sent.Load(); n < 5 || n > 20 {
			w.t.Errorf("%d requests in 10 s, want about one a second", n)
		}
		if n := lock.Unfinished(c); n > kept {
			w.t.Errorf("%d clean-ups are kept", n)
		}
		c.on.Store(false)
		time.Sleep(5 * time.Second)
		left := 0
		for i := range tries {
			if w.m.Exists(strconv.Itoa(i)) {
				left++
			}
		}
		if left != tries-kept || lock.Unfinished(c) > 0 {
			w.t.Errorf("after the outage %d keys and %d clean-ups are left", left, lock.Unfinished(c))
		}
	})
}
