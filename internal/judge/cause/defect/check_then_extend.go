package defect

import (
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
)

var checkThenExtend = rule.Entry{
	Name:     "check-then-extend",
	Mistake:  "the renewal checks the owner and extends the key in two steps",
	Harm:     "a slow renewal extends the next holder's key, and hides the loss",
	Evidence: "the renewal reads the key and then sets it or its expiry; the key changes hands in between",
	Fix: rule.Fix{
		Summary:  "check the owner and extend the key in one step",
		Steps:    []string{"compare the token and call PEXPIRE in one script, and stop the holder if the key did not have the token"},
		SpecStep: "compare and extend in one script, as in " + specRenew,
		By:       rule.Author,
		Edits:    []rule.Edit{rule.EditRenew},
	},
	Example:   rule.Example{Scenario: "check-then-extend"},
	Overrides: []string{"unchecked-renewal", "waiter-renews-key", "non-atomic-acquire", "unchecked-release"},
	Rules: []rule.Rule{
		rule.On("late-extend", func(n *question.Renewal) *rule.Clue {
			read := n.Log().After(n.Entered).UpTo(n.Effect).CheckThenAct(attempt.IsExpire)
			if extend := n.Effect.Command(); read != nil && extend != nil && read.Call == history.InCheck && extend.Call != history.InCheck {
				return nil // the holder's own question, which only happened to come just before
			}
			return rule.When(n.Foreign() && n.HadKeyAt(read), "%s read the key before %s took it, and renewed it afterwards", n.Thread, n.Effect.Owner).
				See(read, n.Effect).Unless(attempt.IgnoresOwner.Match(read))
		}),
		rule.On("late-overwrite", func(m *question.Removal) *rule.Clue {
			read := m.Log().After(m.Entered).UpTo(m.Effect).CheckThenAct(attempt.IsExpire)
			outdated := m.HadKeyAt(read) && attempt.At(read) < attempt.At(m.Victim)
			return rule.When(m.Overwrites && m.Phase != attempt.Asking && outdated, "%s read the key before %s took it, and overwrote it afterwards", m.Thread, m.Effect.Owner).
				See(read, m.Effect).Unless(attempt.IgnoresOwner.Match(read))
		}),
		rule.On("late-extend-of-term", func(n *question.Renewal) *rule.Clue {
			read := n.TermCheck()
			return rule.When(read != nil && n.Foreign(), "%s's acquire read its own key before %s took it, and renewed it afterwards", n.Thread, n.Effect.Owner).
				See(read, n.Effect)
		}),
	},
}
