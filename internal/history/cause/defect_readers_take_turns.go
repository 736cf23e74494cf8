package cause

import "github.com/lockchaos/simrun/internal/history"

var readersTakeTurns = Entry{
	Name:     "readers-take-turns",
	Kind:     Defect,
	Mistake:  "a reader is refused because of another reader",
	Harm:     "readers wait for each other, as if they were writers",
	Evidence: "a reader waits while one other reader holds the lock, and no writer has asked",
	Repair:   "refuse a reader only for a writer; in the same script, add its token to a sorted set, scored by the end of its lease by {server}'s TIME, and admit a writer only if no live entry is left",
	rules: []rule{
		on(func(w *wait) *clue {
			entry := w.proof.first(is(history.Entered))
			if entry == nil || entry.Client == w.who || entry.At > w.from || !w.reads(entry.Client) {
				return nil
			}
			return when(w.reads(w.who), "reader %s waited for reader %s", w.who, entry.Client)
		}),
	},
}
