package defect

import (
	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
)

var silentCap = rule.Entry{
	Name:     "silent-cap",
	Mistake:  "the renewals end at a cap, but the holder works on",
	Harm:     "two holders if the work outlasts the cap",
	Evidence: "after several renewals, and without an error or a fault, the lock sends no further one, and does not stop its holder",
	Fix: rule.Fix{
		Summary: "keep the cap, and stop the holder",
		Steps: []string{
			"{prepare to stop}; {raise} if {server} refuses a renewal",
			stopByTimer + "; let that timer run on when the renewals end",
			compareClock,
		},
		SpecStep: "keep max-renewals, and stop the holder with `stop-on-loss: true` and `valid-for: 90%`",
		By:       rule.Caller,
		Edits:    []rule.Edit{rule.EditStopOnLoss},
		Instead:  func(rule.Setup) string { return "if no cap is meant, renew until you release or lose the lock" },
	},
	Cures:     []string{"loss-not-reported", "no-deadline"},
	Example:   rule.Example{Scenario: "clients: 2\nsections: 1\nthink: 0s\nwork: 2m"},
	Overrides: []string{"renewal-stops"},
	YieldsTo:  []string{"cap"},
	Rules: []rule.Rule{
		rule.On("fixed-age", func(x *question.Expiry) *rule.Clue {
			if !x.EndedAtAge() {
				return nil
			}
			return rule.When(true, "the renewals of %s ended after %s without an error, as at a cap", x.Thread, rule.Span(x.Set.At-x.Entered.At)).See(x.Set)
		}),
	},
}
