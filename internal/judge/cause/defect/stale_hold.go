package defect

import (
	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
)

var staleHold = rule.Entry{
	Name:     "stale-hold",
	Mistake:  "a former holder only renews its lost key, and never acquires it anew",
	Harm:     "nobody gets the free lock once each client has lost it",
	Evidence: "the lock is free, and Redis keeps refusing the token of a key that has ended",
	Fix: rule.Fix{
		Summary: "if {server} refuses a renewal, forget that hold and its deadline, and acquire anew",
		By:      rule.Caller,
	},
	Example:   rule.Example{Style: "claim", Scenario: "clients: 1\nsections: 2\nthink: 40s\nwork: 1s\nwait: 20s\nlimit: 100s"},
	Overrides: []string{"clock-skew"},
	Rules: []rule.Rule{
		rule.On("old-token", func(w *question.Wait) *rule.Clue {
			ended := w.LostHold()
			return rule.When(ended != nil && !w.Asleep(), "%s kept asking with the token of its lost key", w.Thread).See(ended)
		}),
	},
}
