package defect

import (
	"github.com/lockchaos/simrun/internal/history/cause/question"
	"github.com/lockchaos/simrun/internal/history/cause/rule"
)

var givesUpEarly = rule.Entry{
	Name:       "gives-up-early",
	Mistake:    "the lock stops its holder after a short error, with lease to spare",
	Harm:       "work is rolled back after a short error that the lease would have outlasted",
	Evidence:   "the holder is stopped after a short fault, with much of its lease left",
	Repair:     "after an error, retry the renewal every 100 ms; stop the holder only if {server} refuses it, or by a separate timer at 90 % of the lease, counted from when you sent the last successful acquire or renewal",
	SpecRepair: "leave time for a second renewal: write `renew-every: 1/3` and `valid-for: 90%`",
	Example:    rule.Example{Scenario: "renewal-fails-once"},
	Overrides:  []string{"false-alarm", "renewal-stops"},
	YieldsTo:   []string{"cap", "early-close", "fixed-lease", "lost-key"},
	Rules: []rule.Rule{
		rule.On("short-fault", func(a *question.Abort) *rule.Clue {
			return rule.When(a.Blip() && a.Hasty(), "%s gave up after a short fault, with %s of its lease left", a.Thread, rule.Span(a.Remaining)).See(a.Hindrances.Fired())
		}),
	},
}
