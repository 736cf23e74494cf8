package defect

import (
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
)

var renewalResultIgnored = rule.Entry{
	Name:     "renewal-result-ignored",
	Mistake:  "the lock does not stop its holder when Redis reports the loss",
	Harm:     "a holder keeps working although Redis has reported the loss to its lock",
	Evidence: "Redis answers the lock after the loss, and the holder is not stopped",
	Fix: rule.Fix{
		Summary: "stop the holder and the renewals at once if a renewal is refused",
		Steps: []string{
			"let the renewal's script return whether the key had your token",
			"after an error, retry without extending the holder's deadline",
		},
		SpecStep: "write `stop-on-loss: true`; it acts when renew answers 0 or nil, as it must for a key without your TOKEN",
		By:       rule.Author,
		Edits:    []rule.Edit{rule.EditStopOnLoss, rule.EditRenew},
	},
	Example:   rule.Example{Scenario: "eviction"},
	Overrides: []string{"no-deadline", "own-token-trusted"},
	Rules: []rule.Rule{
		rule.On("refusal-ignored", func(s *question.Stay) *rule.Clue {
			if s.Warned == nil {
				return nil
			}
			return rule.When(true, "%s's lock asked %s after the loss, and did not stop it", s.Thread, s.ServerName()).See(s.Warned).Unless(!wasToldOfLoss(s))
		}),
	},
}

// wasToldOfLoss reports whether Redis's answer can have shown the loss. Neither a new key nor an error does.
func wasToldOfLoss(s *question.Stay) bool {
	if attempt.At(s.Retaken()) <= s.Warned.At+s.Header.Exchange() {
		return false
	}
	return s.Warned.Reply != history.Error || s.Requests().After(s.Warned).Until(s.Unaware).First(question.GotAnswer) != nil
}
