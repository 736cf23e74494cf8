package cause

import "github.com/lockchaos/simrun/internal/history"

var noExpiry = Entry{
	Name:     "no-expiry",
	Kind:     Defect,
	Harm:     "nobody gets the lock again if its holder dies",
	Evidence: "the key is created without an expiry, and still has none when its owner is gone",
	Repair:   "set the key and its expiry in one step",
	Wrong:    "SETNX key token\nEXPIRE key lease  # or nothing",
	Right:    "SET key token NX PX lease",
	rules: []rule{
		on(func(o *overdue) *clue {
			return when(o.keyed() && o.locked.Dur == 0 && !o.tooLong(o.set.Dur), "%s created the key without an expiry", o.locked.Client).see(o.locked)
		}),
		on(func(w *wait) *clue {
			// Without a key to watch, a dead holder whose place never comes back shows the same.
			died := w.proof.last(is(history.Crashed))
			held := died != nil && w.turnAt(died).phaseAt(died) == holding
			return when(!w.keyed() && held && !w.asleep(), "the place of a dead holder was not freed within its lease").see(died)
		}),
	},
}
