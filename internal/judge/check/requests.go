package check

import (
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
	"github.com/lockchaos/simrun/internal/judge/state"
)

// Requests counts the times that a client wanted the lock and got an answer. Its retries belong to the same request.
type Requests struct {
	All    int `json:"all"`
	GaveUp int `json:"gave_up,omitempty"` // the first acquire failed
	Final  int `json:"final,omitempty"`   // of those, the requests that the scenario stopped repeating

	// FailedAfterWork counts those whose work was done, and whose release then returned an error before any fault.
	FailedAfterWork int `json:"failed_after_work,omitempty"`

	// Unreported is true if a handler has returned without an error and without running its work. The engine sets it.
	Unreported bool `json:"unreported,omitempty"`
}

// Add adds the requests of other runs.
func (r *Requests) Add(o Requests) {
	r.All += o.All
	r.GaveUp += o.GaveUp
	r.Final += o.Final
	r.FailedAfterWork += o.FailedAfterWork
	r.Unreported = r.Unreported || o.Unreported
}

func (t *tally) countRequest(e *attempt.Event) {
	switch e.Kind {
	case history.Refused:
		if !t.retrying[e.Client] {
			t.Requests.Add(Requests{All: 1, GaveUp: 1})
		}
		t.retrying[e.Client] = true
	case history.Acquired:
		if !t.retrying[e.Client] {
			t.Requests.All++
		}
		delete(t.retrying, e.Client)
	case history.Entered, history.Wrote:
		t.wrote[e.Client] = e.Kind == history.Wrote
	case history.Released:
		hasFailed := e.Detail != "" && e.Value != history.ContextEnded
		t.Requests.FailedAfterWork += state.OneIf(t.wrote[e.Client] && hasFailed && !t.st.Faulty)
	case history.GaveUp:
		t.Requests.Final++
		delete(t.retrying, e.Client)
	case history.Crashed:
		delete(t.retrying, e.Client)
	}
}
