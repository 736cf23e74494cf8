package defect

import (
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
)

var renewalRetakesKey = rule.Entry{
	Name:     "renewal-retakes-key",
	Mistake:  "the renewal creates the key again after it was lost",
	Harm:     "a holder keeps working with data that another holder has changed meanwhile",
	Evidence: "a holder that lost its key creates it again",
	Fix: rule.Fix{
		Summary: "stop the holder when its key is gone, before anything takes the key again",
		Steps: []string{
			"renew by one script that calls PEXPIRE only if the key has your token",
			"if the key is missing or taken, stop the holder and the renewals",
		},
		SpecStep: "let renew fail for a missing key, as in " + specRenew + ", with `stop-on-loss: true`",
		By:       rule.Author,
		Edits:    []rule.Edit{rule.EditRenew},
	},
	Example:   rule.Example{Scenario: "resurrect-evicted"},
	Overrides: []string{"acquire-leaves-key", "acquire-not-idempotent", "no-deadline", "release-leaves-key", "release-not-retried", "renewal-result-ignored"},
	YieldsTo:  []string{"late-request", "lost-key", "forbidden-command"},
	Rules: []rule.Rule{
		rule.On("during-hold", func(s *question.Stay) *rule.Clue {
			// Without renewals, only a late copy of the acquire can create the key again.
			renews := s.Traits().Renews || s.Log().After(s.Entered).First(attempt.Is(history.Extended)) != nil
			return rule.When(renews && s.Retaken() != nil, "%s took the key again, and was not notified of the gap", s.Thread).See(s.Retaken()).Blame(s.Retaken())
		}),
		rule.On("after-hold", func(o *question.Orphan) *rule.Clue {
			return rule.When(o.Retaken() && o.Traits().Renews, "%s created the key again after its acquire", o.Thread).Unless(o.Locked.SentIn(history.InRelease))
		}),
	},
}
