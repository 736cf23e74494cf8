package cause

var renewalResultIgnored = Entry{
	Name:       "renewal-result-ignored",
	Kind:       Defect,
	Mistake:    "the lock does not stop its holder when Redis reports the loss",
	Harm:       "a holder keeps working although Redis has reported the loss to its lock",
	Evidence:   "Redis answers the lock after the loss, and the holder is not stopped",
	Repair:     "let the renewal's script return whether the key had your token; if it did not, stop the holder and the renewals at once; after an error, retry without extending the holder's deadline",
	SpecRepair: "write `stop-on-loss: true`; it acts when renew answers 0 or nil, as it must for a key without your TOKEN",
	rules: []rule{
		on(func(s *stay) *clue {
			return when(s.warned != nil, "%s's lock asked %s after the loss, and did not stop it", s.who, s.server()).see(s.warned)
		}),
	},
}
