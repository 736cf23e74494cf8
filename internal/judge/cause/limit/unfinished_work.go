package limit

import (
	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
)

var unfinishedWork = rule.Entry{
	Name:     "unfinished-work",
	Harm:     "the next holder repeats what an interrupted one had done, but not yet recorded",
	When:     "a holder stops between two steps of its work",
	Evidence: "the application broke its rule after a client that had used the record crashed, failed, was cut off or was cancelled",
	Fix:      rule.Fix{Summary: "make the effect idempotent, for example with an idempotency key or a unique constraint, or commit it in one transaction with its record"},
	Rules: []rule.Rule{
		rule.On("interrupted", func(q *question.BrokenRule) *rule.Clue {
			interruption, use := q.Interruption()
			if interruption == nil {
				return nil
			}
			return rule.When(true, "%s was interrupted after it had used %q", use.Thread, use.Access.Text).See(interruption)
		}),
	},
}
