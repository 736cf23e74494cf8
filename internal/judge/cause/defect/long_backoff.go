package defect

import (
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
)

var longBackoff = rule.Entry{
	Name:     "long-backoff",
	Mistake:  "a waiter pauses too long between its tries",
	Harm:     "a waiter sleeps although the lock is free",
	Evidence: "the waiter does not try for a long time, and then tries again by itself",
	Fix: rule.Fix{
		Summary:  "pause for at least 50 ms and at most a second between tries",
		Steps:    []string{"ignore the key's remaining life, and end the pause when {time is up}"},
		SpecStep: specRetry,
		By:       rule.Caller,
		Edits:    []rule.Edit{rule.EditRetry},
	},
	Example:   rule.Example{Scenario: "crash"},
	Overrides: []string{"stale-queue-entry", "ignores-context"},
	YieldsTo:  []string{"cut-off", "lock-order"},
	Rules: []rule.Rule{
		rule.On("asleep", func(w *question.Wait) *rule.Clue {
			if lost, _ := lateRetry(w); lost != nil {
				return nil
			}
			wakes := wakesByItself(w) || w.SleptBeforeRefusal() || w.SleptAfterTimeout()
			madeNoFirstTry := silentSince(w, func(*attempt.Event) bool { return true }) != nil
			return silence(w, wakes, "%s did not try while the lock was free", w.Thread).Unless(madeNoFirstTry)
		}),
		// Not each client shows where its timeout ends and its pause begins, so the fix bounds both.
		rule.On("late-retry", func(w *question.Wait) *rule.Clue {
			lost, next := lateRetry(w)
			if lost == nil {
				return nil
			}
			wakes := wakesByItself(w) || next.IsResent() && next.Sent-lost.Hits().End() > w.Bound
			return silence(w, wakes, "%s's request got no reply, and it took %s to time out and try again", w.Thread, rule.Span(next.Sent-lost.Sent)).
				See(lost.Hits().Fired())
		}).OfTimeout().WithFix(rule.Fix{
			Summary:  "try again within a few seconds if a request gets no reply",
			Steps:    []string{"set the Redis client's timeout for a reply to at most 3 s; if other code needs longer, give the lock a client of its own on the same database", "pause for at least 50 ms and at most a second between tries, also after an error"},
			SpecStep: specRetry,
			By:       rule.Caller,
			Edits:    []rule.Edit{rule.EditRetry},
		}),
	},
}

const specRetry = "write `retry: 250ms..750ms`"

// silence returns a clue if the waiter sent nothing for a long time, and did not hang. It is proven if the waiter wakes by itself.
func silence(w *question.Wait, wakes bool, format string, args ...any) *rule.Clue {
	hangs := w.Hung() != nil || w.AwaitedForever() != nil || w.Overdue() != nil
	return rule.When(w.Asleep() && !hangs, format, args...).ProvenIf(w.Run, wakes && w.Heedless() == nil)
}

// lateRetry returns the request that a fault left without a reply before the waiter's silence, and the next one
// of that acquire. Both are nil unless there is such a pair.
func lateRetry(w *question.Wait) (lost, next *attempt.Event) {
	asked := w.FirstAcquire()
	if asked == nil {
		return nil, nil
	}
	next = asked.Attempt.Requests().During(w.From+w.Bound+1, attempt.Never).Oldest()
	if !next.SentIn(history.InAcquire) {
		return nil, nil
	}
	lost = asked.Attempt.SendBefore(next)
	if lost == nil || lost.Answered > 0 || history.Blocks(lost.Detail) || !lost.Hits().Any() || next.Sent-lost.Sent <= w.Bound {
		return nil, nil
	}
	return lost, next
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
