package cause

var failsOpen = Entry{
	Name:     "fails-open",
	Kind:     Defect,
	Harm:     "everybody enters while Redis is in trouble",
	Evidence: "a fault hits the acquire, and the client enters without the key",
	Repair:   "treat an error as \"not acquired\"",
	Wrong:    "won, err = take()\nif won or err: enter",
	Right:    "won, err = take()\nif err: return err\nif won: enter",
	rules: []rule{
		on(func(a *admission) *clue {
			return when(a.failed().any(), "%s entered after its request had failed", a.who).see(a.failed().fired())
		}),
	},
}
