package defect

import (
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
)

var readerForgotten = rule.Entry{
	Name:     "reader-forgotten",
	Mistake:  "the lock forgets a reader that is still working",
	Harm:     "a writer enters beside a reader, after another reader has left or an expiry has passed",
	Evidence: "a reader keeps the writer waiting at first, and no longer does so within its lease",
	Fix: rule.Fix{
		Summary: "give each reader an entry of its own",
		Steps: []string{
			"keep each reader's token in a sorted set, scored by the end of its lease by {server}'s TIME",
			"renew and remove only that entry, stop a reader whose entry is gone, and admit a writer only if no live entry is left",
		},
		Condition: readersInSlot,
		By:        rule.Author,
	},
	Example:   rule.Example{Style: "reader", Scenario: "long-readers"},
	Overrides: []string{"false-alarm", "renewal-stops", "writer-not-alone", "loss-not-reported", "no-deadline"},
	YieldsTo:  []string{"cap"},
	Rules: append(onIntrusion(forgotten),
		rule.On("lost-place", func(a *question.Abort) *rule.Clue {
			if !a.IsReader(a.Thread) || question.Intruder(a.Hold) != nil {
				return nil
			}
			left := otherReaderLeft(a.Hold, a.GaveUp)
			return rule.When(left != nil && a.Remaining > attempt.LongestRenewalPause(a.Life), "reader %s lost its place after another reader had left", a.Thread).See(left)
		}),
	),
}

// forgotten returns a clue if a reader kept a writer out, and then no longer did.
func forgotten(h *attempt.Hold) *rule.Clue {
	entry := question.Intruder(h)
	if !h.IsReader(h.Thread) || entry == nil || !question.KeptOut(h, entry) {
		return nil
	}
	if left := otherReaderLeft(h, entry); left != nil {
		return rule.When(true, "writer %s got in when reader %s had left, although reader %s was still working", entry.Client, left.Client, h.Thread).See(left)
	}
	return rule.When(true, "the lock forgot reader %s %s after it had entered", h.Thread, rule.Span(entry.At-h.Entered.At))
}

// otherReaderLeft returns the last release by another reader between the hold's entry and an event.
func otherReaderLeft(h *attempt.Hold, before *attempt.Event) *attempt.Event {
	left := h.Latest(before.At, attempt.Where("release by a reader other than "+h.Thread, func(e *attempt.Event) bool {
		return e.Client != h.Thread && h.IsReader(e.Client)
	}, history.Releasing))
	if left == nil || left.Seq <= h.Entered.Seq {
		return nil
	}
	return left
}
