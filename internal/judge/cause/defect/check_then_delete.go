package defect

import (
	"github.com/lockchaos/simrun/internal/judge/attempt"
	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
)

var checkThenDelete = rule.Entry{
	Name:     "check-then-delete",
	Mistake:  "the release checks the owner and deletes the key in two steps",
	Harm:     "a slow release removes the next holder's key",
	Evidence: "the release reads the key and then deletes it; the key changes hands in between",
	Fix: rule.Fix{
		Summary:   "check the owner and delete the key in one step",
		Steps:     []string{"compare the token and delete in one script, and use a new random token for each try"},
		SpecStep:  "compare and delete in one script, as in " + specRelease,
		First:     warnOfNewValue,
		Condition: appendToken,
		By:        rule.Author,
		Edits:     []rule.Edit{rule.EditRelease},
	},
	Cures:     []string{"reused-token", "shared-token"},
	Example:   rule.Example{Scenario: "check-then-delete"},
	Overrides: []string{"unchecked-release", "reused-token", "shared-token"},
	Rules: []rule.Rule{
		rule.On("late-delete", func(m *question.Removal) *rule.Clue {
			if m.Phase == attempt.Holding || m.Overwrites {
				return nil
			}
			const said = "%s read the key, and its delete arrived after %s had taken the key anew"
			if read := m.OwnerCheck(); read != nil {
				return rule.When(m.IsOutdated(read), said, m.Thread, m.Effect.Owner).See(read, m.Effect).Unless(attempt.IgnoresOwner.Match(read))
			}
			read := m.OutdatedOwnerRead()
			return rule.When(read != nil && !m.ByScript(), said, m.Thread, m.Effect.Owner).See(read, m.Effect)
		}),
	},
}
