package defect

import (
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/history/attempt"
	"github.com/lockchaos/simrun/internal/history/cause/question"
	"github.com/lockchaos/simrun/internal/history/cause/rule"
)

var longBackoff = rule.Entry{
	Name:     "long-backoff",
	Mistake:  "a waiter pauses too long between its tries",
	Harm:     "a waiter sleeps although the lock is free",
	Evidence: "the waiter does not try for a long time, and then tries again by itself",
	Fix: rule.Fix{
		Summary:  "pause for at least 50 ms and at most a second between tries",
		Steps:    []string{"ignore the key's remaining life, and end the pause when {time is up}"},
		SpecStep: "write `retry: 250ms..750ms`",
		By:       rule.Caller,
		Edits:    []rule.Edit{rule.EditRetry},
	},
	Example:   rule.Example{Scenario: "crash"},
	Overrides: []string{"stale-queue-entry"},
	YieldsTo:  []string{"cut-off", "lock-order"},
	Rules: []rule.Rule{
		rule.On("asleep", func(w *question.Wait) *rule.Clue {
			hangs := w.Hung() != nil || w.AwaitedForever() != nil || w.Overdue() != nil
			wakes := wakesByItself(w) || w.SleptBeforeRefusal()
			return rule.When(w.Asleep() && !hangs, "%s did not try while the lock was free", w.Thread).ProvenIf(w.Run, wakes && w.Heedless() == nil)
		}),
	},
}

// wakesByItself reports whether one of the waiter's acquires made a long pause between two tries, with
// nothing else in its process to end that pause. A deadlocked waiter is silent too, but never does so.
func wakesByItself(w *question.Wait) bool {
	l := w.LogOfProcess(w.Thread)
	afterPause := attempt.Where("after a pause", func(e *attempt.Event) bool {
		if !attempt.IsRequest.Match(e) {
			return false
		}
		previous := l.Before(e).Last(attempt.IsRequest)
		if e.Thread != "" && e.Call == history.InAcquire { // other threads may have been busy meanwhile
			previous = e.Attempt.Requests().Before(e).Newest()
		}
		if previous == nil || e.At-previous.At <= w.Bound {
			return false
		}
		pause := l.After(previous).Before(e)
		reason := pause.Last(wakesWaiter)
		wasOfOtherThread := reason != nil && e.Thread != "" && reason.Client != e.Thread && e.At-reason.At > w.Bound
		return reason == nil || wasOfOtherThread && pause.Last(attempt.Is(history.Rested)) == nil
	}, history.Command)
	return l.First(afterPause) != nil
}

// wakesWaiter selects the events of a process after which it has a reason to try.
var wakesWaiter = attempt.Is(history.Waiting, history.Entered, history.Releasing, history.Released, history.Refused, history.Published, history.Over, history.Rested)
