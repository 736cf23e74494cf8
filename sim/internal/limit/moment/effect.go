package moment

import (
	"slices"
	"time"

	"github.com/lockchaos/simrun/internal/history"
)

// Effect is what a fault did to its victim.
type Effect struct {
	GaveUpAfter  time.Duration // from its start until a request first ended without a reply; 0 if none did
	NextEntry    time.Duration // from its start until the victim's next hold began; 0 if there was none
	ExposedUntil time.Duration // from its start until the victim left, if its lease had run out by then; otherwise 0
	StoppedAfter time.Duration // from its start until the lock stopped the holder; 0 if it did not
	Slack        time.Duration // see [Hold]
	OnOlderKey   bool          // see [SecondHold]
	IsAborted    bool          // its longest work was rolled back, although the run of a [Cut] may finish
	Grace        time.Duration // what was left of the lease when the lock stopped the holder; 0 if it did not
}

// EffectOn returns the effect on the hold that begins with the entry of an index. That is -1 if nobody entered.
func EffectOn(header history.Header, events []history.Event, victim string, entry int) (effect Effect) {
	var fired int64
	if i := slices.IndexFunc(events, func(e history.Event) bool { return e.Kind == history.Fired }); i >= 0 {
		fired = events[i].At
	}
	for i, e := range events {
		effect.IsAborted = effect.IsAborted || e.Kind == history.Aborted && history.Process(e.Client) == victim
		if history.Process(e.Client) == victim && e.Kind == history.Entered && i > entry && fired > 0 && e.At >= fired && effect.NextEntry == 0 {
			effect.NextEntry = time.Duration(e.At - fired)
		}
		if history.Process(e.Client) == victim && e.Kind == history.Noticed && i > entry && fired > 0 && effect.StoppedAfter == 0 {
			effect.StoppedAfter = time.Duration(max(e.At-fired, 0))
		}
		if history.Process(e.Client) == victim && e.Outcome != "" && fired > 0 && e.Ended > fired && effect.GaveUpAfter == 0 {
			effect.GaveUpAfter = time.Duration(e.Ended - fired)
		}
	}
	if h := new(Hold); entry >= 0 {
		if h.followLease(header, events, entry); h.IsStopped {
			effect.Grace = h.Rest
		}
		effect.Slack, effect.OnOlderKey = h.Slack, secondHold(header, events).OnOlderKey
		hasLeft := func(e history.Event) bool { return e.Kind == history.Left && e.Client == events[entry].Client }
		if i := slices.IndexFunc(events[entry:], hasLeft); i >= 0 && h.Slack < 0 && fired > 0 {
			effect.ExposedUntil = time.Duration(max(events[entry+i].At-fired, 0))
		}
	}
	return effect
}
