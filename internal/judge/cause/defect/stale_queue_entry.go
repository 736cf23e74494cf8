package defect

import (
	"cmp"
	"slices"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
)

var staleQueueEntry = rule.Entry{
	Name:     "stale-queue-entry",
	Mistake:  "a waiter that has left keeps its place in the queue",
	Harm:     "everybody waits behind a client that has left the queue",
	Evidence: "waiters are refused a free lock after another acquire failed, or its client fell silent",
	Fix: rule.Fix{
		Summary: "remove a waiter from the queue when it leaves or falls silent",
		Steps: []string{
			"let an entry expire 3 s after its waiter's last try, try at least every second, and skip expired entries",
			"also remove the entry, in the background, on every way out of the acquire",
		},
		Condition: "in a cluster, begin the name of each key of the queue with <key>:{<key>}:line; if the queue's name or format changes, " + rule.StopOldCode,
		By:        rule.Author,
	},
	Example:   rule.Example{Style: "fair", Scenario: "waiter-crash"},
	Overrides: []string{"acquire-leaves-key", "ignores-context"},
	YieldsTo:  []string{"clock-skew", "fair-turn"},
	Rules: []rule.Rule{
		rule.On("left-entry", func(w *question.Wait) *rule.Clue {
			left := w.Latest(w.From+w.Bound, attempt.Is(history.Refused))
			if absent := w.Absentees(); len(absent) > 0 {
				left = absent[0]
			}
			if left == nil {
				return nil
			}
			if queued := w.LogOfProcess(left.Client).Until(w.At).Last(attempt.Is(history.Queued)); queued != nil {
				stale := staleEntry(w, left)
				queued = cmp.Or(stale, queued)
				return rule.When(true, "a failed acquire of %s left an entry in %s", left.Client, queued.Text).See(queued, left).Blame(queued).ProvenIf(w.Run, stale != nil)
			}
			// Live mode does not see the commands of a script. But a queue explains neither an error
			// of Redis, nor a lock that nobody ever got.
			worked := w.Latest(w.At, attempt.Is(history.Acquired)) != nil
			plausible := worked && w.Log.First(attempt.Is(history.Errored)) == nil
			return rule.When(w.Header.Mode == "live" && plausible, "%s was refused a free lock after %s had stopped waiting", w.Thread, left.Client).
				See(left).ProvenIf(w.Run, false)
		}),
		rule.On("served-entry", func(o *question.Orphan) *rule.Clue {
			if !o.AfterAcquire() || o.Locked.HandedOverBy() != nil {
				return nil
			}
			queued := o.Locked.ServedEntry()
			if queued == nil {
				return nil
			}
			left := queued.Attempt.Refused
			return rule.When(attempt.At(left) < o.Locked.At, "a failed acquire of %s left an entry in %s, and a later request gave the key to that entry", o.Thread, queued.Text).
				See(queued, left, o.Locked.Command()).Blame(queued)
		}),
	},
}

// staleEntry returns an entry that the acquire behind an event had added to a queue, and that was still
// there when the wait had become too long. It returns nil if there is none.
func staleEntry(w *question.Wait, left *attempt.Event) *attempt.Event {
	t := left.Attempt
	gone := t.Log().After(t.Asked).Until(w.From + w.Bound).All(attempt.Is(history.Dequeued))
	for _, queued := range t.Log().After(t.Asked).UpTo(t.Refused).All(attempt.Is(history.Queued)).Events {
		if !slices.ContainsFunc(gone.Events, func(e *attempt.Event) bool { return e.Value == queued.Value && e.Server == queued.Server }) {
			return queued
		}
	}
	return nil
}
