package moment

import (
	"slices"
	"time"

	"github.com/lockchaos/simrun/internal/history"
)

// This file finds when a rival must ask. A run without the rival shows that, so no verdict depends on a waiter's luck.

// Contest is a run whose holder may have left room for a rival.
type Contest struct {
	Header  history.Header
	Events  []history.Event
	Victim  string // of the fault
	Holder  string // the victim, or the latest rival
	Acquire Acquire
	Traits  *history.Traits // nil if the lock has no probe

	// AsksAtOnce means that the victim's next hold follows without a rest.
	AsksAtOnce bool
}

// Arrivals returns the times at which a rival could do harm. They count from the victim's first acquire.
func (c Contest) Arrivals() (all []time.Duration) {
	// A rival needs a few round trips of its own. If it came too early, its next poll would decide.
	room := time.Duration(2 * burstOf(c.Header))
	toEntry := int64(c.Acquire.ToEntry + room/2)
	over, left := c.last(history.Over, ""), max(c.last(history.Left, c.Holder), c.last(history.Crashed, c.Holder))
	var times []int64
	exposed, gone := exposure(c.Header, c.Events, func(client string) bool { return history.Process(client) == c.Holder })
	switch {
	case c.showsOpenings() && exposed > 0:
		times = []int64{max(gone-int64(max(c.Acquire.ToGrant-room, 0)), exposed-toEntry) + 1}
		if over > times[0] && over < left { // the fault may keep the rival out too
			times = append(times, over+int64(time.Microsecond))
		}
	case c.showsOpenings(), left == 0:
	case c.Holder == c.Victim && over > 0 && over < left: // a lock may take its key again after the fault
		times = []int64{over - toEntry, left - toEntry}
	case c.Holder == c.Victim, c.lateRequest() > 0:
		times = []int64{left - toEntry}
	}
	if t := c.Traits; t != nil && t.Keyed && !t.KeyKeepsOut() && c.Holder == c.Victim && left > 0 {
		times = append(times, c.last(history.Entered, c.Victim)) // a waiter may take a key that it has watched for long
	}
	if late := c.lateRequest(); late > 0 && c.Holder == c.Victim { // it may remove the key of the next holder
		times = append(times, late-toEntry)
	}
	began := c.Events[max(slices.IndexFunc(c.Events, func(e history.Event) bool { return c.is(e, history.Waiting, c.Victim) }), 0)].At
	for _, t := range times {
		all = append(all, time.Duration(max(t-began, 0)))
	}
	return all
}

// showsOpenings reports whether nobody gets in while the holder's key stands.
func (c Contest) showsOpenings() bool {
	return ShowsHolder(c.Header) && (c.Traits == nil || c.Traits.KeyKeepsOut())
}

func (c Contest) is(e history.Event, kind history.Kind, client string) bool {
	return e.Kind == kind && (client == "" || history.Process(e.Client) == client)
}

// last returns the time of a client's last event of a kind, or 0. An empty name stands for anybody.
func (c Contest) last(kind history.Kind, client string) int64 {
	for _, e := range slices.Backward(c.Events) {
		if c.is(e, kind, client) {
			return e.At
		}
	}
	return 0
}

// lateRequest returns when Redis first got a request of the victim that had left, after the fault and without its key.
// It returns 0 if there was none.
func (c Contest) lateRequest() int64 {
	hasLeft, hasKey, isLate := false, false, false
	for i, e := range c.Events {
		switch {
		case e.Kind == history.Locked, e.Kind == history.Unlocked, e.Kind == history.Expired:
			hasKey = c.is(e, history.Locked, c.Victim)
		case c.is(e, history.Entered, c.Victim), c.is(e, history.Left, c.Victim):
			hasLeft = e.Kind == history.Left
		case e.Kind == history.Over:
			isLate = true
		case !c.is(e, history.Command, c.Victim), history.Housekeeping(e.Detail), c.AsksAtOnce && c.takesFreeKey(i):
		case hasLeft && (isLate || len(e.Faults) > 0) && (!hasKey || !c.showsOpenings()):
			return e.At
		}
	}
	return 0
}

// takesFreeKey reports whether the command at an index belongs to an undisturbed acquire that gets the key at once.
// Beside a rival, it would be a poll like any other.
func (c Contest) takesFreeKey(index int) bool {
	command := c.Events[index]
	for _, e := range c.Events[index:] {
		if e.At-command.At > burstOf(c.Header) || e.Kind == history.Unlocked {
			break
		}
		if c.is(e, history.Locked, c.Victim) {
			return command.Call == history.InAcquire && len(command.Faults) == 0
		}
	}
	return false
}

// exposure returns when one of some clients was first inside without the key, and since when it had none. Both are 0
// if that never happened, or no key shows it.
func exposure(header history.Header, events []history.Event, counts func(client string) bool) (at, gone int64) {
	owner, inside := "", ""
	for _, e := range events {
		switch e.Kind {
		case history.Locked:
			owner = history.Process(e.Client)
		case history.Unlocked, history.Expired:
			owner, gone = "", e.At
		case history.Entered:
			if counts(e.Client) {
				inside = history.Process(e.Client)
			}
		case history.Left, history.Crashed:
			if history.Process(e.Client) == inside {
				inside = ""
			}
		}
		if ShowsHolder(header) && inside != "" && owner != inside {
			return e.At, gone
		}
	}
	return 0, 0
}
