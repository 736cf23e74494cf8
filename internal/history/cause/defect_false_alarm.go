package cause

var falseAlarm = Entry{
	Name:       "false-alarm",
	Kind:       Defect,
	Mistake:    "the lock reports a loss while its lease is still valid",
	Harm:       "work is rolled back although nothing went wrong",
	Evidence:   "the lock reports a loss early in a lease, although its key exists and no fault explains it",
	Repair:     "report a loss only if {server} refuses a renewal, or at 90 % of the lease, counted from when you sent the last successful acquire or renewal; give each hold its own channel and timer",
	SpecRepair: "write `valid-for: 90%`, and let renew fail only if the key does not have the token",
	rules: []rule{
		on(func(a *abort) *clue {
			return when(a.left > longestRenewalPause(a.life), "%s was notified of a loss with %s of its lease left", a.who, span(a.left))
		}),
	},
}
