package cause

var givesUpEarly = Entry{
	Name:       "gives-up-early",
	Kind:       Defect,
	Mistake:    "the lock stops its holder after a short error, with lease to spare",
	Harm:       "work is rolled back after a short error that the lease would have outlasted",
	Evidence:   "the holder is stopped after a short fault, with much of its lease left",
	Repair:     "after an error, retry the renewal every 100 ms; stop the holder only if {server} refuses it, or by a separate timer at 90 % of the lease, counted from when you sent the last successful acquire or renewal",
	SpecRepair: "leave time for a second renewal: write `renew-every: 1/3` and `valid-for: 90%`",
	rules: []rule{
		on(func(a *abort) *clue {
			return when(a.blip() && a.hasty(), "%s gave up after a short fault, with %s of its lease left", a.who, span(a.left)).see(a.hindrances.fired())
		}),
	},
}
