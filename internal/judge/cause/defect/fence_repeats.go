package defect

import (
	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
)

var fenceRepeats = rule.Entry{
	Name:     "fence-repeats",
	Mistake:  "a later holder's fencing token is not greater than an earlier one",
	Harm:     "the store cannot distinguish holders, or refuses the rightful one",
	Evidence: "a later holder gets a token that is not greater, although Redis kept its data",
	Fix: rule.Fix{
		Summary: "draw each fencing token from a counter that stays",
		Steps: []string{
			"call INCR in a script that takes the key or checks its owner",
			"give the counter a key of its own that never expires and is never deleted, and declare that key in {keeps}",
		},
		SpecStep:  "count in a key that no step expires or deletes, as in " + specFence + ", with `keeps: KEY:{KEY}:fence`",
		Condition: counterInSlot,
		By:        rule.Author,
		Edits:     []rule.Edit{rule.EditFence},
	},
	Example:  rule.Example{Style: "fenced", Scenario: "expiry"},
	YieldsTo: []string{"lost-counter"},
	Rules: []rule.Rule{
		rule.On("disorder", func(t *question.Tokens) *rule.Clue {
			return rule.When(t.Disordered(), "%s got the token %d after %d", t.Newer.Thread, t.Newer.Acquired.Fence, t.Older.Acquired.Fence).
				Unless(t.DrawnAfterLoss() != nil) // the counter may have grown all along
		}),
	},
}
