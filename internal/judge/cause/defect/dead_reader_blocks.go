package defect

import (
	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
)

var deadReaderBlocks = rule.Entry{
	Name:     "dead-reader-blocks",
	Mistake:  "a dead reader's share of the lock does not expire",
	Harm:     "no writer gets the lock after a reader has died, for as long as other readers come",
	Evidence: "a client is refused although nobody holds the lock and the dead reader's lease is over",
	Fix: rule.Fix{
		Summary: "give each reader an expiry of its own",
		Steps: []string{
			"keep each reader's token in a sorted set, scored by the end of its lease by {server}'s TIME",
			"let a reader renew only its own entry, and let the writer's script first drop the expired entries",
		},
		Condition: readersInSlot,
		By:        rule.Author,
	},
	Example: rule.Example{Style: "writer", Scenario: "dead-reader"},
	Rules: []rule.Rule{
		rule.On("dead-reader", func(w *question.Wait) *rule.Clue {
			died := question.DeadReader(w.Run, w.From)
			if died == nil || w.Property != "stuck" || w.Asleep() {
				return nil
			}
			return rule.When(true, "reader %s still kept %s out %s after its death", died.Client, w.Thread, rule.Span(w.At-died.At)).See(died)
		}),
	},
}
