package check

import (
	"fmt"
	"time"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
	"github.com/lockchaos/simrun/internal/judge/state"
)

// MissedCap is the class of the finding that a lock stopped its holder before or after the header's ExactCap.
// An early cap violates no property, and neither does a missing one until a holder hangs.
const MissedCap = "missed-cap"

// capWatch finds the first hold that misses its cap.
type capWatch struct {
	extended map[*attempt.Attempt]int64 // the time until which Extend postpones the cap of a holder
	stopped  map[*attempt.Attempt]bool  // the holds during which a fault has stopped the process
	found    bool
}

// event returns the finding, if the event ends such a hold.
func (w *capWatch) event(st *state.State, e *attempt.Event) []Finding {
	// With several keys, each has its own cap, and the history shows only one.
	if h := &st.Header; h.ExactCap == 0 || h.Keys > 1 || w.found {
		return nil
	}
	for _, c := range st.Clients {
		if st.Active > 0 && c.Paused > 0 {
			w.stopped[c.Attempt] = true
		}
	}
	var ended []*state.Client
	switch {
	case e.Kind == history.Extended:
		w.extended[e.Attempt] = state.After(e.At, st.Header.Lease)
	case e.Kind == history.End:
		ended = st.Inside
	case st.Exited != nil:
		ended = []*state.Client{st.Exited}
	}
	for _, c := range ended {
		if detail := w.miss(st, c, e); detail != "" {
			w.found = true
			return []Finding{{Class: MissedCap, Detail: detail}}
		}
		delete(w.extended, c.Attempt)
		delete(w.stopped, c.Attempt)
	}
	return nil
}

// miss says how a hold that has ended missed its cap, or returns "". The lock begins to count between
// the grant in Redis and the return of its acquire.
func (w *capWatch) miss(st *state.State, c *state.Client, end *attempt.Event) string {
	const tolerance = int64(time.Millisecond)
	a, limit := c.Attempt, st.Header.ExactCap
	if a.Acquired == nil || a.Closed != nil || w.stopped[a] {
		return ""
	}
	stop, did := a.Notified(), "the lock stopped "+c.Name+" after"
	if stop == nil {
		stop, did = end, "the lock had not stopped "+c.Name+" after"
	}
	early := a.Noticed != nil && a.Noticed.ReportsCap() && stop.At+tolerance < state.After(c.Locked.At, limit)
	late := stop.At-tolerance > max(state.After(a.Acquired.At, limit), w.extended[a])
	if !early && !late {
		return ""
	}
	return fmt.Sprintf("%s %s, but its cap is %s, and no pause explains it (events %d and %d)",
		did, span(stop.At-a.Acquired.At), span(limit), a.Acquired.Seq, stop.Seq)
}
