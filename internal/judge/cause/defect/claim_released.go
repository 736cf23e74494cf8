package defect

import (
	"github.com/lockchaos/simrun/internal/judge/attempt"
	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
)

var claimReleased = rule.Entry{
	Name:     "claim-released",
	Mistake:  "a periodic job deletes its claim when it ends",
	Harm:     "a server whose timer fires a little later runs the job again",
	Evidence: "the first run of a period removed its key, and another client then took it",
	Fix: rule.Fix{
		Summary:   "leave the key to expire when the job ends",
		SpecStep:  "leave the key to expire: write a release that changes nothing, such as `release: EXISTS KEY`",
		Condition: "its TTL must be longer than the largest difference between your servers' timers, and shorter than the period minus that difference and the job's duration",
		By:        rule.Caller,
	},
	Example: rule.Example{Style: "claim", Scenario: "periodic-job"},
	Rules: []rule.Rule{
		rule.On("released", func(q *question.Rerun) *rule.Clue {
			removal := q.Released()
			if first := q.First; removal == nil && !first.Keyed() { // the release's request stands in for its effect
				sent := first.ReleaseRequests().Oldest()
				undisturbed := first.FirstFault() == nil && attempt.At(first.Released) < q.Second.Acquired.At
				if sent != nil && undisturbed && q.Second.Acquired.At < first.Due-first.Drift() {
					removal = sent
				}
			}
			return rule.When(removal != nil, "%s gave up its claim, and %s asked later in the same period", q.First.Thread, q.Second.Thread).
				See(removal, q.Second.Asked).Blame(removal)
		}),
	},
}
