package cause

var uncheckedRelease = Entry{
	Name:     "unchecked-release",
	Kind:     Defect,
	Harm:     "a former holder removes the next holder's key, so a third client enters",
	Evidence: "a release removes another client's key",
	Repair:   "store a random token, and delete the key only if it still has that token, in one step",
	Wrong:    "DEL key",
	Right:    "EVAL \"if GET key == token then DEL key\"",
	rules: []rule{
		on(func(m *removal) *clue {
			return when(m.phase != asking, "%s's release removed the key of %s", m.who, m.event.Owner).see(m.event)
		}),
	},
}
