package cause

var unfencedRead = Entry{
	Name:     "unfenced-read",
	Kind:     Limit,
	Harm:     "wrong data if the store checks fencing tokens only on writes",
	Evidence: "the old holder's write came after the new holder's read, which carried no token",
	Repair:   "raise the store's token with the read",
	rules: []rule{
		on(func(t *tokens) *clue {
			return when(t.older.h.UnfencedReads && t.newer.acquired.Fence > t.older.acquired.Fence, "the store did not record %s's token with its read", t.newer.who)
		}),
	},
}
