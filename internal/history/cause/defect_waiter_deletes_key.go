package cause

var waiterDeletesKey = Entry{
	Name:     "waiter-deletes-key",
	Kind:     Defect,
	Harm:     "a client that fails to get the lock removes the holder's key",
	Evidence: "an acquire removes another client's key within its lease",
	Repair:   "after a failed acquire remove only your own token; leave old keys to their expiry",
	Wrong:    "on timeout: DEL key",
	Right:    "on timeout: EVAL \"if GET key == token then DEL key\"",
	rules: []rule{
		on(func(m *removal) *clue {
			return when(m.phase == asking, "%s removed the key of %s while it asked for the lock", m.who, m.event.Owner).see(m.event)
		}),
	},
}
