package pool

import (
	"os"
	"slices"
	"time"

	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
)

// This file gives up a run that cannot go on. It may wait for a goroutine of the set-up whose write the guard holds.
// The stacks cannot show that, so the write is made to fail, and the run's reaction decides.

// reactionTime is how long a goroutine of the set-up gets to reach its write, or to pass on its error.
const reactionTime = 250 * time.Millisecond

// stop gives up the current run, which stays as it is until the process ends.
func (s *server) stop(f check.Finding) {
	s.monitor.end()
	if !isRetired.Swap(true) {
		_ = s.send(reply{Stall: &f}) // without a parent, the input ends too
	}
}

// stall gives up a run in which virtual time stands still.
func (s *server) stall(f check.Finding) {
	if working(f) || f.Code == check.Yields { // nothing else stops a spinning goroutine
		s.stop(f)
		os.Exit(3)
	}
	suspect := s.guard.suspect()
	if suspect == nil {
		s.stop(f)
		return
	}
	progress := engine.Progress()
	s.monitor.end()
	isRetired.Store(true)
	s.failHeldWrites(*suspect, diedOf(0, f))
	if engine.Progress() != progress {
		f = *suspect
	}
	_ = s.send(reply{Stall: &f})
}

// examineFailure looks at the first run of this child with each failure. If the run has waited at a channel of its own,
// virtual time has gone on without the answer. That answer ends the process, because it comes from outside the bubble.
func (s *server) examineFailure(got *Outcome) {
	if !s.hasBackground || s.guarded == "" {
		return
	}
	isNew := func(failure string) bool { return !slices.Contains(s.examined, failure) }
	if failures := got.failures(); slices.ContainsFunc(failures, isNew) {
		s.examined = append(s.examined, failures...)
		time.Sleep(reactionTime / 5) // a bubble seldom lets other goroutines run
		if suspect := s.guard.suspect(); suspect != nil {
			s.failHeldWrites(*suspect, got)
		}
	}
}

func (s *server) failHeldWrites(ifAwaited check.Finding, otherwise *Outcome) {
	_ = s.send(reply{BeforeCrash: &crashMeaning{ifAwaited, *otherwise}}) // the next reply reports a broken pipe
	s.guard.failWaiting()
	time.Sleep(reactionTime)
}

// crashMeaning says what the result of a run is if its child crashes while held writes fail.
type crashMeaning struct {
	IfAwaited check.Finding // a goroutine of the set-up has answered the run
	Otherwise Outcome       // that goroutine has ended the process for its error
}

// explain returns the outcome that replaces that of the crash. m may be nil.
func (m *crashMeaning) explain(crashed *Outcome) *Outcome {
	switch {
	case m == nil || crashed.Outside:
		return crashed
	case crashed.Findings[0].Code == check.OutsideBubble:
		return diedOf(crashed.Seed, m.IfAwaited)
	}
	m.Otherwise.Seed, m.Otherwise.Tainted = crashed.Seed, true
	return &m.Otherwise
}
