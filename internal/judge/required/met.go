package required

import (
	"slices"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
	"github.com/lockchaos/simrun/internal/judge/state"
)

// This file finds out whether any fault of a run has met the lock.

// FaultsMissed reports whether the run had faults, none of which met a holder or a call.
func (w *Witness) FaultsMissed() bool { return len(w.header.Faults) > 0 && !w.isMet }

// followFaults takes the next event, after the faults that have not ended are counted.
func (w *Witness) followFaults(e *attempt.Event) {
	if w.isMet || !w.faulty {
		return
	}
	if hitsRequest := e.Kind == history.Fired && e.Of != 0; hitsRequest {
		w.isMet = true
		return
	}
	if e.Kind == history.Restarted || e.Kind == history.Fired && w.outlasts(e) { // a new process is what a crash leaves behind
		w.affected[history.Process(e.Client)] = true
	}
	w.isMet = slices.ContainsFunc(w.st.Clients, func(c *state.Client) bool {
		process := history.Process(c.Name)
		isHitNow := e.Kind == history.Fired && (e.Client == "" || history.Process(e.Client) == process)
		isHit := isHitNow || w.active[""]+w.active[process]+w.active[c.Name] > 0 || w.affected[""] || w.affected[process]
		return isHit && w.usesLock(c)
	})
}

// usesLock reports whether a client is between its acquire and the end of its release, or has died there, or has the key.
func (w *Witness) usesLock(c *state.Client) bool {
	a := c.Attempt
	return a.Asked != nil && a.Refused == nil && a.Released == nil || c == w.st.Owner
}

// outlasts reports whether a later call can meet what a fault has left behind, such as a wrong clock, lost data, a
// closed connection or an empty script cache.
func (w *Witness) outlasts(fired *attempt.Event) bool {
	if fired.Dur == 0 {
		return history.FaultName(fired.Fault) != "crash"
	}
	return slices.ContainsFunc(w.header.EffectsOf(fired.Fault), func(effect chaos.Effect) bool {
		return effect == chaos.LosesData || effect == chaos.SkewsClock || effect == chaos.SkewsClient
	})
}
