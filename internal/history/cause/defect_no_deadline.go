package cause

var noDeadline = Entry{
	Name:     "no-deadline",
	Kind:     Defect,
	Harm:     "two holders if one cannot reach Redis for longer than its lease",
	Evidence: "the lock can stop its holder, but does not when the lease runs out",
	Repair:   "stop the holder by a timer that only a confirmed renewal resets",
	Wrong:    "if Redis says \"not yours\": stop the holder",
	Right:    "timer = after(0.9 * lease): stop the holder\nif Redis confirms a renewal: reset the timer",
	rules: []rule{
		on(func(s *stay) *clue {
			return when(s.until > s.due, "%s was not stopped when its lease ended", s.who)
		}),
	},
}
