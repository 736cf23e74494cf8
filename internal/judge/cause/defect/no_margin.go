package defect

import (
	"github.com/lockchaos/simrun/internal/judge/attempt"
	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
)

var noMargin = rule.Entry{
	Name:     "no-margin",
	Mistake:  "the holder is stopped only at the very end of its lease",
	Harm:     "two holders for the moment that the first one needs to stop",
	Evidence: "the holder is notified at the very end of its lease",
	Fix: rule.Fix{
		Summary:  "stop the holder at 90 % of the lease",
		Steps:    []string{"count it from before you sent the last successful acquire or renewal"},
		SpecStep: "write `valid-for: 90%`",
		By:       rule.Caller,
		Edits:    []rule.Edit{rule.EditValidFor},
	},
	Minor:     true,
	Example:   rule.Example{Scenario: "last-moment"},
	Overrides: []string{"lease-counted-from-reply", "no-deadline"},
	Rules: []rule.Rule{
		rule.On("last-moment", func(s *question.Stay) *rule.Clue {
			off := min(attempt.At(s.Noticed), attempt.At(s.Checked)) - s.Due
			return rule.When(s.Traits().Times && max(off, -off) <= s.Margin()+s.Header.Trip(), "%s was allowed to work until the very end of its lease", s.Thread).See(s.Noticed)
		}),
	},
}
