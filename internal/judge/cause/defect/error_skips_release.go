package defect

import (
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
)

var errorSkipsRelease = rule.Entry{
	Name:     "error-skips-release",
	Mistake:  "the caller keeps the lock or its renewals if the work fails",
	Harm:     "after one failed request, others wait for a lease, or for ever if the lock renews",
	Evidence: "a key or a renewal stays after failed work, and not after successful work",
	Fix: rule.Fix{
		Summary: "release the lock also if the work fails",
		Steps:   []string{"run the work in a try block, and stop the renewals and release in its finally block"},
		GoSteps: []string{"right after the acquire has succeeded, defer the release and the end of the renewals"},
		By:      rule.Caller,
	},
	AtCaller: true,
	Example:  rule.Example{Style: "callback", Scenario: "failed-work"},
	Rules: []rule.Rule{
		rule.On("failed-work", func(f *question.FailedWork) *rule.Clue {
			skipped := "stops its renewals"
			if f.KeptKey {
				skipped = "releases"
			}
			return rule.When(!f.KeptKeyAfterCancel(), "%s %s after successful work, but not if %s", f.Thread, skipped, failure(f.Failed)).See(f.Failed, f.Released)
		}),
	},
}

// failure describes failed work. A panic leaves something behind only in a process that lives on.
func failure(e *attempt.Event) string {
	said := "the work " + e.HowWorkFails()
	if e.Detail == history.WorkPanics {
		said += " and the process recovers, as net/http does"
	}
	return said
}
