package pool

import (
	"slices"
	"sync/atomic"
	"time"

	"github.com/lockchaos/simrun/internal/base/stack"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/sim/internal/world/bubble"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
)

// This file tells a stall of simrun's own code from one of the lock.

// simulations counts the jobs that are running. Between them, no lock runs.
var simulations atomic.Int32

// isRetired means that this child only waits for its end.
var isRetired atomic.Bool

// simulating runs a job, and lets the monitor know.
func (p *Player) simulating(run func(bubble.Host, engine.Job) engine.Outcome, j engine.Job, reason engine.Reason) engine.Outcome {
	if isRetired.Load() {
		select {}
	}
	simulations.Add(1)
	defer simulations.Add(-1)
	out := run(p.Host, j)
	p.cost.addRun(out, reason)
	return out
}

// examine explains why this process makes no progress. A lock's loop may keep simrun's goroutines
// busy, so the stacks alone blame simrun only if several looks agree.
func examine() (f check.Finding) {
	const looks = 10
	for range looks {
		recorded := engine.Judging() || simulations.Load() == 0
		dump := stack.All()
		if recorded {
			return ownStall(awake(stack.Parse(dump)[1:])) // the first is the caller
		}
		if f = classify(dump); f.Class != check.Internal {
			break
		}
		time.Sleep(time.Millisecond)
	}
	return f
}

// awake returns the goroutines that run, or all if none does.
func awake(all []stack.Goroutine) []stack.Goroutine {
	if !slices.ContainsFunc(all, runs) {
		return all
	}
	return slices.DeleteFunc(all, func(g stack.Goroutine) bool { return !runs(g) })
}

// ownStall returns the finding for goroutines that stall in simrun's code.
func ownStall(goroutines []stack.Goroutine) check.Finding {
	code, did := check.OwnWait, "waited"
	if slices.ContainsFunc(goroutines, runs) {
		code, did = check.OwnSpin, "worked"
	}
	f := blame(check.Internal, "simrun itself stalled while it "+did+", which is not the lock's fault: please report it with its stack", goroutines)
	f.Code = code
	return f
}

// onlySimrun reports whether there are goroutines, and all of them run only simrun's code.
func onlySimrun(goroutines []stack.Goroutine) bool {
	return len(goroutines) > 0 && !slices.ContainsFunc(goroutines, func(g stack.Goroutine) bool { return !g.OnlySimrun() })
}

// calledByRedis reports whether the simulated Redis has called the lock's code, such as Holders. It
// holds its mutex during that call.
func calledByRedis(g stack.Goroutine) bool {
	return !g.OnlySimrun() && slices.ContainsFunc(g.Frames, stack.Frame.InRedis)
}

// storesHistory reports whether a goroutine works on the history of a run that is over. The monitor
// does not watch that, so only the parent notices a stall.
func storesHistory(g stack.Goroutine) bool { return g.Calls(Order.attachHistory) }
