package cause

var givesUpEarly = Entry{
	Name:     "gives-up-early",
	Kind:     Defect,
	Harm:     "work is rolled back after a short error that the lease would have outlasted",
	Evidence: "the holder is stopped after a short fault, with much of its lease left",
	Repair:   "retry a failed renewal until the lease is nearly over",
	Wrong:    "if renew() fails: stop the holder",
	Right:    "if renew() fails: retry soon\nif Redis says \"not yours\", or at 0.9 * lease: stop the holder",
	rules: []rule{
		on(func(a *abort) *clue {
			return when(a.blip() && a.hasty(), "%s gave up after a short fault, with %s of its lease left", a.who, span(a.left)).see(a.hindrances.fired())
		}),
	},
}
