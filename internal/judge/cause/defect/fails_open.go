package defect

import (
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
)

var failsOpen = rule.Entry{
	Name:     "fails-open",
	Mistake:  "the acquire treats a failed request as a grant",
	Harm:     "everybody enters while Redis is in trouble",
	Evidence: "a fault hits the acquire, and the client enters without the key",
	Fix: rule.Fix{
		Summary: "treat any error of the acquire as \"not acquired\": return it, or try again",
		By:      rule.Caller,
	},
	Example:   rule.Example{Scenario: "failed-acquire"},
	Overrides: []string{"enters-without-grant"},
	YieldsTo:  []string{"lost-key"},
	Rules: []rule.Rule{
		rule.On("failed-try", func(a *question.Admission) *rule.Clue {
			said := "%s entered without the key after a fault had hit its acquire"
			sawError, known := a.LastTryFailed()
			if sawError {
				said = "%s entered after its request had failed"
			}
			clue := rule.When(a.LastTryFaults().Any(), said, a.Thread).See(a.LastTryFaults().Fired())
			if failed := a.LastAcquireSend(); failed != nil && failed.Call == history.InAcquire && failed.Site != nil {
				clue.Blame(failed)
			}
			return clue.Unless(a.SkippedRedis() || known && !sawError)
		}),
	},
}
