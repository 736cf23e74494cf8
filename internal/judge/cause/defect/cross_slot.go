package defect

import (
	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
)

// A script's undeclared key of another slot works, as on a Cluster of one shard, and gets only a note. If the client itself
// refuses the keys of a renewal and the lock ignores that, the lock seems not to renew.
var crossSlot = rule.Entry{
	Name:     "cross-slot",
	Mistake:  "one request uses keys of different slots, which Redis Cluster refuses",
	Harm:     "the lock cannot be taken, renewed or released on a Cluster",
	Evidence: "the Cluster answers CROSSSLOT, or its client refuses the keys",
	Fix: rule.Fix{
		Summary:   "keep all keys of the lock in one slot",
		Steps:     []string{"name each further key <key>:{<key>}:NAME, with the braces"},
		Condition: "if you rename a counter of fencing tokens, start the new one above the last token",
		By:        rule.Author,
	},
	Example: rule.Example{Scenario: "clients: 2\nsections: 1\nwork: 1s", Style: "cluster"},
	Rules: []rule.Rule{
		rule.On("refused", func(m *question.MixedSlots) *rule.Clue {
			return rule.When(true, "a request of %s failed, because its keys are in different slots", m.Refusal.Client).See(m.Refusal)
		}),
	},
}
