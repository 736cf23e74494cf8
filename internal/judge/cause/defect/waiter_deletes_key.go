package defect

import (
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
)

// A lock that deletes an older version's key without a TTL gets this name too.
var waiterDeletesKey = rule.Entry{
	Name:     "waiter-deletes-key",
	Mistake:  "an acquire deletes the key of another holder",
	Harm:     "a client that fails to get the lock removes the holder's key",
	Evidence: "an acquire removes another client's key within its lease",
	Fix: rule.Fix{
		Summary: "release only after a grant, and leave every other key to its expiry",
		Steps: []string{
			"after a failed try, delete the key only by a script that checks that try's own token",
			"store that token by the same command that takes the key",
		},
		SpecStep: "leave another client's key to its expiry, as in " + specAcquire + "; clean-up runs the release, so that must check the token too",
		First:    warnOfNewValue,
		By:       rule.Author,
		Edits:    []rule.Edit{rule.EditAcquire},
	},
	Example:   rule.Example{Scenario: "clients: 2\nsections: 1\nthink: 0s\nwork: 5s\nfaults: [refuse: {error: OOM, for: 1s, at: 1s, commands: [evalsha]}]"},
	Overrides: []string{"crossed-grant"},
	YieldsTo:  []string{"forbidden-command"},
	Rules: []rule.Rule{
		rule.On("foreign-key", func(m *question.Removal) *rule.Clue {
			return rule.When(m.Phase == attempt.Asking, "%s removed the key of %s while it asked for the lock", m.Thread, m.Effect.Owner).
				See(m.Effect).Unless(m.Own() || m.Overwrites || m.OutsideAttempts())
		}),
		rule.On("foreign-entry", func(x *question.EarlyEnd) *rule.Clue {
			removed := x.TakenAway()
			if !removed.SentIn(history.InAcquire) {
				return nil
			}
			return rule.When(true, "%s removed the entry of %s while it asked for a permit", removed.Client, x.Thread).See(removed).Blame(removed)
		}),
	},
}
