package cause

import "github.com/lockchaos/simrun/internal/history"

var livelock = Entry{
	Name:     "livelock",
	Kind:     Defect,
	Harm:     "clients take the key and give it back, and nobody enters",
	Evidence: "one acquire wins and drops the key many times",
	Repair:   "find out why the acquire rejects its own grant; back off at random between tries",
	Wrong:    "loop: take(); if unsure: remove()",
	Right:    "loop: take(); if unsure: remove(); sleep a random time",
	rules: []rule{
		on(func(w *wait) *clue {
			won := w.log.all(by(history.Process(w.who), history.Locked))
			return when(len(won) > 2 && w.log.first(is(history.Entered)) == nil, "%s took the key %d times, and never entered", w.who, len(won))
		}),
	},
}
