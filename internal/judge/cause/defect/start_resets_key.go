package defect

import (
	"github.com/lockchaos/simrun/internal/judge/attempt"
	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
)

var startResetsKey = rule.Entry{
	Name:     "start-resets-key",
	Mistake:  "a process deletes or resets the lock's key when it starts",
	Harm:     "two holders whenever a process starts during another's work, as in a rolling deploy",
	Evidence: "the code that loads or makes the lock changes the key of another client",
	Fix: rule.Fix{
		Summary: "leave an existing key alone when a process starts",
		Steps:   []string{"remove that reset, and leave the key of a dead holder to its expiry"},
		By:      rule.Caller,
	},
	AtCaller:  true,
	Example:   rule.Example{Scenario: "late-start"},
	Overrides: []string{"data-in-key", "unchecked-release", "unchecked-renewal", "waiter-deletes-key", "waiter-renews-key"},
	Rules: []rule.Rule{
		rule.On("removed", func(m *question.Removal) *rule.Clue { return resetAtStart(m.Effect, m.Effect.Owner) }),
		rule.On("new-expiry", func(n *question.Renewal) *rule.Clue { return resetAtStart(n.Effect, n.Effect.Owner) }),
		rule.On("permit", func(x *question.EarlyEnd) *rule.Clue { return resetAtStart(x.Permit().Ended, x.Thread) }),
	},
}

// resetAtStart returns the clue if the start of another process made a change to a holder's key. change may be nil.
func resetAtStart(change *attempt.Event, holder string) *rule.Clue {
	if !change.SentAtStart() || change.Client == "" || attempt.SameProcess(change.Client, holder) {
		return nil
	}
	return rule.When(true, "the start of %s reset the key of %s", change.Client, holder).See(change).Blame(change)
}
