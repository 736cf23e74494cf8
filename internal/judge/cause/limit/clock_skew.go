package limit

import (
	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
)

var clockSkew = rule.Entry{
	Name:       "clock-skew",
	Harm:       "a key expires early or late if Redis's clock jumps or drifts",
	When:       "Redis's clock jumps",
	MeasuredBy: "clock-jump",
	Evidence:   "a clock fault hit Redis during the key's life",
	Fix: rule.Fix{
		Summary:       "keep the server's clock accurate, so that it neither drifts nor jumps; use fencing tokens",
		FencedSummary: "keep the server's clock accurate, so that it neither drifts nor jumps",
	},
	Overrides: []string{"cap"},
	Rules: []rule.Rule{
		rule.On("early-end", func(x *question.EarlyEnd) *rule.Clue {
			skew := x.Struck(chaos.SkewsClock)
			return rule.When(skew.Any(), "%s's clock ended the key of %s early", x.ServerName(), x.Thread).See(skew.Fired())
		}),
		rule.On("abort", func(a *question.Abort) *rule.Clue {
			skew := a.Struck(chaos.SkewsClock)
			return rule.When(skew.Any() && (a.Partial() || a.Life > a.LeaseTime()), "%s's clock changed the life of %s's key", a.ServerName(), a.Thread).See(skew.Fired())
		}),
		rule.On("long-life", func(o *question.StandingKey) *rule.Clue {
			skew := o.FaultsOn("", o.Set.At, o.Until, chaos.SkewsClock)
			return rule.When(skew.Any() && !o.Endless() && !o.TooLong(o.Traits().Lease), "%s's clock kept the key of %s alive", o.ServerName(), o.Locked.Client).See(skew.Fired())
		}),
		rule.On("wait", func(w *question.Wait) *rule.Clue {
			// The history shows neither the keys of some locks, nor the times in a queue.
			hidden := !w.Keyed() || w.Spread || !w.Asleep() && w.IgnoredFreeKey() == nil
			skew := w.FaultsOn("", w.From-w.LongestLockOut(), w.At, chaos.SkewsClock)
			return rule.When(skew.Any() && hidden, "%s's clock was wrong while %s waited", w.ServerName(), w.Thread).See(skew.Fired())
		}),
	},
}
