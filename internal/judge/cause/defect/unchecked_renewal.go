package defect

import (
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
)

var uncheckedRenewal = rule.Entry{
	Name:     "unchecked-renewal",
	Mistake:  "the renewal changes the key without checking its owner",
	Harm:     "a former holder extends or overwrites the next holder's key, and keeps working",
	Evidence: "a renewal changes another client's key",
	Fix: rule.Fix{
		Summary:  "renew only a key that is still yours",
		Steps:    []string{"renew by one script that calls PEXPIRE only if the key has this hold's token, and stop the holder if it did not"},
		SpecStep: "extend only your own key, as in " + specRenew + ", with `stop-on-loss: true`",
		By:       rule.Author,
		Edits:    []rule.Edit{rule.EditRenew},
	},
	Cures:     []string{"renewal-result-ignored", "renewal-retakes-key"},
	Example:   rule.Example{Scenario: "bare-extend"},
	Overrides: []string{"non-atomic-acquire", "unchecked-release", "waiter-renews-key"},
	Rules: []rule.Rule{
		rule.On("overwrite", func(m *question.Removal) *rule.Clue {
			if !m.Overwrites || m.Phase == attempt.Asking {
				return nil
			}
			return rule.When(true, "%s's renewal overwrote the key of %s", m.Thread, m.Effect.Owner).See(m.Effect).Unless(!isBlindRenewal(m.Effect))
		}),
		rule.On("foreign-key", func(n *question.Renewal) *rule.Clue {
			if !n.Foreign() || n.Phase == attempt.Asking {
				return nil
			}
			did := "extended"
			switch n.Effect.Kind {
			case history.Unlocked:
				did = "overwrote"
			case history.Shortened:
				did = "shortened the life of"
			}
			return rule.When(true, "%s's renewal %s the key of %s", n.Thread, did, n.Effect.Owner).See(n.Effect).Unless(!isBlindRenewal(n.Effect) || n.HasOwnersToken())
		}),
	},
}

// isBlindRenewal reports whether a change may come from a renewal, and no read of the owner had just allowed it.
func isBlindRenewal(change *attempt.Event) bool {
	if change.SentAtStart() || change.SentIn(history.InRelease) {
		return false
	}
	t := change.Attempt
	read := t.Log().After(t.Entered).UpTo(change).CheckThenAct(attempt.IsExpire)
	return !t.HadKeyAt(read) || attempt.IgnoresOwner.Match(read)
}
