package cause

var longBackoff = Entry{
	Name:     "long-backoff",
	Kind:     Defect,
	Harm:     "a waiter sleeps beside a free lock",
	Evidence: "the waiter does not try for a long time",
	Repair:   "limit the pause between tries to a second or two, whatever the key's remaining life",
	Wrong:    "pause = 2 * pause",
	Right:    "pause = min(2 * pause, 1s)",
	rules: []rule{
		on(func(w *wait) *clue {
			return when(w.asleep() && w.hung() == nil, "%s did not try while the lock was free", w.who)
		}),
	},
}
