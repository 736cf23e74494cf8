package limit

import (
	"slices"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
)

var lateRequest = rule.Entry{
	Name:     "late-request",
	Harm:     "the key stays for a lease if a request arrives after its client has cleaned up",
	When:     "a request arrives late",
	Evidence: "a delayed request was overtaken by the client's later ones, or took longer than a lease",
	Fix: rule.Fix{
		Summary:   "choose a lease that you can afford to wait for",
		Condition: "it must still outlast your longest work, unless you renew it",
	},
	Overrides: []string{"cut-off"},
	Rules: []rule.Rule{
		rule.On("orphan", func(o *question.Orphan) *rule.Clue {
			if late := o.LateEntry(); late != nil && late.At-late.Sent > o.LeaseTime() {
				return rule.When(true, "a request of %s reached %s after the client had given it up", o.Thread, o.ServerName()).See(late.Delays().Fired(), late)
			}
			if !o.AfterAcquire() && !o.OfEarlierTry() {
				return nil
			}
			delays := o.Locked.Delays()
			if !delays.Any() {
				return nil
			}
			overtaken := slices.ContainsFunc(o.Log().After(delays[0].Fired).UpTo(o.Locked).All(attempt.IsRequest).Events, func(e *attempt.Event) bool {
				return e != o.Locked.Command() && (e.Call == "" || e.Sent > o.Locked.Sent)
			})
			// A client cannot clean up for ever, and one lease is what locks allow for it.
			ancient := o.Locked.At-max(delays[0].Fired.At, o.Locked.Sent) > o.LeaseTime()
			return rule.When(overtaken && o.AfterAcquire() || ancient, "a request of %s reached %s after the client had given it up", o.Thread, o.ServerName()).See(delays.Fired())
		}),
		rule.On("late-renewal", func(o *question.Orphan) *rule.Clue {
			renewed := o.Latest(o.Until, attempt.Is(history.Renewed))
			if !o.AfterAcquire() || renewed == nil || renewed.Seq < o.Locked.Seq || !attempt.SameProcess(renewed.Client, o.Thread) {
				return nil
			}
			// Without the late copy, the key would have expired before its client could reach Redis again.
			delays, firstEnd := renewed.Delays(), o.Locked.At+o.Locked.Dur
			helpless := o.Locked.Dur > 0 && o.FaultsBetween(o.From, firstEnd, attempt.Hindrances...).Spare(o.From, firstEnd) <= o.Bound
			return rule.When(delays.Any() && helpless, "a late request of %s renewed the key of a try that it had given up", o.Thread).See(delays.Fired(), renewed)
		}),
		rule.On("after-release", func(n *question.Renewal) *rule.Clue {
			delays := n.Effect.Delays()
			return rule.When(delays.Any() && !n.Foreign(), "a request of %s reached %s after its release", n.Thread, n.ServerName()).See(delays.Fired())
		}),
	},
}
