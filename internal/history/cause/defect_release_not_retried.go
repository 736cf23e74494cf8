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
			return when(o.afterRelease() && (failed.any() || stale), "%s's release failed, and was not repeated in time", o.who).see(failed.fired(), o.released)
		}),
	},
}
