package question

import (
	"slices"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
)

// FailedWork asks why a caller cleaned up less after failed work than after successful work.
type FailedWork struct {
	*attempt.Attempt
	KeptKey bool // or else only its renewals
}

// Culprit is the call of the work, or the release that an ended context has stopped.
func (f *FailedWork) Culprit() *attempt.Event {
	if f.KeptKeyAfterCancel() && f.Releasing.Site != nil {
		return f.Releasing
	}
	return f.Released
}

// KeptKeyAfterCancel reports whether the key stayed after the end of a context that also reaches the release.
func (f *FailedWork) KeptKeyAfterCancel() bool {
	return f.KeptKey && f.Failed.Detail == history.WorkCancelled && f.Released.HasEndedContext()
}

// aboutLeftovers has the properties that a missing release can violate.
var aboutLeftovers = []string{"orphan", "stuck", "false-refusal", "zombie", "foreign-renewal", "leak"}

// failedWork returns the question for a violation that follows such work, or nil. The first failure that
// shows the mistake is the plainest.
func (b *Breach) failedWork() *FailedWork {
	if !slices.Contains(aboutLeftovers, b.Property) || b.Left == history.LeftKey && KeyAt(b.Run, b.At) == nil { // that key is not the lock's
		return nil
	}
	for _, failed := range b.AllEvents(isFailedWork) {
		t := failed.Attempt
		if attempt.At(t.Released) > b.At || t.ReleaseFaults(b.At).Any() {
			continue
		}
		if key, renewals := keptOnlyAfter(t); key || renewals {
			return &FailedWork{t, key}
		}
	}
	return nil
}

// keptOnlyAfter compares failed work with the thread's first section, or else with the probe's.
func keptOnlyAfter(t *attempt.Attempt) (key, renewals bool) {
	if first := t.Log().First(attempt.By(t.Thread, history.Released)); first != nil && first.Attempt.Failed == nil {
		return releases(first.Attempt) && !releases(t), t.GoesOn() && !first.Attempt.GoesOn()
	}
	if t.Header.Traits == nil || !t.Header.Records(history.TraitGoesOn) {
		return false, false
	}
	usual := t.Traits()
	return !usual.NeverFrees && !t.Header.Claim && !asksAtRelease(t), t.GoesOn() && !usual.GoesOn
}

var isFailedWork = attempt.Is(history.WorkFailed)

// releases reports whether an attempt gave up its key when its work had ended. Without a key to watch, any
// request counts.
func releases(t *attempt.Attempt) bool {
	soon := t.Released.At + t.Grace
	if t.Keyed() {
		return t.Log().After(t.Releasing).Until(soon).First(attempt.By(t.Thread, history.Unlocked)) != nil
	}
	return asksAtRelease(t)
}

func asksAtRelease(t *attempt.Attempt) bool {
	return t.SentSinceRelease().Until(t.Released.At+t.Grace).Len() > 0
}
