package check

import (
	"slices"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
	"github.com/lockchaos/simrun/internal/judge/state"
)

// lockOutWatch measures how long running clients wait while none enters, and for how much of that time nobody works.
// Unlike the waiting times, that includes a wait that never ends, and does not grow with the length of the queue.
type lockOutWatch struct {
	since     state.Ref // since when clients have waited and none has entered
	idle      int64     // the part of that time without normal work
	last      int64     // the time of the last event
	isWorking bool      // some client is, after that event
}

func (w *lockOutWatch) event(st *state.State, e *attempt.Event, c *Counters) {
	if w.since.Known() {
		if !w.isWorking {
			w.idle += e.At - w.last
		}
		c.LockOut, c.ExcessLockOut = max(c.LockOut, e.At-w.since.At), max(c.ExcessLockOut, w.idle)
	}
	if w.last = e.At; e.Kind == history.Command {
		return
	}
	switch w.isWorking = slices.ContainsFunc(st.Inside, worksNormally); {
	case !slices.ContainsFunc(st.Clients, func(c *state.Client) bool { return c.Asks() && c.Paused == 0 }):
		w.since = state.Ref{}
	case e.Kind == history.Entered, !w.since.Known():
		w.since, w.idle = st.Now, 0
	}
}

// worksNormally reports whether a client in its section is neither halted, nor rolling back, nor waiting for its write.
func worksNormally(c *state.Client) bool {
	return c.Paused == 0 && c.Hung == 0 && !c.Noticed.Known() && c.Attempt.Checked == nil
}
