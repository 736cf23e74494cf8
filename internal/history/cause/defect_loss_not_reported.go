package cause

var lossNotReported = Entry{
	Name:       "loss-not-reported",
	Kind:       Defect,
	Mistake:    "the lock does not notify its holder when the lease is lost",
	Harm:       "a holder keeps working after it has lost the lock",
	Evidence:   "the holder works beyond its lease, and the lock stops no holder in the probe runs",
	Repair:     "give each hold a channel (Methods.Lost) that stops the work. Close it when {server} refuses a renewal, or by a separate timer at 90 % of the lease, counted from when you sent the last successful acquire or renewal. Both can happen, so close it with sync.OnceFunc",
	SpecRepair: "add `valid-for: 90%` and, if the spec has a renew step, `stop-on-loss: true`",
	rules: []rule{
		on(func(s *stay) *clue {
			return when(!s.traits().Signals && !s.traits().Answers, "nothing notified %s that its lease was over", s.who)
		}),
	},
}
