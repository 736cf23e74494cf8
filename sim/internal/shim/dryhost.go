package shim

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/lockchaos/simrun/internal/base/host"
	"github.com/lockchaos/simrun/internal/base/stack"
)

// dryHost is a [host.Process] without faults and without a history.
type dryHost struct {
	ctx    context.Context
	end    func()                 // cancels ctx
	denied atomic.Pointer[string] // why the process was kept from a real file, or nil
}

func (h *dryHost) Await() bool {
	time.Sleep(time.Microsecond) // a step takes only the inputs of earlier instants
	return h.ctx.Err() == nil
}

func (*dryHost) ID() string                                        { return "A" }
func (*dryHost) Restarted() bool                                   { return false }
func (*dryHost) SharesHost() bool                                  { return false }
func (h *dryHost) Ended() <-chan struct{}                          { return h.ctx.Done() }
func (*dryHost) LoopBlock() <-chan struct{}                        { return nil }
func (*dryHost) Rest(<-chan struct{})                              {}
func (*dryHost) ClockOffset() (time.Duration, bool)                { return 0, false }
func (*dryHost) Caller() host.Call                                 { return nil }
func (*dryHost) As(_ host.Call, _ *stack.Site, f func())           { f() }
func (*dryHost) Raised(string, *stack.Site, bool)                  {}
func (*dryHost) AssertionFailed(host.Call, string, *stack.Site)    {}
func (*dryHost) ContextEnded(context.Context, time.Time, []string) {}
func (*dryHost) Die(host.Call, string)                             {}
func (*dryHost) Exit(host.Call, string)                            {}
func (*dryHost) HasFaults() bool                                   { return false }
func (*dryHost) Abandon(host.AbandonedError)                       {}
