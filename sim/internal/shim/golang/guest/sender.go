//go:build wasip1

package guest

import (
	"context"
	"errors"
	"runtime/pprof"
	"time"
	"unsafe"

	"github.com/redis/go-redis/v9"

	"github.com/lockchaos/simrun/internal/base/host"
	"github.com/lockchaos/simrun/internal/base/stack"
	"github.com/lockchaos/simrun/sim/internal/shim/wire"
)

// This file attributes what a goroutine does to a call and a line, as package engine does in the bubble.

var (
	byLabel   map[unsafe.Pointer]*call // goroutines inherit their profiler label
	ancestors stack.Ancestors          // nil while the packages load
)

//go:linkname currentLabel runtime/pprof.runtime_getProfLabel
func currentLabel() unsafe.Pointer

// sentBy describes the sender of the next write, dial or report.
//
//go:wasmimport simrun sentBy
//go:noescape
func sentBy(call int32, stack string)

//go:wasmimport simrun report
//go:noescape
func reportText(do, text string)

func (c *call) labelGoroutine() {
	pprof.SetGoroutineLabels(pprof.WithLabels(context.Background(), pprof.Labels("simrun", c.Method)))
	byLabel[currentLabel()] = c
}

func nameSender() {
	switch c := byLabel[currentLabel()]; {
	case c != nil:
		sentBy(int32(c.Call), ancestors.Complete(stack.Here(nil), c.Method).Text())
	case ancestors != nil:
		sentBy(0, stack.Here(nil).Text())
	}
}

// nameCaller lets the host ask for the sender in the middle of a system call.
//
//go:wasmexport nameCaller
func nameCaller() { nameSender() }

// report emits an output that has only its sender, and an error or a file.
func report(do, text string) {
	nameSender()
	reportText(do, text)
}

// newClient also reaches the clients that the lock makes by itself.
func newClient(o *redis.Options) *redis.Client {
	rdb := redis.NewClient(o)
	rdb.AddHook(commandHook{})
	return rdb
}

// commandHook reports commands that may never be written.
type commandHook struct{}

func (commandHook) DialHook(next redis.DialHook) redis.DialHook { return next }

func (commandHook) ProcessHook(next redis.ProcessHook) redis.ProcessHook {
	return func(ctx context.Context, cmd redis.Cmder) error { return noteEnded(ctx, issue(), next(ctx, cmd), cmd) }
}

func (commandHook) ProcessPipelineHook(next redis.ProcessPipelineHook) redis.ProcessPipelineHook {
	return func(ctx context.Context, cmds []redis.Cmder) error {
		return noteEnded(ctx, issue(), next(ctx, cmds), cmds...)
	}
}

// issue reports the line of a command, unless that is one of the many polls. It returns the time.
func issue() time.Time {
	if c := byLabel[currentLabel()]; c != nil && (c.returned || !c.acquires()) {
		report(wire.OutIssue, "")
	}
	return time.Now()
}

func noteEnded(ctx context.Context, began time.Time, err error, cmds ...redis.Cmder) error {
	if c := byLabel[currentLabel()]; c != nil && err != nil && errors.Is(err, ctx.Err()) {
		out := outputOf(ctx.Err())
		out.Do, out.Call, out.Took, out.Words = wire.OutEnded, c.Call, time.Since(began), host.WordsOf(cmds)
		if deadline, ok := ctx.Deadline(); ok {
			out.Deadline = new(time.Until(deadline))
		}
		emit(out)
	}
	return err
}

// endedContext is the context of a call whose caller has given up. A client without hooks shows its command only
// by looking at it.
type endedContext struct{ context.Context }

func (c endedContext) Done() <-chan struct{} {
	if stack.Here(nil).InOtherClient() {
		issue()
	}
	return c.Context.Done()
}
