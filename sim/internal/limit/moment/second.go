package moment

import (
	"time"

	"github.com/lockchaos/simrun/internal/history"
)

// SecondHold says how A entered for the second time. It is zero if A did not.
type SecondHold struct {
	OnOlderKey bool // the key of its first hold still stood
	Extended   bool // its key had as much time left as at the first entry
}

func secondHold(header history.Header, events []history.Event) SecondHold {
	var first *history.Event
	var due, firstDue, leftAtFirst, left int64
	stands := false
	for i, e := range events {
		switch {
		case e.Kind == history.Unlocked, e.Kind == history.Expired:
			stands = false
		case e.Client != "A":
		case e.Kind == history.Locked, e.Kind == history.Renewed, e.Kind == history.Shortened:
			due = e.At + e.Dur
		case e.Kind == history.Left && left == 0:
			left, firstDue = e.At, due
		case e.Kind != history.Entered:
		case first == nil:
			first, leftAtFirst, stands = &events[i], due-e.At, true
		case due == 0 || !ShowsHolder(header): // a key that nobody removes stands for its lease
			lease := header.Traits.ShorterLease(time.Duration(header.Lease))
			onOlderKey := time.Duration(e.At-left) < (lease-time.Duration(left-first.At))/2
			return SecondHold{OnOlderKey: onOlderKey}
		default:
			keepsExpiry := time.Duration(due-firstDue).Abs() <= time.Millisecond // although it has a new value
			return SecondHold{OnOlderKey: stands || keepsExpiry, Extended: due-e.At >= leftAtFirst-leftAtFirst/200}
		}
	}
	return SecondHold{}
}
