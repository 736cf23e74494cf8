package defect

import (
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
)

const waitForWork = "wait for the end of the work before you release, because work goes on if its caller only returns; " +
	"to end it early, abort it by its signal, context or task, and still wait for it"

var earlyRelease = rule.Entry{
	Name:     "early-release",
	Mistake:  "the lock removes its key before its holder has finished",
	Harm:     "two holders, because the lock frees its key while the holder works",
	Evidence: "the holder's own process removes the key before the last release",
	Fix: rule.Fix{
		Summary: "remove the key only when the holder leaves",
		Steps: []string{
			"count the holder's entries, and stop the renewals and release at the last one",
			"let a clean-up remove only the token of its own try",
		},
		By: rule.Author,
	},
	AdmitsAll: true,
	Example:   rule.Example{Style: "reentrant", Scenario: "reentrant"},
	Overrides: []string{"unchecked-release"},
	Rules: []rule.Rule{
		rule.On("own-removal", func(m *question.Removal) *rule.Clue {
			isPlainRelease := m.Entered != nil && m.HasOwnersToken() && m.Requests().UpTo(m.Entered).First(attempt.HasMishap) == nil
			isNested := m.Log().After(m.Entered).UpTo(m.Left).First(attempt.Is(history.Reentered)) != nil
			return rule.When(m.Own() && m.Phase == attempt.Holding, "%s removed its key while it was working", m.Thread).
				See(m.Effect).Advise(isPlainRelease && !isNested, waitForWork).
				Unless(m.Effect.SetsZeroTTL() || m.OutsideAttempts())
		}),
		rule.On("before-work", func(h *question.EmptyHold) *rule.Clue {
			return rule.When(true, "%s got the key, and released it before its work began", h.Grant.Client).See(h.Grant, h.Removal)
		}).WithFix(rule.Fix{
			Summary: "hold the lock until the work has ended",
			Steps:   []string{"move all of the work between the acquire and the release, and wait there for its end"},
		}),
	},
}
