package cause

import (
	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/history"
)

var releaseNotRetried = Entry{
	Name:     "release-not-retried",
	Kind:     Defect,
	Harm:     "others wait for a whole lease after one failed release",
	Evidence: "a fault hits the release, and the key stays after Redis is reachable again",
	Repair:   "retry a failed release until Redis answers or the lease is over",
	Wrong:    "remove(token)",
	Right:    "until the lease is over: if remove(token) gets an answer: break",
	rules: []rule{
		on(func(o *orphan) *clue {
			failed := o.faults(at(o.releasing), min(at(o.released), o.until), chaos.Blocks, chaos.Stops)
			// Some clients notice a broken connection only at its next use.
			stale := o.released != nil && o.released.Detail == history.NetworkError && o.released.Value != history.ContextEnded
			if o.afterRelease() && !failed.any() {
				failed = o.brokeIdleConnection()
			}
			return when(o.afterRelease() && (failed.any() || stale), "%s's release failed, and was not repeated in time", o.who).see(failed.fired(), o.released)
		}),
	},
}

// brokeIdleConnection returns the faults that came between the client's last command and a release
// that never reached Redis. It serves locks whose release hides the class of its error.
func (o *orphan) brokeIdleConnection() faults {
	r := o.released
	failed := r != nil && r.Value != history.ContextEnded && (r.Detail != "" || o.h.SilentRelease)
	last := o.log.upTo(r).last(isRequest)
	if !failed || at(last) >= o.releasing.At {
		return nil
	}
	if o.threads { // another thread's command may have taken another connection
		last = o.acquired
	}
	return o.faults(at(last), o.releasing.At, chaos.Blocks)
}
