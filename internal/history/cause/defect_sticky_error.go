package cause

import (
	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/history"
)

var stickyError = Entry{
	Name:     "sticky-error",
	Kind:     Defect,
	Mistake:  "acquires keep failing after the fault is over",
	Harm:     "acquires keep failing after Redis has recovered",
	Evidence: "a healthy client is refused again and again, at once or with an old error",
	Repair:   "keep no error, broken connection or broken subscription for the next acquire; let each acquire ask {server} again, and connect or subscribe anew if necessary",
	rules: []rule{
		on(func(w *wait) *clue {
			failed := w.log.all(where("refused in time", func(e *event) bool { return e.Value != history.ContextEnded }, history.Refused)).events
			earlier := w.lastHit(w.who, 0, w.from, chaos.Blocks)
			if len(failed) < pattern || (history.Busy(failed[1]) && !w.traits().Waits) {
				return nil
			}
			return when(earlier != nil, "%d acquires of %s failed after the fault was over", len(failed), w.who).
				see(earlier).provenIf(w.run, w.repeatsError(earlier, failed[len(failed)-1]))
		}),
	},
}

// repeatsError reports whether a refusal has the error that its process got from a fault, although Redis
// has answered with none during the wait.
func (w *wait) repeatsError(fault, refusal *event) bool {
	if fault == nil || refusal.Detail == history.NotAcquired || w.log.first(is(history.Errored)) != nil {
		return false
	}
	first := w.logOfProcess(w.who).after(fault).first(is(history.Refused))
	return refusal.Detail == history.NetworkError || first != nil && first.Text == refusal.Text
}
