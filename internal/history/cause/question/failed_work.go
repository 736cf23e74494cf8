package question

import (
	"slices"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/history/attempt"
)

// FailedWork asks why a caller cleaned up less after failed work than after successful work.
type FailedWork struct {
	*attempt.Attempt
	Skipped string // what it did only after successful work
}

// Culprit is the call of the work.
func (f *FailedWork) Culprit() *attempt.Event { return f.Released }

// aboutLeftovers has the properties that a missing release can violate.
var aboutLeftovers = []string{"orphan", "stuck", "false-refusal", "zombie", "foreign-renewal", "leak"}

// failedWork returns the question for a violation that follows such work, or nil.
func (b *Breach) failedWork() *FailedWork {
	if !slices.Contains(aboutLeftovers, b.Property) {
		return nil
	}
	for _, failed := range slices.Backward(b.AllEvents(isFailedWork)) {
		t := failed.Attempt
		succeeded := t.Log().Before(failed).Last(attempt.By(t.Thread, history.Released))
		if succeeded == nil || attempt.At(t.Released) > b.At || t.ReleaseFaults(b.At).Any() {
			continue
		}
		switch {
		case b.Left == history.LeftKey && KeyAt(b.Run, b.At) == nil: // that key is not the lock's
		case releases(succeeded.Attempt) && !releases(t):
			return &FailedWork{t, "released"}
		case t.GoesOn() && !succeeded.Attempt.GoesOn():
			return &FailedWork{t, "stopped its renewals"}
		}
	}
	return nil
}

var isFailedWork = attempt.Is(history.WorkFailed)

// releases reports whether an attempt gave up its key when its work had ended. Without a key to watch, any
// request counts.
func releases(t *attempt.Attempt) bool {
	soon := t.Released.At + t.Grace
	if t.Keyed() {
		return t.Log().After(t.Releasing).Until(soon).First(attempt.By(t.Thread, history.Unlocked)) != nil
	}
	return t.Requests().After(t.Releasing).Until(soon).Len() > 0
}
