package defect

import (
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
)

var readersTakeTurns = rule.Entry{
	Name:     "readers-take-turns",
	Mistake:  "a reader is refused because of another reader",
	Harm:     "readers wait for each other, as if they were writers",
	Evidence: "a reader waits while one other reader holds the lock, and no writer has asked",
	Fix: rule.Fix{
		Summary: "refuse a reader only for a writer",
		Steps: []string{
			"in the same script, add its token to a sorted set, scored by the end of its lease by {server}'s TIME",
			"admit a writer only if no live entry is left",
		},
		Condition: readersInSlot,
		By:        rule.Author,
	},
	Example:   rule.Example{Style: "reader", Scenario: "readers-share"},
	Overrides: []string{"livelock"},
	Rules: []rule.Rule{
		rule.On("reader-waits", func(w *question.Wait) *rule.Clue {
			entry := w.ProofLog.First(attempt.Is(history.Entered))
			if entry == nil || entry.Client == w.Thread || entry.At > w.From || !w.IsReader(entry.Client) {
				return nil
			}
			return rule.When(w.IsReader(w.Thread), "reader %s waited for reader %s", w.Thread, entry.Client)
		}),
	},
}
