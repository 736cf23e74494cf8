package defect

import (
	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
)

var stickyError = rule.Entry{
	Name:     "sticky-error",
	Mistake:  "a client still cannot acquire after a fault or an error is over",
	Harm:     "acquires keep failing after Redis has recovered",
	Evidence: "a healthy client is refused again and again, at once, with an old error or on a dead connection",
	Fix: rule.Fix{
		Summary: "let each acquire ask {server} again, on a working connection",
		Steps: []string{
			"keep no error, broken connection or broken subscription for the next acquire; connect or subscribe anew",
			"{reconnect}",
		},
		By: rule.Author,
	},
	Example:   rule.Example{Scenario: "clients: 2\nsections: 2\nwork: 10s\nlimit: 1m\nfaults: [refuse: {error: OOM, for: 1s, at: 4s, commands: [evalsha]}]"},
	Overrides: []string{"long-backoff", "missed-wakeup"},
	YieldsTo:  []string{"cut-off"},
	Rules: []rule.Rule{
		rule.On("repeated-error", func(w *question.Wait) *rule.Clue {
			failed := w.Log.All(attempt.Where("refused in time", func(e *attempt.Event) bool { return !e.HasEndedContext() }, history.Refused)).Events
			earlier := w.LastFaultOn(w.Thread, 0, w.From, chaos.Blocks)
			if len(failed) < attempt.Pattern || (history.Busy(failed[1].Event) && !w.Traits().Waits) {
				return nil
			}
			return rule.When(earlier != nil, "%d acquires of %s failed after the fault was over", len(failed), w.Thread).
				See(earlier).ProvenIf(w.Run, repeatsError(w, earlier, failed[len(failed)-1]))
		}),
		rule.On("dead-connection", func(w *question.Wait) *rule.Clue {
			dead := w.DeadConnection()
			return rule.When(dead.Any(), "%s kept using a dead connection", w.Thread).See(dead.Fired()).Unless(w.SleptBeforeRefusal())
		}),
		rule.On("late-timeout", func(w *question.Wait) *rule.Clue {
			refused, waited := w.LateTimeout()
			if refused == nil {
				return nil
			}
			return rule.When(w.Asleep(), "%s waited %s for a reply on a dead connection", w.Thread, rule.Span(waited)).
				See(refused.Attempt.AcquireFaults().Fired(), refused)
		}).OfTimeout().WithFix(rule.Fix{
			Summary: "give up a silent connection after a few seconds",
			Steps:   []string{"give each request a timeout of at most 3 s, and connect anew after it", "{reconnect}"},
			By:      rule.Caller,
		}),
		rule.On("dead-task", func(d *question.DeadTask) *rule.Clue {
			return rule.When(true, "%q ended a thread or task of %s, which never asked %s again", d.Raised.Text, history.Process(d.Raised.Client), d.ServerName()).See(d.Raised)
		}).WithFix(rule.Fix{
			Summary: "keep the {thread} that takes the lock alive after an error",
			Steps:   []string{"inside its loop, catch each error of the acquire, the work and the release; report it, and go on with the next turn"},
		}),
	},
}

// repeatsError reports whether a refusal has the error that its process got from a fault, although Redis
// has answered with none during the wait.
func repeatsError(w *question.Wait, fault, refusal *attempt.Event) bool {
	if fault == nil || refusal.Detail == history.NotAcquired || w.Log.First(attempt.Is(history.Errored)) != nil {
		return false
	}
	first := w.LogOfProcess(w.Thread).After(fault).First(attempt.Is(history.Refused))
	return refusal.HasNetworkError() || first != nil && first.Text == refusal.Text
}
