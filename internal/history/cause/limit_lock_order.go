package cause

import "github.com/lockchaos/simrun/internal/history"

var lockOrder = Entry{
	Name:     "lock-order",
	Kind:     Limit,
	ByCaller: true,
	Harm:     "clients that take two keys in opposite orders wait for each other",
	Evidence: "the scenario has opposite orders, and a client keeps one key while it waits for another",
	Repair:   "take keys in one agreed order",
	rules: []rule{
		on(func(o *orphan) *clue {
			return when(o.mayDeadlock() && o.waitsForAnotherKey(), "%s kept one key while it waited for another", o.who)
		}),
		on(func(w *wait) *clue {
			// Only the first key is watched, so another one may be taken.
			return when(w.mayDeadlock(), "%s needed %d keys at once", w.who, w.h.Keys)
		}),
	},
}

// mayDeadlock reports whether clients take several keys in opposite orders. A history before version 4
// does not give the order.
func (r *run) mayDeadlock() bool {
	return r.h.Keys > 1 && !r.h.Independent && r.h.KeyOrder != history.SameOrder
}
