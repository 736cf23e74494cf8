package guarantee

import (
	"time"

	"github.com/lockchaos/simrun/internal/history"
)

// OlderKey is why the limits of a leader are unknown.
const OlderKey = "a client enters again on its earlier key, and a fault may then only need to outlast the rest of the lease"

// SecondHold says how A entered for the second time. It is zero if A did not.
type SecondHold struct {
	OnOlderKey bool // the key of its first hold still stood
	Extended   bool // its key had as much time left as at the first entry
}

func secondHold(header history.Header, events []history.Event) SecondHold {
	var first *history.Event
	var due, leftAtFirst int64
	stands := false
	for i, e := range events {
		switch {
		case e.Kind == history.Unlocked, e.Kind == history.Expired:
			stands = false
		case e.Client != "A":
		case e.Kind == history.Locked, e.Kind == history.Renewed, e.Kind == history.Shortened:
			due = e.At + e.Dur
		case e.Kind != history.Entered:
		case first == nil:
			first, leftAtFirst, stands = &events[i], due-e.At, true
		case due == 0 || !showsHolder(header): // a key that nobody removes stands for its lease
			return SecondHold{OnOlderKey: time.Duration(e.At-first.At) < header.Traits.ShorterLease(time.Duration(header.Lease))/2}
		default:
			return SecondHold{OnOlderKey: stands, Extended: due-e.At >= leftAtFirst-leftAtFirst/200}
		}
	}
	return SecondHold{}
}
