package cause

var renewalRetakesKey = Entry{
	Name:     "renewal-retakes-key",
	Kind:     Defect,
	Harm:     "a holder works on with data that another holder has changed meanwhile",
	Evidence: "a holder that lost its key creates it again",
	Repair:   "let a renewal that finds no key report the loss",
	Wrong:    "renew: if key is absent or mine: SET key token PX lease",
	Right:    "renew: if key is mine: PEXPIRE key lease\n       else: stop the holder",
	rules: []rule{
		on(func(s *stay) *clue {
			return when(s.retaken() != nil, "%s took the key again, and was not told of the gap", s.who).see(s.retaken())
		}),
		on(func(o *orphan) *clue {
			renewed := o.afterAcquire() && (at(o.entered) < o.locked.At || o.lateRenewal(o.locked) != nil)
			return when(renewed && o.traits().Renews, "%s created the key again after its acquire", o.who)
		}),
	},
}
