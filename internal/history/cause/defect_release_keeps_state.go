package cause

import "github.com/lockchaos/simrun/internal/history"

var releaseKeepsState = Entry{
	Name:     "release-keeps-state",
	Kind:     Defect,
	Mistake:  "a failed release leaves the lock marked as held in its process",
	Harm:     "a process never gets the lock again after one failed release",
	Evidence: "a release fails, and no later acquire of that process asks Redis",
	Repair:   "at the start of the release, take the hold's token, stop its renewals, and clear the lock's own flag, entry or mutex, whatever {server} then answers",
	rules: []rule{
		on(func(w *wait) *clue {
			// The state belongs to the thread's own lock, or to one that the threads share.
			ends := []history.Kind{history.Acquired, history.Released, history.Restarted}
			l := w.logOfProcess(w.who).during(0, w.At)
			for _, last := range []*event{l.last(by(w.who, ends...)), l.last(is(ends...))} {
				if w.silentSinceFailed(last) {
					return when(true, "%s's release failed, and later acquires never asked %s", last.Client, w.server()).see(last).blame(w.turnAt(last).lastRequest(last))
				}
			}
			return nil
		}),
	},
}

// silentSinceFailed reports whether the event is a failed release, after which the waiter was
// refused without a request.
func (w *wait) silentSinceFailed(e *event) bool {
	if e == nil || e.Kind != history.Released || e.Detail == "" || e.At < w.horizon[history.Process(w.who)] {
		return false
	}
	since := w.logOfProcess(w.who).during(0, w.At).after(e)
	asking := since.after(since.first(by(w.who, history.Waiting)))
	if len(w.threads) > 0 { // the others may have gone on for a while
		asking = asking.during(w.from+w.bound, w.At)
	}
	refused := asking.last(by(w.who, history.Refused))
	// A lock that keeps a broken connection is silent too.
	return refused != nil && refused.Detail != history.NetworkError && asking.first(isRequest) == nil
}
