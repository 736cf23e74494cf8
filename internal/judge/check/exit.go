package check

import (
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
	"github.com/lockchaos/simrun/internal/judge/state"
)

// exitWatch follows whether a process has met an error that can explain its exit.
type exitWatch struct {
	hasFaults bool            // one has fired
	hasFailed map[string]bool // by process: its latest request has failed
	hasLost   map[string]bool // by client: its key has gone without its own doing
}

func (w *exitWatch) event(e *attempt.Event) {
	switch e.Kind {
	case history.Waiting:
		delete(w.hasLost, e.Client)
	case history.Fired:
		w.hasFaults = true
	case history.Command, history.OtherCommand:
		delete(w.hasFailed, history.Process(e.Client))
	case history.Errored, history.Undelivered:
		w.hasFailed[history.Process(e.Client)] = true
	}
}

// keyChanged takes an event that the state has applied.
func (w *exitWatch) keyChanged(st *state.State, e *attempt.Event) {
	if st.Lost != nil && !attempt.SameProcess(e.Client, st.Lost.Name) {
		w.hasLost[st.Lost.Name] = true
	}
}

// explains reports whether a fault or a failed request came before the exit of a client's process. Once a holder has
// lost its key, its renewals and its release fail.
func (w *exitWatch) explains(client string) bool {
	process := history.Process(client)
	for loser := range w.hasLost {
		if history.Process(loser) == process {
			return true
		}
	}
	return w.hasFaults || w.hasFailed[process]
}
