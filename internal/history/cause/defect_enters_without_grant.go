package cause

var entersWithoutGrant = Entry{
	Name:       "enters-without-grant",
	Kind:       Defect,
	Mistake:    "the acquire succeeds although Redis did not grant the key",
	Harm:       "two holders when a client runs out of time or tries",
	Evidence:   "the acquire succeeds although Redis never granted the key",
	Repair:     "return success only if {server} has granted the key to this try; return an error when the tries or the time are used up",
	SpecRepair: "let the acquire fail unless it has set the key, as in " + specAcquire,
	rules: []rule{
		on(func(a *admission) *clue {
			return when(a.keyless(), "%s's acquire succeeded after %s without the key", a.who, span(a.acquired.At-a.asked.At))
		}),
	},
}
