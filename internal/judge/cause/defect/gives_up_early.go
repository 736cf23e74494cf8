package defect

import (
	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
)

var givesUpEarly = rule.Entry{
	Name:     "gives-up-early",
	Mistake:  "the lock stops its holder after a short error, with lease to spare",
	Harm:     "work is rolled back after a short error that the lease would have outlasted",
	Evidence: "the holder is stopped after a short fault, with much of its lease left",
	Fix: rule.Fix{
		Summary: "after an error, keep renewing for as long as the lease lasts",
		Steps: []string{
			"retry every 100 ms, and stop the holder if {server} refuses a renewal",
			stopByTimer,
		},
		SpecStep: "leave time for a second renewal: write `renew-every: 1/3` and `valid-for: 90%`",
		By:       rule.Caller,
	},
	Example:   rule.Example{Scenario: "renewal-fails-once"},
	Overrides: []string{"false-alarm", "renewal-stops"},
	YieldsTo:  []string{"cap"},
	Rules: []rule.Rule{
		rule.On("short-fault", func(a *question.Abort) *rule.Clue {
			return rule.When(a.Blip() && a.Hasty(), "%s gave up after a short fault, with %s of its lease left", a.Thread, rule.Span(a.Remaining)).See(a.Hindrances.Fired())
		}),
	},
}
