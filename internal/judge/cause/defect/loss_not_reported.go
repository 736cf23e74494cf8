package defect

import (
	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
)

var lossNotReported = rule.Entry{
	Name:     "loss-not-reported",
	Mistake:  "the lock does not notify its holder when the lease is lost",
	Harm:     "a holder keeps working after it has lost the lock",
	Evidence: "the holder works beyond its lease, and the lock stops no holder in the probe runs",
	Fix: rule.Fix{
		Summary: "stop the work when the lock is lost",
		Steps: []string{
			"{prepare to stop}",
			"{raise} if {server} refuses a renewal",
			stopByTimer,
			compareClock,
		},
		SpecStep: "add `valid-for: 90%` and, if the spec has a renew step, `stop-on-loss: true`",
		By:       rule.Caller,
		Edits:    []rule.Edit{rule.EditStopOnLoss, rule.EditRenew, rule.EditValidFor},
	},
	Omission:  true,
	Cures:     []string{"late-grant-trusted"},
	Example:   rule.Example{Scenario: "last-moment"},
	Overrides: []string{"no-deadline", "renewal-result-ignored"},
	YieldsTo:  []string{"early-close", "late-write", "paused-holder"},
	Rules: []rule.Rule{
		rule.On("no-notice", func(s *question.Stay) *rule.Clue {
			t := s.Traits()
			return rule.When((!t.Signals || t.SignalsIfTaken) && !t.Answers, "nothing notified %s that its lease was over", s.Thread).Unless(t.Signals)
		}),
	},
}
