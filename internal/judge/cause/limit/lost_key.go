package limit

import (
	"cmp"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
)

// No observer watches an old primary, so each violation near one of its answers gets this cause.
var lostKey = rule.Entry{
	Name:       "lost-key",
	Harm:       "two holders if Redis loses the key in a failover, a restart or an eviction",
	When:       "Redis loses the key (as in a failover)",
	MeasuredBy: "eviction",
	Evidence:   "an eviction, restart or failover took the key, brought an old one back, or left two primaries; after a planned failover, the old one confirms renewals for about 10 s; maxmemory-policy noeviction prevents only the first",
	Fix: rule.Fix{
		Summary:       "keep a constraint in the database, or use fencing tokens that do not come from Redis",
		FencedSummary: "keep a constraint in the database, or get the tokens from it",
	},
	Overrides: []string{"cap", "clock-skew", "cut-off", "late-request", "unfinished-work"},
	Rules: []rule.Rule{
		rule.On("two-primaries", func(t *question.TwoPrimaries) *rule.Clue {
			return rule.When(true, "after a failover, the old primary still answered %s", t.Answered.Client).See(t.Answered)
		}),
		rule.On("lost-record", func(q *question.BrokenRule) *rule.Clue {
			loss := q.DataLoss()
			return rule.When(loss != nil, "%s may have lost what the application had recorded in it", q.ServerName()).See(loss)
		}),
		rule.On("early-end", func(x *question.EarlyEnd) *rule.Clue {
			lost := x.Struck(chaos.LosesKey)
			return rule.When(lost.Any(), "%s lost the key of %s", x.ServerName(), x.Thread).See(lost.Fired())
		}),
		rule.On("abort", func(a *question.Abort) *rule.Clue {
			lost := a.Struck(chaos.LosesKey)
			return rule.When(a.Partial() && lost.Any(), "%s lost the key of %s", a.ServerName(), a.Thread).See(lost.Fired())
		}),
		rule.On("lost-grant", func(a *question.Admission) *rule.Clue {
			lost := a.FaultsBetween(a.Asked.At, cmp.Or(a.Entered, a.Acquired).At, chaos.LosesKey, chaos.SkewsClock)
			return rule.When(a.Header.Servers > 1 && lost.Any() && !a.WasRefused(), "a server lost the key that it had granted to %s", a.Thread).See(lost.Fired())
		}),
		rule.On("restored-key", func(o *question.Orphan) *rule.Clue {
			restored := o.Locked.RestoredBy()
			return rule.When(restored.Any(), "a failover brought back an old key of %s", o.Thread).See(restored.Fired())
		}),
	},
}
