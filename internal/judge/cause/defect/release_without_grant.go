package defect

import (
	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
	"github.com/lockchaos/simrun/internal/judge/check"
)

// In Go, it shows only if the release sends a request, or if a library's error says that the lock is not held.
var releaseWithoutGrant = rule.Entry{
	Name:     "release-without-grant",
	Mistake:  "the caller releases a lock that it did not get",
	Harm:     "each request that finds the lock taken ends with the release's error",
	Evidence: "a handler is refused, and returns the error of its release",
	Fix: rule.Fix{
		Summary: "release only after the acquire has succeeded",
		Steps:   []string{"acquire before the try block, and leave if that fails"},
		GoSteps: []string{"return if the acquire fails, and defer the release only after that"},
		By:      rule.Caller,
	},
	Example: rule.Example{Style: "callback", Scenario: "failed-work"},
	Rules: []rule.Rule{
		rule.On("stray-release", func(f *question.Misbehaviour) *rule.Clue {
			return rule.When(f.Class == check.StrayRelease, "%s", f.Detail)
		}),
	},
}
