package cause

var failsOpen = Entry{
	Name:     "fails-open",
	Kind:     Defect,
	Mistake:  "the acquire treats a failed request as a grant",
	Harm:     "everybody enters while Redis is in trouble",
	Evidence: "a fault hits the acquire, and the client enters without the key",
	Repair:   "treat an error as \"not acquired\"; since {server} may still have granted the key, delete it if it has this try's token, in the background and for at most one lease",
	rules: []rule{
		on(func(a *admission) *clue {
			return when(a.failed().any(), "%s entered after its request had failed", a.who).see(a.failed().fired())
		}),
	},
}
