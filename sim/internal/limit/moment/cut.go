package moment

import (
	"slices"
	"time"

	"github.com/lockchaos/simrun/internal/history"
)

// This file finds the shorter work that turns two holders into a lost update. A holder whose work goes on may learn of
// its loss before it writes.

// Cut is shorter work in a client's last hold.
type Cut struct {
	Client string
	Work   time.Duration
}

// CutAtOverlap returns the work that ends just after a second client has entered. It is the victim's, if that is one
// of the two.
func (c Contest) CutAtOverlap() Cut {
	var inside history.Event
	for _, e := range c.Events {
		switch {
		case e.Kind == history.Entered && inside.Client == "":
			inside = e
		case c.is(e, history.Entered, c.Victim):
			return Cut{c.Victim, time.Duration(2 * burstOf(c.Header))}
		case e.Kind == history.Entered:
			return Cut{history.Process(inside.Client), time.Duration(e.At - inside.At + 2*burstOf(c.Header))}
		case (e.Kind == history.Left || e.Kind == history.Crashed) && history.Process(e.Client) == history.Process(inside.Client):
			inside = history.Event{}
		}
	}
	return Cut{}
}

// CutsOfRollbacks returns shorter work for each of two holders that has rolled back, as one does whose work outlasts
// its cap. That work ends as soon as both have read.
func (c Contest) CutsOfRollbacks() (cuts []Cut) {
	var reads []history.Event // of the clients that are inside
	for i, e := range c.Events {
		switch e.Kind {
		case history.Read:
			reads = append(reads, e)
		case history.Left, history.Crashed:
			reads = slices.DeleteFunc(reads, func(read history.Event) bool { return c.is(read, history.Read, history.Process(e.Client)) })
		}
		if len(reads) < 2 {
			continue
		}
		for _, read := range reads {
			client := history.Process(read.Client)
			if slices.ContainsFunc(c.Events[i:], func(later history.Event) bool { return c.is(later, history.Aborted, client) }) {
				cuts = append(cuts, Cut{client, time.Duration(e.At - read.At)})
			}
		}
		break
	}
	return cuts
}

// CutAt returns the work that ends just before a point, and the point after its last check. A holder that stands
// still there writes whatever its lock has learned.
func (c Contest) CutAt(p Point, entry int) (Cut, Point) {
	afterCheck := Point{Client: p.Client, Step: history.Checked, Nth: 1, Text: steps[history.Checked], Phase: Writing}
	for _, e := range c.Events[:max(entry, 0)] {
		if c.is(e, history.Checked, p.Client) {
			afterCheck.Nth++
		}
	}
	return Cut{p.Client, p.SinceEntry - time.Duration(burstOf(c.Header))}, afterCheck
}
