package cause

var refusalIgnored = Entry{
	Name:       "refusal-ignored",
	Kind:       Defect,
	Mistake:    "the acquire ignores that Redis refused its last step",
	Harm:       "two holders if the key ends during an acquire of several steps",
	Evidence:   "Redis refuses the acquire's last step, and the client enters",
	Repair:     "check the reply to each step of the acquire; after a refusal, delete the keys that have this try's token, and start again with a new token",
	SpecRepair: "let each step of acquire fail if Redis refuses it, or acquire in one step, as in " + specAcquire,
	rules: []rule{
		on(func(s *stay) *clue {
			return when(s.denied() != nil, "%s entered after %s had refused its last command", s.who, s.server()).see(s.denied()).blame(s.denied())
		}),
	},
}
