package cause

import "github.com/lockchaos/simrun/internal/history/check"

var lockOrder = Entry{
	Name:     "lock-order",
	Kind:     Limit,
	Harm:     "clients that take two keys in opposite orders wait for each other",
	Evidence: "a client keeps one key while it waits for another",
	Repair:   "take keys in one agreed order",
	rules: []rule{
		on(func(o *orphan) *clue {
			return when(o.h.Keys > 1 && !o.h.Independent && o.afterAcquire() && min(at(o.refused), at(o.acquired)) >= o.until-check.Bound(o.h, "stuck"),
				"%s kept one key while it waited for another", o.who)
		}),
		on(func(w *wait) *clue {
			// Only the first key is watched, so another one may be taken.
			return when(w.h.Keys > 1 && !w.h.Independent, "%s needed %d keys at once", w.who, w.h.Keys)
		}),
	},
}
