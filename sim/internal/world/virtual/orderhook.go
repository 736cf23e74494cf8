package virtual

import (
	"context"
	"errors"
	"os"
	"strings"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/lockchaos/simrun/internal/base/host"
)

// orderHook is a [redis.Hook] that orders the commands of one instant, before go-redis looks for a
// connection. A [redis.Limiter] would see neither a command's context nor its key.
type orderHook struct{ *pool }

func (h orderHook) ProcessHook(next redis.ProcessHook) redis.ProcessHook {
	return func(ctx context.Context, cmd redis.Cmder) error {
		h.awaitOrder(ctx, commands, cmd)
		return h.noteEnded(ctx, time.Now(), next(ctx, cmd), cmd)
	}
}

func (h orderHook) ProcessPipelineHook(next redis.ProcessPipelineHook) redis.ProcessPipelineHook {
	return func(ctx context.Context, cmds []redis.Cmder) error {
		h.awaitOrder(ctx, commands, cmds...)
		return h.noteEnded(ctx, time.Now(), next(ctx, cmds), cmds...)
	}
}

// noteEnded records a command that its context has ended, because it may never have left the client.
func (h orderHook) noteEnded(ctx context.Context, began time.Time, err error, cmds ...redis.Cmder) error {
	if err != nil && errors.Is(err, ctx.Err()) && h.server.links() && h.client.Alive() {
		h.server.recorder.ContextEnded(ctx, began, host.WordsOf(cmds))
	}
	return err
}

// DialHook leaves dials to [pool.dial], which also sees those of the lock's own clients.
func (orderHook) DialHook(next redis.DialHook) redis.DialHook { return next }

// orderFailure separates the tries that fail in one instant, as go-redis repeats them without asking a hook.
func (l *pool) orderFailure(err error) {
	if _, answered := errors.AsType[redis.Error](err); err == nil || answered {
		return // each reply has its own instant
	}
	// In go-redis 9.24, a read that times out at its context's deadline matches both errors.
	readTimedOut := errors.Is(err, os.ErrDeadlineExceeded)
	contextEnded := errors.Is(err, context.Canceled) || errors.Is(err, context.DeadlineExceeded)
	if contextEnded || errors.Is(err, redis.ErrPoolTimeout) {
		l.gaveUp.Store(true)
	}
	if mayTakeNoTime := contextEnded || errors.Is(err, redis.ErrClosed); readTimedOut || !mayTakeNoTime {
		l.awaitOrder(context.Background(), fails)
	}
}

// awaitOrder waits for this goroutine's place among those that use the pool in this instant. It does not
// wait if the process has ended or has closed its client, because no I/O follows then.
func (l *pool) awaitOrder(ctx context.Context, a action, cmds ...redis.Cmder) {
	if l.client.running.Err() != nil || l.closed.Load() {
		return
	}
	inOrder.wait(ctx, lane{a, l.name}, func() rank {
		r := rank{caller: l.client.drivers[0].world.Caller()}
		for _, cmd := range cmds {
			r.words = append(r.words, cmd.Name(), firstKey(cmd))
		}
		return r
	})
}

// firstKey returns a command's first key, or "". Its other arguments may be random tokens.
func firstKey(cmd redis.Cmder) (key string) {
	at, args := 1, cmd.Args()
	if name := cmd.Name(); strings.HasPrefix(name, "eval") || strings.HasPrefix(name, "fcall") {
		at = 3
	}
	if at < len(args) {
		key, _ = args[at].(string)
	}
	return key
}
