package cause

var fenceRepeats = Entry{
	Name:     "fence-repeats",
	Kind:     Defect,
	Harm:     "the store cannot tell holders apart, or refuses the rightful one",
	Evidence: "a later holder gets a token that is not greater, although Redis kept its data",
	Repair:   "count in a key of its own that never expires and is never deleted",
	Wrong:    "INCR counter\nPEXPIRE counter lease",
	Right:    "INCR counter",
	rules: []rule{
		on(func(t *tokens) *clue {
			return when(t.disordered(), "%s got the token %d after %d", t.newer.who, t.newer.acquired.Fence, t.older.acquired.Fence)
		}),
	},
}
