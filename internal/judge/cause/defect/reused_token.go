package defect

import (
	"cmp"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
)

// A token that is the time in nanoseconds passes, because no two tries share an instant of virtual time.
var reusedToken = rule.Entry{
	Name:     "reused-token",
	Mistake:  "two tries or acquires of one process use the same token",
	Harm:     "a late release, or another thread's, removes the process's next key",
	Evidence: "two acquires of one process count as the same owner",
	Fix: rule.Fix{
		Summary:   "use a new random token for each try",
		Steps:     []string{"keep it with that hold, not with the process or the lock object, and pass it to the hold's renewals, release and clean-up"},
		First:     warnOfNewValue,
		Condition: appendToken,
		By:        rule.Author,
	},
	Example:   rule.Example{Scenario: "clients: 1\nsections: 2\nwork: 8s\nthink: 0s\nfaults: [message: {do: delay, by: 7s, on: releasing}]"},
	Overrides: []string{"enters-without-grant", "unchecked-release", "unchecked-renewal", "waiter-renews-key", "waiter-deletes-key", "fence-repeats"},
	Rules: []rule.Rule{
		rule.On("earlier-try", func(m *question.Removal) *rule.Clue {
			return rule.When(m.CleansUpEarlierTry() && !m.Bare() && !m.Overwrites,
				"the clean-up of an earlier try of %s removed the key of a later try, which had the same token", m.Thread).See(m.Effect)
		}),
		rule.On("earlier-acquire", func(m *question.Removal) *rule.Clue {
			if m.Bare() && !m.SawOwnToken() || m.Overwrites || !removedLaterKey(m) {
				return nil
			}
			checkedOlderKey := m.OutdatedOwnerRead() != nil && !m.ByScript()
			sawNoToken := attempt.IgnoresOwner.Match(m.OwnerCheck())
			return rule.When(true, "an earlier acquire of %s removed the key of a later one", history.Process(m.Thread)).
				See(m.Effect).Unless(m.HasOtherToken() || checkedOlderKey || sawNoToken || m.OutsideAttempts() || m.Effect.HasBorrowedToken())
		}),
		rule.On("renewed-sibling", func(n *question.Renewal) *rule.Clue {
			sent, key := n.Effect.Command(), question.KeyAt(n.Run, n.Effect.At-1)
			if sent == nil || key == nil || key.Locked.Request == nil {
				return nil
			}
			bySibling := n.Foreign() && n.Phase != attempt.Asking && attempt.SameProcess(n.Thread, n.Effect.Owner)
			matches := sent.Token > 0 && sent.Token == key.Locked.Request.Token // so a check of the owner passes
			return rule.When(bySibling && matches, "%s renewed the key of %s, which had the same token", n.Thread, n.Effect.Owner).
				See(n.Effect).Unless(n.Effect.HasBorrowedToken())
		}),
		rule.On("entered-on-sibling", func(a *question.Admission) *rule.Clue {
			key := a.KeyMet()
			if key == nil || !attempt.SameProcess(key.Locked.Client, a.Thread) || a.LastTryFaults().Any() {
				return nil
			}
			// The lock either answered at once, or Redis took its request for the holder's.
			atOnce := a.Acquired.At-a.Asked.At <= a.Header.Prompt()
			return rule.When(atOnce || a.PresentsToken(key.Locked, a.Acquired), "%s entered on the key of %s", a.Thread, key.Locked.Client).
				See(key.Locked).Unless(ignoredToken(a))
		}),
		rule.On("same-fence", func(t *question.Tokens) *rule.Clue { // both passed the owner check that guards the draw
			same := cmp.Or(t.Older.TokenOfSibling(t.Newer.Acquired), t.Newer.TokenOfSibling(t.Newer.Acquired))
			return rule.When(same != nil && t.Disordered(), "%s and %s had the same token", t.Older.Thread, t.Newer.Thread).See(same)
		}),
	},
}

// removedLaterKey reports whether a thread removed the key of its next turn, or used the token of another thread's key.
func removedLaterKey(m *question.Removal) bool {
	if m.Own() {
		return m.Phase != attempt.Holding
	}
	if m.Phase == attempt.Asking || !attempt.SameProcess(m.Thread, m.Effect.Owner) {
		return false
	}
	return m.PresentsToken(m.Victim, m.Effect) || m.TokenOfSibling(m.Effect) != nil
}
