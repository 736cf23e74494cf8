package virtual

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/lockchaos/simrun/internal/base/host"
	"github.com/lockchaos/simrun/internal/base/stack"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
	"github.com/lockchaos/simrun/sim/internal/world/virtual/memnet"
)

// processHost is the [host.Process] of a simulated client.
type processHost struct {
	w *world
	p *process
}

// catchUp is how long a resumed process waits for the messages that arrived during its pause. They pass
// the gate about a microsecond apart.
const catchUp = 100 * time.Microsecond

func (h processHost) ID() string { return h.p.ID() }

func (h processHost) Restarted() bool { return h.p.ID() != h.p.Name }

func (h processHost) SharesHost() bool { return h.w.OneHost }

func (h processHost) Await() bool {
	// The slot is that of a thread which no scenario has; see [driver.alone].
	row, place := rowOfSlots(h.p.scenario), int64(h.p.place)
	slot := row - 2 - place%32 + row*(memnet.Slots/row-2+place%2)
	memnet.Sleep(1, slot)
	for h.p.Stop.IsStopped() {
		h.p.Stop.Pass()
		memnet.Sleep(catchUp, slot)
	}
	return h.p.Alive() && h.p.running.Err() == nil
}

func (h processHost) LoopBlock() <-chan struct{} { return h.p.loop.Opening() }

func (h processHost) Rest(early <-chan struct{}) { h.w.Rests.InAcquire(h.p.Name, early) }

func (h processHost) Ended() <-chan struct{} { return h.p.running.Done() }

func (h processHost) ClockOffset() (time.Duration, bool) {
	return h.w.clockError(h.p), h.p.clock.offset.Load() != 0
}

func (h processHost) Caller() host.Call { return h.w.CurrentCall() }

func (h processHost) As(c host.Call, site *stack.Site, f func()) {
	defer h.w.Relay(c, site)()
	if site != nil {
		h.w.Issue()
	}
	f()
}

func (h processHost) Raised(text string, at *stack.Site, uncaught bool) {
	h.w.NoteException(h.p.Name, text, at, uncaught)
}

func (h processHost) AssertionFailed(in host.Call, text string, at *stack.Site) {
	h.w.NoteAssertion(h.p.Name, in, text, at)
}

func (h processHost) ContextEnded(ctx context.Context, began time.Time, words []string) {
	h.w.ContextEnded(ctx, began, words)
}

func (h processHost) HasFaults() bool { return h.w.hasFaults.Load() }

func (h processHost) Die(in host.Call, reason string) { h.end(in, reason, "") }

func (h processHost) Exit(in host.Call, reason string) { h.end(in, reason, check.Exit) }

func (h processHost) end(in host.Call, reason string, code check.FindingCode) {
	thread, call := engine.DescribeCall(in)
	i := slices.IndexFunc(h.p.Actors, func(a *engine.Actor) bool { return a.Name == thread })
	h.p.Actors[max(i, 0)].Emit(history.Event{Kind: history.Finding, Detail: "panic", Code: string(code), Call: call, Text: reason})
	h.p.crash()
}

func (h processHost) Abandon(why host.AbandonedError) {
	h.w.Emit(abandonment(why))
	h.w.End()
}

func abandonment(why host.AbandonedError) history.Event {
	unfit := engine.Unfit{Reason: why.Reason}
	if why.IsDenial {
		unfit.Code = check.OutsideBubble
	}
	return unfit.Event()
}

// checkServerName ends the run as unknown if the lock's key is behind two host names. Both reach one simulated
// server, but nothing says whether they are one in production.
func (c *conn) checkServerName() {
	if c.serverName == "" || c.address.IsNode() {
		return
	}
	c.srv.firstName.CompareAndSwap(nil, &c.serverName)
	if first := *c.srv.firstName.Load(); first != c.serverName {
		c.srv.mini.SetHarm(check.Unfit, fmt.Sprintf("the lock's key is used on the hosts %.60q and %.60q; if they are one server, give all clients env.host; "+
			"if not, each key needs one server, or a majority of env.ports with the option quorum", min(first, c.serverName), max(first, c.serverName)))
	}
}
