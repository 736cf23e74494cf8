package cause

var nonAtomicAcquire = Entry{
	Name:     "non-atomic-acquire",
	Kind:     Defect,
	Harm:     "two holders if two clients ask at the same moment",
	Evidence: "an acquire overwrites another client's key",
	Repair:   "test and set the key in one step: SET NX, or a script",
	Wrong:    "if not EXISTS key: SET key token PX lease",
	Right:    "SET key token NX PX lease",
	rules: []rule{
		on(func(m *removal) *clue {
			return when(m.overwrites, "%s's acquire overwrote the key of %s", m.who, m.event.Owner).see(m.event)
		}),
	},
}
