package moment

import (
	"slices"
	"time"

	"github.com/lockchaos/simrun/internal/history"
)

// CaseHold is what a case of the guarantee shows of A's hold, if its fault comes at a fixed time.
type CaseHold struct {
	ReportsCap  bool          // the lock stopped A, and gave its cap as the reason
	Waited      time.Duration // from the first crash until B entered; 0 if it never did
	KeptOut     time.Duration // from A's entry until B's; 0 if B never entered after A
	Freed       time.Duration // from that crash until the key expired; 0 if no key shows it
	Pause       time.Duration // the longest between two requests of B during that wait
	Grace       time.Duration // what was left of the lease when the lock stopped A
	Reconnected time.Duration // from the start until Redis first got a request of A after a fault; 0 if it got none

	Second SecondHold
}

// ObserveCase returns the hold in the history of a case, or nil if A never entered.
func ObserveCase(header history.Header, events []history.Event) *CaseHold {
	entry := NthEntry(events, "A", 1)
	if entry < 0 {
		return nil
	}
	h := &CaseHold{
		Pause: longestPause(events), Second: secondHold(header, events), Reconnected: reconnection(events),
		Grace: EffectOn(header, events, "A", entry).Grace,
	}
	var crashed int64
	for _, e := range events[entry:] {
		switch {
		case e.Kind == history.Crashed && crashed == 0:
			crashed = e.At
		case e.Client == "A" && e.Kind == history.Noticed:
			h.ReportsCap = e.ReportsCap()
		case e.Kind == history.Expired && crashed > 0 && h.Waited == 0:
			h.Freed = time.Duration(e.At - crashed)
		case e.Client == "B" && e.Kind == history.Entered && h.KeptOut == 0:
			if h.KeptOut = time.Duration(e.At - events[entry].At); crashed > 0 {
				h.Waited = time.Duration(e.At - crashed)
			}
		}
	}
	return h
}

// reconnection counts from the first fault, which fires after the constructors of all clients.
func reconnection(events []history.Event) time.Duration {
	first := slices.IndexFunc(events, func(e history.Event) bool { return e.Kind == history.Fired })
	isOver := false
	for _, e := range events[max(first, 0):] {
		isOver = isOver || e.Kind == history.Over
		if isOver && e.Client == "A" && e.IsAnyCommand() {
			return time.Duration(e.At - events[first].At)
		}
	}
	return 0
}

// longestPause returns the longest time between two requests of B before its entry. A rest is no pause of the lock.
func longestPause(events []history.Event) (longest time.Duration) {
	var last int64
	for _, e := range events {
		switch {
		case e.Client != "B":
		case e.Kind == history.Entered:
			return longest
		case e.Kind == history.Rested:
			last = 0
		case history.Acts(&e):
			if last > 0 {
				longest = max(longest, time.Duration(e.At-last))
			}
			last = e.At
		}
	}
	return longest
}
