package cause

import "github.com/lockchaos/simrun/internal/history"

var crossedGrant = Entry{
	Name:     "crossed-grant",
	Kind:     Defect,
	Mistake:  "a waiter mistakes the release of another lock for its own grant",
	Harm:     "two holders if a lock with another key or database is in use",
	Evidence: "an acquire succeeds without the key, right after the release of another lock",
	Repair:   "take a message only as a hint to try again, and enter only if {server} grants the key; put the key and the database into the name of each queue and channel, because channels span all databases",
	rules: []rule{
		on(func(a *admission) *clue { return a.crossed() }),
		on(func(x *earlyEnd) *clue { // without a key to watch, the rival's entry is all that shows
			if x.keyed() || x.h.Keys > 1 {
				return nil
			}
			entry := x.latest(at(x.left), byOthers(x.who, history.Entered))
			if entry == nil {
				return nil
			}
			return x.turnAt(entry).crossed()
		}),
	},
}

// crossed returns a clue if the acquire succeeded just after a neighbour's release, by a message or
// without a new request.
func (t *turn) crossed() *clue {
	if t.acquired == nil {
		return nil
	}
	release := t.latest(t.acquired.At, where("neighbour's release", func(e *event) bool {
		return e.Detail == string(history.Releasing)
	}, history.Neighbour))
	if release == nil || release.At < t.acquired.At-t.handOver() {
		return nil
	}
	since := t.log.after(release).upTo(t.acquired)
	told := since.first(is(history.Published)) != nil || since.first(isRequest) == nil
	return when(told, "%s took a release at %s for its own grant", t.who, release.Text).see(release)
}
