package defect

import (
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
)

var releaseKeepsState = rule.Entry{
	Name:     "release-keeps-state",
	Mistake:  "a failure leaves the lock marked as held in its process",
	Harm:     "a process never gets the lock again after one failure",
	Evidence: "a release or the work fails, and no later acquire of that process asks Redis",
	Fix: rule.Fix{
		Summary: "stop renewing and reset the lock's local state before you release",
		Steps:   []string{"keep only the hold's token for the release, and clear each flag, entry or mutex, whatever {server} then answers"},
		By:      rule.Caller,
	},
	Example:   rule.Example{Scenario: "after-loss"},
	Overrides: []string{"long-backoff", "sticky-error"},
	Rules: []rule.Rule{
		rule.On("no-more-requests", func(w *question.Wait) *rule.Clue {
			last := silentSince(w, func(e *attempt.Event) bool { return !e.Succeeded() && e.Attempt.Failed == nil })
			if last == nil {
				return nil
			}
			return rule.When(true, "%s's release failed, and later acquires never asked %s", last.Client, w.ServerName()).See(last).Blame(last.Attempt.LastRequest(last))
		}),
		rule.On("failed-work", func(w *question.Wait) *rule.Clue {
			last := silentSince(w, func(e *attempt.Event) bool { return e.Attempt.Failed != nil })
			if last == nil {
				return nil
			}
			failed := last.Attempt.Failed
			return rule.When(true, "%s never asks %s again if %s", last.Client, w.ServerName(), failure(failed)).See(failed, last).Blame(last)
		}).WithFix(rule.Fix{
			Summary: "reset the local state also if the work fails",
			Steps:   []string{"clear each flag, entry or mutex that you set before the work, {finally}"},
			By:      rule.Caller,
		}),
	},
}

// silentSince returns the end of a hold that has failed, if the waiter was then refused without a request.
func silentSince(w *question.Wait, hasFailed func(released *attempt.Event) bool) *attempt.Event {
	// The state belongs to the thread's own lock, or to one that the threads share.
	ends := []history.Kind{history.Acquired, history.Released, history.Restarted}
	l := w.LogOfProcess(w.Thread).Until(w.At)
	for _, e := range []*attempt.Event{l.Last(attempt.By(w.Thread, ends...)), l.Last(attempt.Is(ends...))} {
		if e != nil && e.Kind == history.Released && hasFailed(e) && e.At >= w.HorizonOf(w.Thread) && refusedWithoutRequest(w, e) {
			return e
		}
	}
	return nil
}

// refusedWithoutRequest looks at the waiter's acquires after an event.
func refusedWithoutRequest(w *question.Wait, e *attempt.Event) bool {
	since := w.LogOfProcess(w.Thread).Until(w.At).After(e)
	asking := since.After(since.First(attempt.By(w.Thread, history.Waiting)))
	if w.Thread != history.Process(w.Thread) { // the others may have gone on for a while
		asking = asking.During(w.From+w.Bound, w.At)
	}
	refused := asking.Last(attempt.By(w.Thread, history.Refused))
	if refused == nil {
		return false
	}
	// A lock that keeps a broken connection does ask, although no request arrives.
	asked := refused.Attempt.Asked
	tried := asked != nil && asked.Sent != 0 || refused.HasNetworkError()
	return !tried && asking.First(attempt.IsRequest) == nil
}
