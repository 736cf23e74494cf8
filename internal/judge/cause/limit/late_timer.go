package limit

import (
	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
)

var lateTimer = rule.Entry{
	Name:     "late-timer",
	Harm:     "a job runs again if a server asks for it after the first run's claim has expired",
	When:     "a server asks after the key has expired",
	Evidence: "a fault held the second client up for longer than the claim lived",
	Fix: rule.Fix{
		Summary:   "put the period into the key, let the claim live for longer than any delay, and make the job idempotent",
		Condition: "old and new code then claim different keys, so between two periods, " + rule.StopOldCode,
	},
	Rules: []rule.Rule{
		rule.On("held-up", func(q *question.Rerun) *rule.Clue {
			late := q.Lateness()
			return rule.When(late.Any() && q.Released() == nil, "%s was held up until the claim of %s had expired", q.Second.Thread, q.First.Thread).See(late.Fired(), q.First.Lost)
		}),
	},
}
