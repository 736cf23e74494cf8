package cause

var lossNotReported = Entry{
	Name:     "loss-not-reported",
	Kind:     Defect,
	Harm:     "a holder works on after it has lost the lock",
	Evidence: "the holder outstays its lease, and the lock stops no holder in the probe runs",
	Repair:   "tell the holder when a renewal is denied or the lease runs out, by a channel or a context",
	Wrong:    "Lock()\nwork()",
	Right:    "lost = Lock()\nwork until done or lost",
	rules: []rule{
		on(func(s *stay) *clue {
			return when(!s.traits().Signals && !s.traits().Answers, "nothing told %s that its lease was over", s.who)
		}),
	},
}
