package defect

import (
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
)

var retryStorm = rule.Entry{
	Name:     "retry-storm",
	Mistake:  "each failed call repeats its own clean-up in the background",
	Harm:     "in an outage, the load on Redis and the pool grows with every failed request",
	Evidence: "one process repeats the clean-up of more than 20 calls at once",
	Fix: rule.Fix{
		Summary: "stop retrying the clean-up of a failed try after an error reply",
		Steps: []string{
			"after such a reply{refusals}, retry only if the try did set the key",
			"after a timeout or a broken connection, retry at pauses of up to 1 s, for at most one lease",
		},
		By: rule.Author,
	},
	Example: rule.Example{Scenario: "refused-tries"},
	Rules: []rule.Rule{
		rule.On("storm", func(b *question.Breach) *rule.Clue {
			return rule.When(b.Property == "storm", "%s", b.Text).Blame(b.ProofLog.Last(attempt.Is(history.Command)))
		}),
	},
}
