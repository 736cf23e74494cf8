package lock_test

import (
	"context"
	"strconv"
	"sync/atomic"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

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
