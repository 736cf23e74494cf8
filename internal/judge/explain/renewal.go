package explain

import (
	"iter"
	"slices"

	"github.com/lockchaos/simrun/internal/history"
)

// A request is recorded when it reaches Redis or is lost. For a renewal that a fault holds back, that is after the key
// has expired, so the order of the events would show an expiry without its reason.

// failedRenewal returns the first renewal that a holder has sent since its key last got a lease, and that did not reach
// Redis before the key expired. It returns nil if there is none.
func failedRenewal(events iter.Seq[*history.Event], expired *history.Event) (first *history.Event) {
	if expired.Kind != history.Expired || expired.Dur > 0 {
		return nil
	}
	var from int64
	until := expired.At
	for e := range events {
		switch before := e.Seq < expired.Seq; {
		case history.Process(e.Client) != history.Process(expired.Owner):
		case before && e.Client == expired.Owner && (e.Kind == history.Locked || e.Kind == history.Renewed):
			from, until, first = e.At, expired.At, nil
		case e.Client == expired.Owner && e.Kind == history.Left:
			until = min(until, e.At)
		case before && e.Kind == history.Command, e.Sent <= from, e.Sent >= until, !isRenewal(e, expired.Owner):
		case first == nil || e.Sent < first.Sent:
			first = e
		}
	}
	return first
}

// missedRenewal ends the sentence of an expiry if the holder could send no renewal, which leaves no event to show.
func (st *scene) missedRenewal() string {
	renews := st.Header.Traits != nil && st.Header.Traits.Renews
	if !renews || st.Lost == nil || !st.Lost.Inside || st.Lost.Paused == 0 {
		return ""
	}
	return " while " + st.Lost.Name + " stands still and cannot renew"
}

// isRenewal reports whether an event is a request by which a working thread may extend its key.
func isRenewal(e *history.Event, thread string) bool {
	isRequest := e.Kind == history.Command || e.Kind == history.Undelivered && !e.IsOfService()
	isBesideWork := e.Call == history.InBackground || e.Call == history.InExtend
	mayExtendKey := e.Keys != "" && history.MayExtend(e.Detail) && !history.Housekeeping(e.Detail)
	return isRequest && isBesideWork && mayExtendKey && (e.Thread == "" || e.Thread == thread)
}

// eventsOf yields each event in its place.
func eventsOf(events []history.Event) iter.Seq[*history.Event] {
	return func(yield func(*history.Event) bool) {
		for i := range events {
			if !yield(&events[i]) {
				return
			}
		}
	}
}

// withFailedRenewal adds the step for a result of [failedRenewal] at the time at which it was sent.
func withFailedRenewal(steps []Step, renewal *history.Event, holder, server, source string) []Step {
	later := slices.IndexFunc(steps, func(s Step) bool { return s.At > renewal.Sent })
	if later < 0 {
		later = len(steps)
	}
	text := holder + " tries to renew, but does not reach " + server + " in time"
	return slices.Insert(steps, later, Step{At: renewal.Sent, Seq: renewal.Seq, Text: text, source: source})
}
