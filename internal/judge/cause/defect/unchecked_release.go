package defect

import (
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
)

var uncheckedRelease = rule.Entry{
	Name:     "unchecked-release",
	Mistake:  "the release deletes the key without checking its owner",
	Harm:     "a former holder removes the next holder's key, so a third client enters",
	Evidence: "a release removes another client's key, or gives back a permit that it no longer has",
	Fix: rule.Fix{
		Summary: "release only a key that is still yours",
		Steps: []string{
			"store a new random token with each try",
			"release by one script that deletes the key or the permit only if it has that token",
		},
		SpecStep:  "delete the key only if it has the TOKEN that acquire has stored, as in " + specRelease,
		First:     warnOfNewValue,
		Condition: appendToken,
		By:        rule.Author,
		Edits:     []rule.Edit{rule.EditRelease},
	},
	Cures:       []string{"reused-token", "shared-token"},
	CuresAtLine: []string{"waiter-deletes-key"},
	Example:     rule.Example{Scenario: "failover"},
	Overrides:   []string{"non-atomic-acquire"},
	Rules: []rule.Rule{
		rule.On("foreign-key", func(m *question.Removal) *rule.Clue {
			if m.Phase == attempt.Asking {
				return nil
			}
			mayHaveChecked := m.OutdatedOwnerRead() != nil || m.MayHaveOwnersToken() || m.SawOwnToken()
			return rule.When(true, "%s's release removed the key of %s", m.Thread, m.Effect.Owner).See(m.Effect).Unless(!isRelease(m) || mayHaveChecked)
		}),
		rule.On("foreign-entry", func(x *question.EarlyEnd) *rule.Clue {
			removed := x.TakenAway()
			if !removed.SentIn(history.InRelease) {
				return nil
			}
			return rule.When(true, "%s's release removed the entry of %s", removed.Client, x.Thread).See(removed).Blame(removed)
		}),
		rule.On("surplus-permit", func(c *question.Crowd) *rule.Clue {
			if c.Surplus == nil {
				return nil
			}
			return rule.When(true, "%s's release gave back a permit that it no longer had", c.Surplus.Client).
				See(c.Surplus.Attempt.Permit().Ended, c.Surplus).Blame(c.Surplus)
		}),
	},
}

// isRelease reports whether a removal was meant to give back a key that its client had lost.
func isRelease(m *question.Removal) bool {
	if m.Overwrites {
		return m.Effect.SentIn(history.InRelease) && !m.Traits().WritesData
	}
	endsOwnHold := m.Own() && m.Phase == attempt.Holding
	return !endsOwnHold && !m.OutsideAttempts() && !followsRelease(m)
}

// followsRelease reports whether a plain DEL came after the release's own script, which had the token and an answer.
func followsRelease(m *question.Removal) bool {
	removal := m.Effect.Command()
	if !attempt.IsDelete.Match(removal) {
		return false
	}
	script := m.ReleaseRequests().Before(removal).Last(attempt.IsCommand("eval", "evalsha"))
	return script != nil && script.Token != 0 && script.Result != "" && script.WasAnswered()
}
