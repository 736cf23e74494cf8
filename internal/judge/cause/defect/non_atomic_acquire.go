package defect

import (
	"github.com/lockchaos/simrun/internal/judge/attempt"
	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
)

const testInScript = "let the script itself refuse a key that another client holds; decide that by the key's TTL, and not by " +
	"an earlier read or by a time that a client has sent, because a request may arrive late"

var nonAtomicAcquire = rule.Entry{
	Name:     "non-atomic-acquire",
	Mistake:  "the acquire can overwrite another client's key, as a SET without NX does",
	Harm:     "two holders if two clients ask at the same moment",
	Evidence: "an acquire overwrites another client's key",
	Fix: rule.Fix{
		Summary:  "test and set the key in one step",
		Steps:    []string{"use one command or script, such as SET with NX, PX and the lease in milliseconds, and enter only if that succeeds"},
		SpecStep: "write " + specAcquire,
		By:       rule.Author,
		Edits:    []rule.Edit{rule.EditAcquire},
	},
	Example:   rule.Example{Scenario: "thundering-herd"},
	Overrides: []string{"enters-without-grant", "waiter-deletes-key"},
	YieldsTo:  []string{"forbidden-command", "reused-token"},
	Rules: []rule.Rule{
		rule.On("overwrite", func(m *question.Removal) *rule.Clue {
			if !m.Overwrites {
				return nil
			}
			byAcquire := m.Phase == attempt.Asking && !m.OutsideAttempts()
			inOneStep := m.TestsAndSets() || m.IsFailedSwap()
			return rule.When(true, "%s's acquire overwrote the key of %s", m.Thread, m.Effect.Owner).See(m.Effect).
				Advise(m.ByScript(), testInScript).Unless(!byAcquire || inOneStep)
		}),
		rule.On("outdated-check", func(a *question.Admission) *rule.Clue {
			const said = "%s looked at the key before the holder took it, and set it afterwards"
			if read := a.OutdatedCheck(); read != nil {
				return rule.When(true, said, a.Thread).See(read)
			}
			read := a.VacancyCheck()
			return rule.When(read != nil, said, a.Thread).See(read)
		}),
		rule.On("outdated-check-renews", func(n *question.Renewal) *rule.Clue {
			read := n.VacancyCheck()
			return rule.When(n.Foreign() && read != nil, "%s looked at the key before the holder took it, and set it afterwards", n.Thread).See(read, n.Effect)
		}),
		rule.On("outdated-count", func(c *question.Crowd) *rule.Clue {
			return rule.When(c.Stale != nil, "%s counted the holders before another client joined them, and took a permit afterwards", c.Thread).See(c.Stale, c.Locked)
		}),
	},
}
