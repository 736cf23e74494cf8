package cause

var noFencing = Entry{
	Name:     "no-fencing",
	Kind:     Limit,
	Harm:     "the store accepts a former holder's write",
	Evidence: "the lock gives no fencing tokens",
	Repair:   "give each holder a growing token, and let the store check it on reads and writes",
	rules: []rule{
		on(func(t *tokens) *clue {
			return when(t.older.acquired.Fence == 0 || t.newer.acquired.Fence == 0, "no fencing token stopped the write")
		}),
	},
}
