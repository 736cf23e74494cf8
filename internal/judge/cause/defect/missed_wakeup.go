package defect

import (
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
)

var missedWakeup = rule.Entry{
	Name:     "missed-wakeup",
	Mistake:  "a waiter relies on a message that may never come",
	Harm:     "a waiter sleeps although the lock is free",
	Evidence: "the waiter listens for a message, and does not try for a long time",
	Fix: rule.Fix{
		Summary: "take a message only as a hint to try again",
		Steps:   []string{"try once the subscription is confirmed, after each message, and at least every second, until {time is up}"},
		By:      rule.Author,
	},
	Example:   rule.Example{Style: "subscribed", Scenario: "crash"},
	Overrides: []string{"long-backoff"},
	YieldsTo:  []string{"cut-off"},
	Rules: []rule.Rule{
		rule.On("no-message", func(w *question.Wait) *rule.Clue {
			listens := w.LogOfProcess(w.Thread).Until(w.At).Last(attempt.Where("listens", func(e *attempt.Event) bool {
				return history.Listens(e.Detail) || e.TriedToListen()
			}, history.Command, history.Waiting))
			return rule.When(w.Asleep() && listens != nil, "%s waited for a message that did not come", w.Thread).See(listens)
		}),
	},
}
