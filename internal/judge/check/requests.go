package check

import (
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
)

// Requests counts the times that a client wanted the lock and got an answer. Its retries belong to the same request.
type Requests struct {
	All    int `json:"all"`
	GaveUp int `json:"gave_up,omitempty"` // the first acquire failed
	Final  int `json:"final,omitempty"`   // of those, the requests that the scenario stopped repeating

	// Unreported is true if a handler has returned without an error and without running its work. The engine sets it.
	Unreported bool `json:"unreported,omitempty"`
}

// Add adds the requests of other runs.
func (r *Requests) Add(o Requests) {
	r.All += o.All
	r.GaveUp += o.GaveUp
	r.Final += o.Final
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
	case history.GaveUp:
		t.Requests.Final++
		delete(t.retrying, e.Client)
	case history.Crashed:
		delete(t.retrying, e.Client)
	}
}
