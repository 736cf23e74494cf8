package lock_test

import (
	"context"
	"strconv"
	"sync/atomic"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/lock"
)

// loseReplies makes a client's scripts fail after Redis has applied them, while it is on.
type loseReplies struct {
	*redis.Client
	on   atomic.Bool
	sent atomic.Int32
}

func (c *loseReplies) EvalSha(ctx context.Context, sha string, keys []string, args ...any) *redis.Cmd {
	if !c.on.Load() {
		return c.Client.EvalSha(ctx, sha, keys, args...)
	}
	c.sent.Add(1)
	cmd := redis.NewCmd(ctx)
	if acquires := len(keys) == 2; acquires {
		cmd = c.Client.EvalSha(ctx, sha, keys, args...)
	}
	cmd.SetErr(context.DeadlineExceeded)
	return cmd
}

func TestCleanUpOfAClientIsBounded(t *testing.T) {
	testneeds.InCI(t)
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

// Other callers wait for a released lock, whereas the key of a failed acquire rarely exists.
func TestReleaseIsRetriedBeforeTheCleanUpOfFailedAcquires(t *testing.T) {
	inWorld(t, func(w *world) {
		rdb, link := w.client()
		c := &loseReplies{Client: rdb}
		k, _ := lock.NewGuarded(c, key)
		w.warm(k)
		held := w.acquire(k)
		c.on.Store(true)
		for i := range 500 {
			other, _ := lock.NewGuarded(c, strconv.Itoa(i))
			_, err := other.TryAcquire(w.t.Context())
			w.wantErr(err, lock.ErrNoAnswer)
		}
		link.setLatency(50 * time.Millisecond)
		time.AfterFunc(3*time.Second, func() { c.on.Store(false) })
		begun := w.now()
		w.release(held)
		if took := w.now() - begun; took > 5*time.Second {
			w.t.Errorf("the release took %v; the outage ended after 3 s", took)
		}
	})
}
