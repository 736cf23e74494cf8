package limit

import (
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
)

// OwnOrder names the rule of lock-order for an order that the tested code has chosen, and no scenario.
const OwnOrder = "own-order"

var lockOrder = rule.Entry{
	Name:      "lock-order",
	ByCaller:  true,
	Harm:      "clients that take two keys in opposite orders wait for each other",
	When:      "two keys are taken in opposite orders",
	Evidence:  "the scenario or the tested code has opposite orders, and a client keeps one key while it waits for another",
	Fix:       rule.Fix{Summary: "take keys in one agreed order"},
	Overrides: []string{"forbidden-command"},
	Rules: []rule.Rule{
		rule.On("orphan", func(o *question.Orphan) *rule.Clue {
			return rule.When(mayDeadlock(o.Run) && o.WaitsForAnotherKey(), "%s kept one key while it waited for another", o.Thread)
		}),
		rule.On("wait", func(w *question.Wait) *rule.Clue {
			// Only the first key is watched, so another one may be taken.
			return rule.When(mayDeadlock(w.Run), "%s needed %d keys at once", w.Thread, w.Header.Keys)
		}),
		rule.On(OwnOrder, func(k *question.KeyOrder) *rule.Clue {
			one, other := k.Deadlock()
			if one == nil {
				return nil
			}
			return rule.When(true, "%s and %s each took one key, and waited for the other's while their leases ran; the tested code chose that order",
				one.Taken.Attempt.Thread, other.Taken.Attempt.Thread).See(one.Taken, other.Taken, one.LastTry, other.LastTry).Blame(one.FirstTry)
		}).WithFix(rule.Fix{Summary: "sort the keys, and take them in that order"}),
	},
}

// mayDeadlock reports whether clients take several keys in opposite orders. A history before version 4
// does not give the order.
func mayDeadlock(r *attempt.Run) bool {
	return r.Header.Keys > 1 && !r.Header.Independent && r.Header.KeyOrder != history.SameOrder
}
