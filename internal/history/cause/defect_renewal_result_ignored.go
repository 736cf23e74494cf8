package cause

var renewalResultIgnored = Entry{
	Name:     "renewal-result-ignored",
	Kind:     Defect,
	Harm:     "a holder works on although Redis has told its lock of the loss",
	Evidence: "Redis answers the lock after the loss, and the holder is not stopped",
	Repair:   "read the renewal's answer, and stop the holder if the key is no longer its own",
	Wrong:    "err = renew()",
	Right:    "kept, err = renew()\nif not err and not kept: stop the holder",
	rules: []rule{
		on(func(s *stay) *clue {
			return when(s.warned != nil, "%s's lock asked Redis after the loss, and did not stop it", s.who).see(s.warned)
		}),
	},
}
