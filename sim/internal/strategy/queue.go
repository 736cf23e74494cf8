package strategy

import (
	"context"
	"errors"
	"time"

	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/lock/published"
)

// pacedQueue is [published.Queue] with a long pause between tries, which keeps long runs cheap. Its
// last try always fails, so a wait with room for only one such try gets the article's pause instead.
// Otherwise simrun's pause would lock everybody out, and the lock would get the blame.
type pacedQueue struct {
	slow, original *published.Queue
	pause          time.Duration // of slow
}

func newPacedQueue(e Env) (lock.Locker, error) {
	pause := e.Lease / 30
	return pacedQueue{
		slow:     published.NewQueue(e.Redis, e.Key, e.Owner, pause),
		original: published.NewQueue(e.Redis, e.Key, e.Owner, pause/100), // 10 ms with a lease of 30 s
		pause:    pause,
	}, nil
}

func (q pacedQueue) Acquire(ctx context.Context) (lock.Lease, error) {
	if deadline, bounded := ctx.Deadline(); bounded && time.Until(deadline) < 2*q.pause {
		return q.original.Acquire(ctx)
	}
	return q.slow.Acquire(ctx)
}

func (q pacedQueue) Close() error { return errors.Join(q.slow.Close(), q.original.Close()) }
