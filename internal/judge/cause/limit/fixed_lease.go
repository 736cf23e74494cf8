package limit

import (
	"github.com/lockchaos/simrun/internal/judge/attempt"
	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
)

var fixedLease = rule.Entry{
	Name:     "fixed-lease",
	Harm:     "work that outlasts the lease is rolled back",
	Measured: true,
	Evidence: "the lock never renews, and stops its holder in time",
	Fix:      rule.Fix{Summary: "choose a lease above your longest work, or renew it"},
	Rules: []rule.Rule{
		rule.On("expiry", func(x *question.Expiry) *rule.Clue {
			t := x.Traits()
			return rule.When(!t.Renews && !t.NeedsContext && t.Times, "%s's work outlasted its only lease", x.Thread)
		}),
		rule.On("abort", func(a *question.Abort) *rule.Clue {
			t := a.Traits()
			ending := a.Remaining <= attempt.LongestRenewalPause(a.Life) || a.Hindrances.Any() || a.Partial()
			return rule.When(!t.Renews && !t.NeedsContext && ending, "%s's work outlasted its only lease", a.Thread)
		}),
	},
}
