package defect

import (
	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
)

var unclaimedGrant = rule.Entry{
	Name:     "unclaimed-grant",
	Mistake:  "the release hands the key to a waiter that does not use it",
	Harm:     "the lock stands idle for a lease if the message of a hand-over is lost or late",
	Evidence: "a release passes the key to a waiter, which does not enter",
	Fix: rule.Fix{
		Summary: "let each waiter take the key itself",
		Steps: []string{
			"let the release delete the key, and only wake the waiters",
			"let a waiter try after each message, and at least every second",
		},
		Condition: "an old waiter may take such a message for a grant, so " + rule.StopOldCode,
		By:        rule.Author,
		Edits:     []rule.Edit{rule.EditCleanUp},
	},
	Minor:     true,
	Example:   rule.Example{Style: "subscribed", Scenario: "late-subscription"},
	Overrides: []string{"acquire-leaves-key", "acquire-not-idempotent"},
	Rules: []rule.Rule{
		rule.On("handed-over", func(o *question.Orphan) *rule.Clue {
			if !o.AfterAcquire() {
				return nil
			}
			removal := o.Locked.HandedOverBy()
			return rule.When(removal != nil, "the key was handed to %s, which did not use it", o.Thread).See(removal)
		}),
	},
}
