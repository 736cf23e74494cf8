package defect

import (
	"cmp"
	"strings"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
)

var sharedToken = rule.Entry{
	Name:     "shared-token",
	Mistake:  "two clients use the same token",
	Harm:     "clients mistake each other's key for their own",
	Evidence: "two clients store or present the same value",
	Fix: rule.Fix{
		Summary: "use a new random token for each try",
		Steps:   []string{"generate 16 random bytes, store them in the key, and compare them in the scripts that renew and release"},
		GoSteps: []string{
			"generate 16 random bytes, store them in the key, and compare them in the scripts that renew and release",
			"if your token comes from the host, the process or a package variable, set Strategy.Processes or use live mode; otherwise all clients share those",
		},
		SpecStep:  "store TOKEN, and compare it in each step, as in " + specAcquire + " and " + specRelease,
		First:     warnOfNewValue,
		Condition: appendToken,
		By:        rule.Author,
		Edits:     []rule.Edit{rule.EditAcquire},
	},
	AdmitsAll: true,
	Cures:     []string{"reused-token"},
	Example:   rule.Example{Scenario: "clients: 2\nsections: 1\nthink: 0s\nwork: 1s"},
	Overrides: []string{"enters-without-grant", "fence-repeats", "reused-token", "unchecked-release", "unchecked-renewal", "waiter-renews-key", "non-atomic-acquire", "unchecked-held"},
	YieldsTo:  []string{"lost-counter"},
	Rules: []rule.Rule{
		rule.On("entered", func(a *question.Admission) *rule.Clue {
			if a.OutdatedCheck() != nil { // random tokens would not have kept it out
				return nil
			}
			same := a.TokenOfOtherProcess(a.Entered)
			if key := question.KeyAt(a.Run, a.Acquired.At); same == nil && key != nil {
				same = a.ComparedToken(key.Locked)
			}
			joined := a.Log().After(a.Asked).UpTo(a.Entered).Last(attempt.By(a.Thread, history.Joined, history.Renewed))
			if joined != nil && joined.Kind == history.Joined && !attempt.SameProcess(a.Thread, joined.Owner) {
				same = joined
			}
			enteredOnError := joined == nil && a.LastTryFaults().Any()
			return rule.When(same != nil && !enteredOnError, "%s and the holder had the same token", a.Thread).See(same).Unless(ignoredToken(a))
		}),
		rule.On("removed", func(m *question.Removal) *rule.Clue {
			if m.Own() || m.Bare() || m.Overwrites {
				return nil
			}
			same := cmp.Or(m.TokenOfOtherProcess(m.Effect), m.LaterSharedToken(m.Effect))
			said, reset := "%s and %s stored the same value", counterReset(m)
			if reset != nil {
				said += " after " + m.ServerName() + " had lost data; that sets back a counter from which a script draws tokens"
			}
			return rule.When(same != nil, said, m.Thread, m.Effect.Owner).
				See(same, reset, m.Effect).Unless(attempt.IgnoresOwner.Match(m.OwnerCheck()) || m.OutsideAttempts() || m.Effect.HasBorrowedToken())
		}),
		rule.On("renewed", func(n *question.Renewal) *rule.Clue {
			same := n.TokenOfOtherProcess(n.Effect)
			sent := n.Log().After(n.Asked).UpTo(n.Effect)
			bare := attempt.IsExpire.Match(sent.Last(attempt.IsRequest)) && sent.CheckThenAct(attempt.IsExpire) == nil
			return rule.When(same != nil && n.Foreign() && !bare, "%s and %s stored the same value", n.Thread, n.Effect.Owner).
				See(same, n.Effect).Unless(attempt.IgnoresOwner.Match(sent.CheckThenAct(attempt.IsExpire)) || n.VacancyCheck() != nil || n.Effect.HasBorrowedToken())
		}),
		rule.On("same-fence", func(t *question.Tokens) *rule.Clue { // both passed the owner check that guards the draw
			same := cmp.Or(t.Newer.TokenOfOtherProcess(t.Newer.Acquired), t.Older.TokenOfOtherProcess(t.Older.Acquired))
			return rule.When(same != nil && t.Disordered(), "%s and %s had the same token", t.Older.Thread, t.Newer.Thread).See(same)
		}),
		rule.On("still-held", func(a *question.Assurance) *rule.Clue {
			same := a.TokenOfOtherProcess(a.Checked)
			return rule.When(same != nil, "%s and the holder had the same token", a.Thread).See(same)
		}),
	},
}

// ignoredToken reports whether the client would have entered with any token: after a refusal, or by a plain SET.
func ignoredToken(a *question.Admission) bool {
	return question.IsRefusedSet(a.LastTry()) || a.VacancyCheck() != nil
}

// counterReset returns the loss of data between the two grants of a removal, if a script with a second key has made the
// token. Otherwise it returns nil.
func counterReset(m *question.Removal) *attempt.Event {
	grant := m.Victim.Command()
	if grant == nil || m.Asked == nil {
		return nil
	}
	if madeByScript := grant.Token == 0 && strings.Contains(grant.Keys, ","); !madeByScript {
		return nil
	}
	return m.LastFaultOn("", m.Asked.At, grant.At, chaos.LosesData)
}
