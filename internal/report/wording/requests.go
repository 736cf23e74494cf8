package wording

import (
	"slices"
	"time"

	"github.com/lockchaos/simrun/internal/guarantee/statement"
	"github.com/lockchaos/simrun/reports/results"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/verdict"
)

// requestNotes says how many requests of a single scenario gave up, and whether their callers learn of that.
func (v Review) requestNotes() []string {
	if len(v.Items) != 1 || v.Alone || v.Items[0].Cell.Requests == nil || v.Items[0].Cell.Requests.GaveUp == 0 {
		return nil
	}
	requests := v.Items[0].Cell.Requests
	said := text.Number(requests.GaveUp) + " of " + text.Count(requests.All, "request") + " gave up"
	if requests.Final < requests.GaveUp {
		said += ", and simrun repeated them"
	}
	if t := v.Probed; t != nil && t.GivesUp > 0 {
		said += "; a caller waits for " + t.OwnTimeout()
		if time.Duration(t.GivesUp) < v.MaxWork {
			said += ", which is shorter than your work of " + text.Duration(v.MaxWork)
		}
	}
	if !requests.Unreported {
		return []string{said}
	}
	return []string{said, "the handler then returns no error, although it has not run its work; if its caller takes that for success, the work is dropped"}
}

// callers says what the lock's callers get. A guarantee has its own line.
func (v Review) callers() string {
	if v.Guarantee != nil {
		return ""
	}
	var all results.Requests
	for _, item := range v.Items {
		if item.Cell.Requests != nil {
			all.Add(*item.Cell.Requests)
		}
	}
	return text.JoinSome("; ", v.usualAnswers(), statement.WrongAnswers(all))
}

// usualAnswers says how long a request of a failing lock waits, and whether finished work ends in an error.
func (v Review) usualAnswers() string {
	t := v.Probed
	if t == nil || t.Barred != "" || !IsOwn(v.Lock) || v.OneScenario() || len(v.Open) == 0 {
		return ""
	}
	var wait, end string
	switch {
	case t.GivesUp > 0:
		wait = "give up after " + t.OwnTimeout()
	case t.Tries:
		wait = "do not wait"
	case t.Waits:
		wait = "wait for the lock"
	}
	failed := slices.DeleteFunc(slices.Clone(v.Items), func(i verdict.Item) bool {
		return i.Cell.Requests == nil || i.Cell.Requests.FailedAfterWork == 0
	})
	if end = "get no error after finished work unless there is a fault"; len(failed) > 0 {
		where := inScenarios(ScenariosOf(failed))
		fitsDeclaredWork := func(i verdict.Item) bool { return i.Cell.WorkMS <= i.Cell.MaxWorkMS }
		if !slices.ContainsFunc(failed, fitsDeclaredWork) {
			where += ", with longer work than you declare"
		}
		end = "get an error after finished work, even without a fault (" + where + ")"
	}
	return text.JoinSome(", and ", wait, end)
}
