package defect

import (
	"github.com/lockchaos/simrun/internal/judge/attempt"
	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
)

var writerNotAlone = rule.Entry{
	Name:     "writer-not-alone",
	Mistake:  "the lock admits a writer and a reader at the same time",
	Harm:     "a writer and a reader hold the lock at once",
	Evidence: "one side enters without waiting for the other, whose lease has not ended",
	Fix: rule.Fix{
		Summary: "check for the other side and enter in one script",
		Steps: []string{
			"admit a reader only if no writer holds the key, and a writer only if no other writer and no live reader does",
			"give each reader an entry with its own expiry",
		},
		Condition: readersInSlot,
		By:        rule.Author,
	},
	Example:   rule.Example{Style: "writer", Scenario: "read-write"},
	Overrides: []string{"false-alarm", "no-deadline", "renewal-stops", "renewal-under-acquire-context", "loss-not-reported"},
	YieldsTo:  []string{"cap"},
	Rules:     onIntrusion(intruded),
}

// intruded returns a clue if the other side entered during the hold.
func intruded(h *attempt.Hold) *rule.Clue {
	entry := question.Intruder(h)
	if entry == nil {
		return nil
	}
	sides := "reader %s entered beside writer %s"
	if h.IsReader(h.Thread) {
		sides = "writer %s entered beside reader %s"
	}
	checksReaders := h.IsReader(h.Thread) && question.KeptOut(h, entry)
	if died := question.DeadReader(h.Run, entry.At); died != nil {
		return rule.When(true, sides+", after reader %s had died", entry.Client, h.Thread, died.Client).See(died).Unless(checksReaders)
	}
	return rule.When(true, sides, entry.Client, h.Thread).Unless(checksReaders)
}
