package defect

import (
	"github.com/lockchaos/simrun/internal/history/cause/question"
	"github.com/lockchaos/simrun/internal/history/cause/rule"
)

var noDeadline = rule.Entry{
	Name:       "no-deadline",
	Mistake:    "nothing stops the holder when its lease runs out",
	Harm:       "two holders if one cannot reach Redis for longer than its lease",
	When:       "an outage outlasts the lease",
	MeasuredBy: "partition",
	Evidence:   "the lock can stop its holder, but does not when the lease runs out",
	Fix: rule.Fix{
		Summary: "stop the holder before its lease ends, even while a renewal hangs",
		Steps: []string{
			stopByTimer,
			compareClock,
		},
		SpecStep: "write `valid-for: 90%`",
		By:       rule.Caller,
		Edits:    []rule.Edit{rule.EditValidFor},
	},
	Cures:    []string{"late-grant-trusted", "lease-counted-from-reply", "no-margin"},
	Example:  rule.Example{Scenario: "last-moment"},
	YieldsTo: []string{"cut-off", "early-close", "late-write", "paused-holder", "slow-rollback"},
	Rules: []rule.Rule{
		rule.On("not-stopped", func(s *question.Stay) *rule.Clue {
			return rule.When(s.Until > s.Due, "%s was not stopped when its lease ended", s.Thread)
		}),
	},
}
