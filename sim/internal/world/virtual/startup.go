package virtual

import (
	"slices"
	"time"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/check"
)

// A service may connect in the background, and exit if that fails. A fault in those first moments says nothing
// about its lock.

// startUp follows a history to see whether a fault has ended such a client before it has asked Redis for the lock.
type startUp struct {
	pools   []*pool
	unheard map[string]bool // the threads of which Redis has seen no acquire

	hasBegun, dialedEarly, hasFired, isCut bool
}

// awaitStartUp lets the clients connect if the job asks for that, and otherwise watches whether they need it.
func (w *world) awaitStartUp() {
	if w.ConnectsFirst {
		const messages = 40 // enough for a discovery and a handshake
		time.Sleep(messages * max(w.Scenario.Network.Max, time.Millisecond))
		return
	}
	if w.Strategy.HasShim() {
		s := &startUp{pools: w.pools(), unheard: map[string]bool{}}
		for _, d := range w.drivers() {
			s.unheard[d.actor.Name] = true
		}
		w.startUp.Store(s)
	}
}

// listen is the listener of the world's recorder.
func (w *world) listen(e *history.Event) {
	if e.Kind == history.Fired && history.FaultName(e.Fault) != "crash" {
		w.hasFaults.Store(true)
		w.noteOutage(e)
	}
	if s := w.startUp.Load(); s != nil && len(s.unheard) > 0 {
		s.event(e)
	}
	if w.Job.Listen != nil {
		w.Job.Listen(e)
	}
}

func (s *startUp) event(e *history.Event) {
	if !s.hasBegun && (e.Kind == history.Waiting || e.Kind == history.Fired) {
		s.hasBegun, s.dialedEarly = true, slices.ContainsFunc(s.pools, func(l *pool) bool { return l.dialed.Load() > 0 })
	}
	switch {
	case e.Kind == history.Fired:
		s.hasFired = true
	case e.Kind == history.Acquired, e.Kind == history.Command && e.Call == history.InAcquire && !history.Housekeeping(e.Detail):
		delete(s.unheard, e.Client)
	case e.Kind == history.Finding && s.dialedEarly && s.hasFired:
		s.isCut = s.isCut || e.Detail == check.Unfit || e.Detail == "panic" && s.unheard[e.Client]
	}
}

// wasCut takes nil too.
func (s *startUp) wasCut() bool { return s != nil && s.isCut }
