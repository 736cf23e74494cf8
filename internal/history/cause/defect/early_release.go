package defect

import (
	"github.com/lockchaos/simrun/internal/history/attempt"
	"github.com/lockchaos/simrun/internal/history/cause/question"
	"github.com/lockchaos/simrun/internal/history/cause/rule"
)

var earlyRelease = rule.Entry{
	Name:     "early-release",
	Mistake:  "the lock removes its key while its holder is still working",
	Harm:     "two holders, because the lock frees its key while the holder works",
	Evidence: "the holder's own process removes the key before the last release",
	Fix: rule.Fix{
		Summary: "remove the key only when the holder leaves",
		Steps: []string{
			"count the holder's entries, and stop the renewals and release at the last one",
			"let a clean-up remove only the token of its own try",
		},
		By: rule.Author,
	},
	Example:   rule.Example{Style: "reentrant", Scenario: "reentrant"},
	Overrides: []string{"unchecked-release"},
	Rules: []rule.Rule{
		rule.On("own-removal", func(m *question.Removal) *rule.Clue {
			return rule.When(m.Own() && m.Phase == attempt.Holding, "%s removed its key while it was working", m.Thread).See(m.Effect)
		}),
	},
}
