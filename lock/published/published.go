// Package published holds Redis locks as they were published: [NewCapped], [NewQueue] and [NewRedisson].
// Their faults are included, so that simrun can show what the faults cost.
//
// Each lock follows its publication command by command, and its comment lists the faults. A lock
// value stands for a process; Close ends its background work. [Capped] and [Redisson] identify a
// holder by its thread, which Go hides, so each value serves one thread. Unlike the originals'
// clients, go-redis resends a command whose reply was lost.
//
// Java has no contexts. The context of an Acquire therefore limits only the wait, as a timeout or
// an interrupt does, and never stops a try. Release ignores the end of its context.
//
// Do not use these locks in a service; use package lock.
package published

import (
	"context"
	"fmt"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/lockchaos/simrun/lock"
)

// endless is the lease of a lock that never learns of a loss and has no fencing
// tokens.
type endless struct{}

func (endless) Lost() <-chan struct{} { return nil }
func (endless) Fence() int64          { return 0 }

func notAcquired(key string) error {
	return fmt.Errorf("lock %q: %w", key, lock.ErrNotAcquired)
}

// sleep returns after d, or sooner when early has a value or is closed.
func sleep[T any](d time.Duration, early <-chan T) {
	select {
	case <-time.After(d):
	case <-early:
	}
}

// subscription receives what is published, until it fails or its context ends.
//
// Only newSubscription connects. PubSub holds a mutex while it connects, and a concurrent Close
// would wait for that mutex and stop the clock of a synctest bubble.
type subscription struct {
	*redis.PubSub
	stop func() bool
}

// newSubscription calls subscribe. The first message is the confirmation.
func newSubscription(ctx context.Context, rdb redis.UniversalClient, subscribe func(*redis.PubSub) error) (*subscription, error) {
	sub := rdb.Subscribe(ctx)
	if err := subscribe(sub); err != nil {
		_ = sub.Close()
		return nil, err
	}
	return &subscription{sub, context.AfterFunc(ctx, func() { _ = sub.Close() })}, nil
}

// over is a cancelled context. With it, PubSub receives but does not reconnect.
var over = func() context.Context {
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	return ctx
}()

// next waits for the next message or confirmation, at most for d; 0 means for ever.
func (s *subscription) next(d time.Duration) (any, error) { return s.ReceiveTimeout(over, d) }

func (s *subscription) close() {
	s.stop()
	_ = s.Close()
}
