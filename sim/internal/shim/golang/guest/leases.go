//go:build wasip1

package guest

import (
	"context"
	"time"

	"github.com/lockchaos/simrun/internal/base/stack"
	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/sim/internal/shim/wire"
	"github.com/lockchaos/simrun/sim/internal/strategy/lockers"
)

type lease struct {
	lock.Lease
	number       int
	goroutine    string // of its acquire
	lost         <-chan struct{}
	isReported   bool // its loss
	stopWatching context.CancelFunc
}

// grant keeps the result of an acquire, and watches for its loss.
func (c *call) grant(got lock.Lease, err error) wire.Output {
	if err != nil {
		return outputOf(err)
	}
	if got == nil {
		panic("it returned no lease and no error")
	}
	work, canFail := got.(lockers.Fallible)
	out := wire.Output{ID: c.Call, Fence: got.Fence()}
	out.Methods = trueKeys(map[string]bool{
		wire.Silent: lockers.Silent(got), wire.Survives: canFail && work.Survives(), wire.OwnClient: locks[c.ID].clients[0].PoolStats().Misses == 0,
	})

	watching, stop := context.WithCancel(context.Background())
	l := &lease{Lease: got, number: c.Call, goroutine: stack.CurrentID(), lost: got.Lost(), stopWatching: stop}
	leases[c.Call] = l
	go func() {
		select {
		case <-l.lost:
			l.reportLoss(l.lost)
		case <-watching.Done():
		}
	}()
	return out
}

// reportLoss tells the host once, if the signal is closed.
func (l *lease) reportLoss(signal <-chan struct{}) {
	select {
	case <-signal:
	default:
		return
	}
	if l.isReported {
		return
	}
	l.isReported = true
	var out wire.Output
	if c, ok := l.Lease.(lock.Causer); ok {
		out = outputOf(c.Cause())
	}
	out.Do, out.ID = wire.OutLost, l.number
	emit(out)
}

func (l *lease) perform(ctx context.Context, in wire.Input) (out wire.Output) {
	switch in.Method {
	case "lost":
		if l.reportLoss(l.lost); !l.isReported {
			l.reportLoss(lockers.AskLost(l.Lease))
		}
	case "extend":
		out = outputOf(lock.Extend(ctx, l.Lease, time.Duration(in.Time)))
	case "held":
		held, err := lock.Held(ctx, l.Lease)
		out = outputOf(err)
		out.No = !held
	case "release":
		l.stopWatching()
		out = outputOf(l.Release(ctx))
	case wire.Fail:
		l.stopWatching()
		caller, err := l.Lease.(lockers.Fallible).Fail(ctx, in.How)
		out = outputOf(err)
		out.Caller = caller
	case wire.Abort:
		work, ok := l.Lease.(interface{ Abort() bool })
		out.No = !ok || !work.Abort()
	case wire.EndJob:
		lockers.EndJob(l.Lease)
	}
	if caller, again := lockers.CalledAgain(l.Lease); again {
		emit(wire.Output{Do: wire.OutAgain, Call: in.Call, Stack: caller})
	}
	return out
}
