package attempt

import (
	"slices"

	"github.com/lockchaos/simrun/internal/history"
)

// This file compares what a call has returned with what Redis did.

// DeniesRemoval returns the removal of the attempt's own key by its release, if that release has reported a failure.
// It returns nil if the lock had another reason for that: the work has failed, was stopped, or took much of the lease.
func (t *Attempt) DeniesRemoval() *Event {
	if t.Released == nil || t.Released.Succeeded() || t.Released.HasEndedContext() || t.Failed != nil || t.Aborted != nil {
		return nil
	}
	if t.Log().After(t.Entered).UpTo(t.Released).First(Is(history.Violated)) != nil { // the error is that of an assertion
		return nil
	}
	h := t.Hold()
	if h == nil || h.Noticed != nil || h.Lost == nil || h.Lost.Client != t.Thread || h.Lost.Seq < t.Releasing.Seq {
		return nil
	}
	mayHaveLostOtherKey := t.Header.Keys > 1 || t.TooShort(h.Set.FullLife())
	if h.Lost.Kind != history.Unlocked || h.Lost.At-t.Asked.At > h.Life/2 || mayHaveLostOtherKey {
		return nil
	}
	return h.Lost
}

// HasMetFault reports whether any fault has fired so far, apart from one that only lets a client arrive late.
func (r *Run) HasMetFault() bool {
	return r.HasForgotten() && len(r.Header.Faults) > 0 || slices.ContainsFunc(r.AllFaults, func(f *Fault) bool { return !r.OnlyDelaysStart(f) })
}

// OnlyDelaysStart reports whether a fault hangs a client before it has begun.
func (r *Run) OnlyDelaysStart(f *Fault) bool {
	return history.FaultName(f.Fired.Fault) == "hang" && f.Fired.At <= r.Slack
}
