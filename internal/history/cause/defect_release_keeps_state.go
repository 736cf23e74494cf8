package cause

import "github.com/lockchaos/simrun/internal/history"

var releaseKeepsState = Entry{
	Name:     "release-keeps-state",
	Kind:     Defect,
	Harm:     "a process never gets the lock again after one failed release",
	Evidence: "a release fails, and no later acquire of that process asks Redis",
	Repair:   "clear the lock's own flag, entry or mutex in each release, also if Redis fails or the key is gone",
	Wrong:    "if remove(token) fails: return err\nheld = false",
	Right:    "held = false\nreturn remove(token)",
	rules: []rule{
		on(func(w *wait) *clue {
			l := w.logOf(w.who).during(0, w.At)
			failed := l.last(is(history.Acquired, history.Released, history.Restarted))
			if failed == nil || failed.Kind != history.Released || failed.Detail == "" || failed.At < w.horizon[history.Process(w.who)] {
				return nil
			}
			since := l.after(failed)
			refused := since.last(by(w.who, history.Refused))
			// A lock that keeps a broken connection is silent too.
			local := refused != nil && refused.Detail != history.NetworkError
			silent := since.after(since.first(by(w.who, history.Waiting))).first(isRequest) == nil
			return when(local && silent, "%s's release failed, and its later acquires never asked Redis", w.who).see(failed)
		}),
	},
}
