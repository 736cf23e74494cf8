package check

import (
	"slices"
	"time"

	"github.com/lockchaos/simrun/chaos"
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

	// OutageAsBusy counts the acquires that have reported a taken lock, although a fault had kept Redis from answering.
	OutageAsBusy int `json:"outage_as_busy,omitempty"`
	// FailedAfterRemoval counts the releases that have removed their own key, and reported a failure after a fault.
	FailedAfterRemoval int `json:"failed_after_removal,omitempty"`
	// LongestUnsent is the longest time in which a release sent nothing without a fault, while another thread of its
	// process waited for the lock. It is in nanoseconds, and 0 unless that took over a second.
	LongestUnsent int64 `json:"longest_unsent,omitempty"`

	// Unreported is true if a handler has returned without an error and without running its work. The engine sets it.
	Unreported bool `json:"unreported,omitempty"`
}

// Add adds the requests of other runs.
func (r *Requests) Add(o Requests) {
	r.All += o.All
	r.GaveUp += o.GaveUp
	r.Final += o.Final
	r.FailedAfterWork += o.FailedAfterWork
	r.OutageAsBusy += o.OutageAsBusy
	r.FailedAfterRemoval += o.FailedAfterRemoval
	r.LongestUnsent = max(r.LongestUnsent, o.LongestUnsent)
	r.Unreported = r.Unreported || o.Unreported
}

// Surprise reports whether a caller has got an answer or a delay that the lock's owner may not expect.
func (r Requests) Surprise() bool {
	return r.FailedAfterWork+r.OutageAsBusy+r.FailedAfterRemoval > 0 || r.LongestUnsent > 0
}

func (t *tally) countRequest(e *attempt.Event) {
	switch e.Kind {
	case history.Refused:
		if !t.retrying[e.Client] {
			t.Requests.Add(Requests{All: 1, GaveUp: 1})
		}
		t.retrying[e.Client] = true
		t.Requests.OutageAsBusy += state.OneIf(takesOutageForBusy(e))
	case history.Acquired:
		if !t.retrying[e.Client] {
			t.Requests.All++
		}
		delete(t.retrying, e.Client)
	case history.Entered, history.Wrote:
		t.wrote[e.Client] = e.Kind == history.Wrote
	case history.Released:
		hasFailed := e.Detail != "" && e.Value != history.ContextEnded
		t.Requests.FailedAfterWork += state.OneIf(t.wrote[e.Client] && hasFailed && !e.Attempt.HasMetFault())
		t.Requests.FailedAfterRemoval += state.OneIf(e.Attempt.DeniesRemoval() != nil && e.Attempt.HasMetFault())
		t.noteUnsent(e.Attempt)
	case history.GaveUp:
		t.Requests.Final++
		delete(t.retrying, e.Client)
	case history.Crashed:
		delete(t.retrying, e.Client)
	}
}

// takesOutageForBusy reports whether a refusal says that the lock is taken, although Redis has answered no try.
func takesOutageForBusy(refused *attempt.Event) bool {
	t := refused.Attempt
	if refused.Detail != history.NotAcquired || refused.HasEndedContext() || !t.Linked || !t.AcquireFaults().With(chaos.Blocks).Any() {
		return false
	}
	return !slices.ContainsFunc(t.Requests().Events, func(try *attempt.Event) bool { return try.WasAnswered() && try.Reply != history.Error })
}

func (t *tally) noteUnsent(released *attempt.Attempt) {
	first := released.ReleaseRequests().Oldest()
	if first == nil || !released.Linked || released.HasMetFault() || first.Sent-released.Releasing.At <= int64(time.Second) {
		return
	}
	asksMeanwhile := func(e *attempt.Event) bool { return e.Call == history.InAcquire && e.Attempt != released }
	if slices.ContainsFunc(released.LogOfProcess(released.Thread).During(released.Releasing.At, first.Sent).Events, asksMeanwhile) {
		t.Requests.LongestUnsent = max(t.Requests.LongestUnsent, first.Sent-released.Releasing.At)
	}
}
