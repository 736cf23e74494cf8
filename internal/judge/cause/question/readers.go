package question

import (
	"cmp"
	"fmt"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
)

// FirstInside returns the first event that a filter selects while the holder was inside. It is nil
// if there was none, or if the run has no readers.
func FirstInside(h *attempt.Hold, f attempt.Filter) *attempt.Event {
	if len(h.Header.Readers) == 0 {
		return nil
	}
	if e := h.Earliest(h.Entered, f); e != nil && (h.Left == nil || e.Seq <= h.Left.Seq) {
		return e
	}
	return nil
}

// Intruder returns the first entry of the other side during the hold: a writer's for a reader, and
// a reader's for a writer. It is nil if there was none.
func Intruder(h *attempt.Hold) *attempt.Event {
	return FirstInside(h, OfOtherSide(h, history.Entered))
}

func OfOtherSide(h *attempt.Hold, kind history.Kind) attempt.Filter {
	reads := h.IsReader(h.Thread)
	return attempt.Where(fmt.Sprint("other side ", reads), func(e *attempt.Event) bool { return h.IsReader(e.Client) != reads }, kind)
}

// KeptOut reports whether the hold made a client wait before that entry.
func KeptOut(h *attempt.Hold, entry *attempt.Event) bool {
	wait := h.LogOf(entry.Client).UpTo(entry)
	if ended := wait.Last(attempt.Is(history.Released, history.GaveUp, history.Restarted)); ended != nil { // a wait spans refusals
		wait = wait.After(ended)
	}
	asked := cmp.Or(wait.First(attempt.IsWaiting), entry)
	return entry.At-max(asked.At, h.Entered.At) > h.Grace
}

// DeadReader returns the latest death of a reader that held the lock, up to a time.
func DeadReader(r *attempt.Run, until int64) *attempt.Event {
	if len(r.Header.Readers) == 0 {
		return nil
	}
	return r.Latest(until, attempt.Where("death of a reader", func(e *attempt.Event) bool {
		return r.IsReader(e.Client) && e.Attempt.PhaseAt(e) != attempt.Over
	}, history.Crashed))
}
