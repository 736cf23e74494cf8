package defect

import (
	"github.com/lockchaos/simrun/internal/judge/attempt"
	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
)

var waiterRenewsKey = rule.Entry{
	Name:     "waiter-renews-key",
	Mistake:  "a failed try extends or rewrites the key of another holder",
	Harm:     "waiters keep a dead holder's key alive for ever",
	Evidence: "a failed try extends another client's key",
	Fix: rule.Fix{
		Summary:  "let a try change nothing if it finds the key taken",
		Steps:    []string{"set the expiry only together with the key, as SET with NX and PX does"},
		SpecStep: "set the expiry only together with the key, as in " + specAcquire,
		By:       rule.Author,
		Edits:    []rule.Edit{rule.EditAcquire},
	},
	Example:   rule.Example{Scenario: "crash"},
	Overrides: []string{"non-atomic-acquire", "waiter-deletes-key"},
	Rules: []rule.Rule{
		rule.On("failed-swap", func(m *question.Removal) *rule.Clue {
			return rule.When(m.IsFailedSwap(), "%s stayed out, but its GETSET had replaced the value of %s", m.Thread, m.Effect.Owner).See(m.Effect)
		}),
		rule.On("foreign-key", func(n *question.Renewal) *rule.Clue {
			addsExpiry := n.CreatedWithoutExpiry() != nil || n.FoundWithoutExpiry() != nil
			if !n.Foreign() || addsExpiry || attempt.IgnoresOwner.Match(n.VacancyCheck()) {
				return nil
			}
			byTry := n.Phase == attempt.Asking && !n.Effect.SentAtStart()
			tookItForFree, tookItForOwn := n.VacancyCheck() != nil, n.TermCheck() != nil
			return rule.When(true, "%s renewed the key of %s while it waited for it", n.Thread, n.Effect.Owner).
				See(n.Effect).Unless(!byTry || tookItForFree || tookItForOwn || n.HasOwnersToken())
		}),
	},
}
