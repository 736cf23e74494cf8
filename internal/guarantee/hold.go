package guarantee

import (
	"slices"
	"time"

	"github.com/lockchaos/simrun/internal/history"
)

// Hold is what the run of a case shows of A's hold. Moments count from A's entry.
type Hold struct {
	Lease time.Duration // the TTL with which A's key began; 0 if it has none, or no key shows it

	// Weakest is the first moment at which the least of the lease was left, and Slack is that rest. A fault does
	// most harm then. Without a key, they assume that each request renews the scenario's lease.
	Weakest, Slack time.Duration
	Strongest      time.Duration // the moment after which the key had most time left

	Lasted     time.Duration // until the lock stopped A, or B entered beside it; 0 if A finished its work first
	ReportsCap bool          // the lock stopped A, and gave its cap as the reason
	Waited     time.Duration // from the first crash until B entered; 0 if it never did
	Freed      time.Duration // from that crash until the key expired; 0 if no key shows it
	Pause      time.Duration // the longest between two requests of B during that wait
	Grace      time.Duration // what was left of the lease when the lock stopped A

	Second SecondHold

	Timeline
}

// Observe returns the hold in the history of a case, or nil if A never entered.
func Observe(header history.Header, events []history.Event) *Hold {
	entry := slices.IndexFunc(events, func(e history.Event) bool { return e.Kind == history.Entered && e.Client == "A" })
	if entry < 0 {
		return nil
	}
	h := &Hold{Timeline: timelineOf(header, events), Pause: longestPause(events), Second: secondHold(header, events)}
	h.followLease(header, events, entry)
	inside, crashed := true, int64(0)
	for _, e := range events[entry:] {
		stopped, joined := e.Client == "A" && e.Kind == history.Noticed, e.Client == "B" && e.Kind == history.Entered
		switch {
		case e.Kind == history.Crashed && crashed == 0:
			inside, crashed = false, e.At
		case e.Client == "A" && e.Kind == history.Left:
			inside = false
		case inside && (stopped || joined):
			inside, h.Lasted, h.ReportsCap = false, time.Duration(e.At-events[entry].At), stopped && e.ReportsCap()
		case e.Kind == history.Expired && crashed > 0 && h.Waited == 0:
			h.Freed = time.Duration(e.At - crashed)
		case joined && crashed > 0:
			h.Waited = time.Duration(e.At - crashed)
		}
	}
	return h
}

// followLease finds the moments at which the least and the most of A's lease was left.
func (h *Hold) followLease(header history.Header, events []history.Event, entry int) {
	var due, longest int64
	entered := events[entry].At
	hasKey := showsHolder(header)
	h.Slack = LongestTime
	for i, e := range events {
		life := e.Dur
		renews := e.Kind == history.Locked || e.Kind == history.Renewed || e.Kind == history.Shortened
		if !hasKey {
			life, renews = int64(header.Traits.ShorterLease(time.Duration(header.Lease))), history.Acts(&e)
		}
		ends := i > entry && (e.Kind == history.Checked || e.Kind == history.Noticed || e.Kind == history.Left)
		if e.Client != "A" || !renews && !ends {
			continue
		}
		// Of nearly equal moments, the first makes the shortest runs.
		if left := time.Duration(due - e.At); i > entry && left < h.Slack-h.Slack/200 {
			h.Weakest, h.Slack = time.Duration(e.At-entered), left
		}
		if ends {
			if e.Kind == history.Noticed {
				h.Grace = time.Duration(max(due-e.At, 0))
			}
			return
		}
		if due = e.At + life; i < entry && hasKey {
			h.Lease = time.Duration(life)
		}
		if life > longest+longest/200 {
			longest, h.Strongest = life, time.Duration(max(e.At-entered, 0))
		}
	}
}

func showsHolder(header history.Header) bool { return !header.BySections && !header.Told }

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
