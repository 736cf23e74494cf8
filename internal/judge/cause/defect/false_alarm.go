package defect

import (
	"github.com/lockchaos/simrun/internal/judge/attempt"
	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
)

var falseAlarm = rule.Entry{
	Name:     "false-alarm",
	Mistake:  "the lock reports a loss while its lease is still valid",
	Harm:     "work is rolled back although nothing went wrong",
	Evidence: "the lock reports a loss early in a lease, although its key exists and no fault explains it",
	Fix: rule.Fix{
		Summary: "report a loss only if {server} refuses a renewal, or the lease is nearly over",
		Steps: []string{
			stopByTimer,
			"give each hold its own {signal} and timer, and let a renewal stop only the hold that it was sent for",
		},
		SpecStep: "write `valid-for: 90%`, and let renew fail only if the key does not have the token",
		By:       rule.Caller,
		First:    raiseCap,
		Instead:  declareCap,
	},
	Example:   rule.Example{Scenario: "clients: 2\nsections: 1\nthink: 0s\nwork: 20s"},
	Overrides: []string{"renewal-stops"},
	YieldsTo:  []string{"cap", "clock-skew", "cut-off", "early-close", "lost-key", "slow-network"},
	Rules: []rule.Rule{
		rule.On("earlier-hold", func(a *question.Abort) *rule.Clue {
			late := a.StaleReply
			if late == nil {
				return nil
			}
			return rule.When(a.Hasty(), "the answer to a renewal of %s's earlier hold stopped its new one", a.Thread).
				See(late.Hits().Fired(), late.Attempt.Released, late).Blame(late)
		}),
		rule.On("early-notice", func(a *question.Abort) *rule.Clue {
			return rule.When(a.Remaining > attempt.LongestRenewalPause(a.Life), "%s was notified of a loss with %s of its lease left", a.Thread, rule.Span(a.Remaining)).
				Unless(question.Intruder(a.Hold) != nil)
		}),
	},
}
