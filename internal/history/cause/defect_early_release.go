package cause

var earlyRelease = Entry{
	Name:     "early-release",
	Kind:     Defect,
	Harm:     "two holders, because the lock frees its key while the holder is inside",
	Evidence: "the holder's own process removes the key before the last release",
	Repair:   "count the entries, and remove the key only when the holder has left",
	Wrong:    "Unlock: DEL key",
	Right:    "Unlock: depth = depth - 1\n        if depth == 0: remove the key",
	rules: []rule{
		on(func(m *removal) *clue {
			return when(m.own() && m.phase == holding, "%s removed its key while it was inside", m.who).see(m.event)
		}),
	},
}
