package cause

var noCap = Entry{
	Name:     "no-cap",
	Kind:     Limit,
	Harm:     "a hung holder keeps everybody out",
	Evidence: "the holder was still working, and kept its key",
	Repair:   "limit the number of renewals, if two holders do less harm than a blocked lock",
	rules: []rule{
		on(func(b *breach) *clue {
			return when(b.Property == "starved", "the holder kept its key for as long as it worked")
		}),
	},
}
