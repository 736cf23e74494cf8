package cause

var noFencing = Entry{
	Name:     "no-fencing",
	Kind:     Limit,
	Harm:     "the store accepts a former holder's write",
	Evidence: "the lock gives no fencing tokens",
	Repair:   "give each holder a higher number (a fencing token), and let your database refuse reads and writes with an older one",
	rules: []rule{
		on(func(t *tokens) *clue {
			return when(t.older.acquired.Fence == 0 || t.newer.acquired.Fence == 0, "no fencing token stopped the write")
		}),
	},
}
