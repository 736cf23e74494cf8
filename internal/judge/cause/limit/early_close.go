package limit

import (
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
)

var earlyClose = rule.Entry{
	Name:      "early-close",
	ByCaller:  true,
	Harm:      "the key stays for its lease if the client is closed before the release",
	When:      "a client closes before its release",
	Evidence:  "the caller shut down, or closed the lock or its connections, while it held the lock",
	Fix:       rule.Fix{Summary: "release before you close the client"},
	Overrides: []string{"cap", "clock-skew", "slow-network"},
	Rules: []rule.Rule{
		rule.On("orphan", func(o *question.Orphan) *rule.Clue {
			closed := o.Log().Until(o.Until).Last(attempt.Is(history.Closed))
			if closed == nil || closed.ClosesNothing() {
				return nil
			}
			failedByContext := closed.IsShutdown() && o.AfterRelease() && o.Releasing.HasEndedContext()
			return rule.When(!failedByContext, "%s closed its client before the release", o.Thread).See(closed)
		}),
		rule.On("expiry", func(x *question.Expiry) *rule.Clue {
			return rule.When(attempt.At(x.Closed) < x.Due && !question.Abandoned(x.Hold, x.Due), "%s was shut down while it was working", x.Thread).See(x.Closed)
		}),
		rule.On("abort", func(a *question.Abort) *rule.Clue {
			return rule.When(attempt.At(a.Closed) <= a.GaveUp.At+a.Grace && !question.Abandoned(a.Hold, a.End()), "%s was shut down while it was working", a.Thread).See(a.Closed)
		}),
		rule.On("stay", func(s *question.Stay) *rule.Clue {
			return rule.When(s.JobEnded() && s.Closed.At < s.Due, "%s worked on after the shutdown had cancelled its context", s.Thread).See(s.Closed)
		}),
	},
}
