package defect

import (
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
)

var dataInKey = rule.Entry{
	Name:     "data-in-key",
	Mistake:  "the lock's key is also used for other data",
	Harm:     "the write replaces the token and the expiry, so the release fails and the key may stay for ever",
	Evidence: "in a run without faults, a holder replaces the value of its key, and its release then leaves the key; or the key has the wrong type",
	Fix: rule.Fix{
		Summary:   "use another key for the data, and leave the lock's key to the lock",
		Condition: "old code still looks for the data in the lock's key, so " + rule.StopOldCode,
		By:        rule.Caller,
	},
	Example:   rule.Example{Scenario: "clients: 2\nsections: 1\nthink: 0s\nwork: 1s"},
	Overrides: []string{rule.AllLimits, "acquire-leaves-key", "release-leaves-key", "renewal-drops-expiry", "renewal-retakes-key", "unchecked-release", "unchecked-renewal", "non-atomic-acquire", "waiter-renews-key"},
	Rules: []rule.Rule{
		rule.On("standing-key", func(o *question.StandingKey) *rule.Clue { return wroteData(o.Locked) }),
		rule.On("orphan", func(o *question.Orphan) *rule.Clue { return wroteData(o.Locked) }),
		rule.On("overwrite", func(m *question.Removal) *rule.Clue {
			overwrote := m.Traits().WritesData && m.Overwrites && m.Phase == attempt.Releasing
			return rule.When(overwrote, "%s wrote its data over the key of %s", m.Thread, m.Effect.Owner).See(m.Effect)
		}),
		rule.On("renewal", func(n *question.Renewal) *rule.Clue {
			if key := question.KeyAt(n.Run, n.Effect.At); key != nil {
				return wroteData(key.Locked)
			}
			return nil
		}),
		rule.On("wrong-type", func(m *question.MixedKey) *rule.Clue {
			return rule.When(true, "two kinds of value share the key: %s wrote one, and a command for another then failed with WRONGTYPE", m.Write.Client).See(m.Write, m.Errored)
		}).WithFix(rule.Fix{Summary: "give each kind of lock or data a key prefix of its own", Condition: rule.RenamedKey}),
	},
}

// wroteData returns the write that put data into the key of a grant. That write may have created the key.
func wroteData(locked *attempt.Event) *rule.Clue {
	if locked == nil || !locked.Attempt.Run.Traits().WritesData {
		return nil
	}
	write := locked
	if locked.Phase == attempt.Asking {
		next := locked.Attempt.Log().After(locked)
		write = next.UpTo(next.First(attempt.EndsKeyOf(locked.Client))).First(attempt.By(locked.Client, history.Rewritten))
	}
	return rule.When(write != nil, "%s wrote its data to the lock's key", locked.Client).See(write).Blame(write)
}
