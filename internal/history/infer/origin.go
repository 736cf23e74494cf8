package infer

import (
	"slices"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/history/required"
)

// This file finds the request behind an effect, and how far its sender had got.

func (r *Reader) addRequest(e *event) {
	if e.Call == "" {
		if !required.Housekeeping(e.Detail) {
			r.latest[e.Client] = e
		}
		return
	}
	r.requests = appendRecent(r.requests, e)
	if t := r.turnOf(e); t != nil {
		t.sentInAcquire = t.sentInAcquire || e.Call == history.InAcquire
		t.sentInRelease = t.sentInRelease || e.Call == history.InRelease
	}
}

// linkedRequest returns the request to which an effect points, if the effect's own process sent it.
// A key that one client hands to another has none.
func (r *Reader) linkedRequest(e *event) *event {
	i, found := slices.BinarySearchFunc(r.requests, e.Of, func(request *event, seq int) int { return request.Seq - seq })
	if !found || r.requests[i].Client != history.Process(e.Client) {
		return nil
	}
	return r.requests[i]
}

// withOrigin returns a copy of an effect with Of and SentAfter.
func (r *Reader) withOrigin(e *event) *event {
	e = new(*e)
	var step *event
	if request := r.linkedRequest(e); request != nil {
		step = r.linkedStep(e.Client, request)
	} else if request := r.latest[history.Process(e.Client)]; request != nil && e.Of == 0 {
		e.Of = request.Seq
	}
	if t := r.current[e.Client]; t != nil && step == nil {
		step = r.likelyStep(e, t)
	}
	if step != nil {
		e.SentAfter = step.Seq
	}
	return e
}

// linkedStep returns the step after which a thread sent a request, or nil.
func (r *Reader) linkedStep(thread string, request *event) *event {
	t := r.turnAt(thread, request.Sent)
	if own := r.turnOf(request); own != nil && (t == nil || !own.serves(t, request)) {
		t = own
	}
	if t == nil {
		return nil
	}
	return t.stepAt(request.Sent)
}

// serves reports whether a goroutine that this turn has started sent a request for another turn. A lock
// may send all its commands, or all its renewals, from one goroutine that its first acquire starts.
func (t *turn) serves(other *turn, request *event) bool {
	ended := request.Call == history.InCleanUp || request.Call == history.InBackground && t.stepAt(request.Sent).Kind == history.Released
	if t == other || !ended {
		return false
	}
	switch other.stepAt(request.Sent).Kind {
	case history.Waiting:
		return !other.sentInAcquire
	case history.Releasing:
		return !other.sentInRelease
	case history.Acquired, history.Left:
		return request.Call != history.InCleanUp
	}
	return false
}

// likelyStep returns the step after which a turn's thread sent a request that has no link. That is its
// latest step, unless a fault has delayed the request, or only an acquire can have had this effect.
func (r *Reader) likelyStep(e *event, t *turn) *event {
	since, delayed := r.delayedSince(e)
	renews := r.header.Traits == nil || r.header.Traits.Renews
	removes := e.Kind == history.Unlocked && e.Value != history.Overwritten
	var step *event
	switch {
	case e.Kind == history.Locked && !renews && !t.extended:
		step = t.steps[0]
	case !delayed:
	case removes:
		step = r.firstStep(t.thread, history.Releasing, since-r.header.Grace())
		if step == nil && e.Owner == e.Client && t.lastStep().At > since { // the clean-up after an earlier try
			step = t.steps[0]
		}
	case t.holds():
	case e.Kind == history.Renewed, e.Kind == history.Shortened:
		step = r.firstStep(t.thread, history.Left, since)
	case renews: // a hold that has spent half a lease in the fault has sent a renewal
		step = r.firstStep(t.thread, history.Left, since+r.header.Lease/2)
	}
	if step == nil || removes && t.releases() {
		return t.lastStep()
	}
	return step
}

// firstStep returns a thread's first step of a kind from a time on, or nil.
func (r *Reader) firstStep(thread string, kind history.Kind, from int64) (found *event) {
	for _, t := range slices.Backward(r.turns) {
		if t.thread != thread {
			continue
		}
		if i := slices.IndexFunc(t.steps, func(step *event) bool { return step.Kind == kind && step.At >= from }); i >= 0 {
			found = t.steps[i]
		}
		if t.steps[0].At < from {
			break
		}
	}
	return found
}

// delay is a lasting fault that can hold up requests.
type delay struct{ fired, over *event }

func (r *Reader) addFault(e *event) {
	process := history.Process(e.Client)
	delays := slices.DeleteFunc(r.delays[process], func(d delay) bool { return r.isPast(d, e) })
	effects := r.header.EffectsOf(e.Fault)
	if e.Kind == history.Over {
		same := func(d delay) bool { return d.over == nil && d.fired.Fault == e.Fault && d.fired.Server == e.Server }
		if i := slices.IndexFunc(delays, same); i >= 0 {
			delays[i].over = e
		}
	} else if e.Dur > 0 && (slices.Contains(effects, chaos.Blocks) || slices.Contains(effects, chaos.Stops)) {
		delays = append(delays, delay{fired: e})
	}
	r.delays[process] = delays
}

// isPast reports whether all requests that a delay has held up had arrived before an event.
func (r *Reader) isPast(d delay, e *event) bool {
	return d.over != nil && d.over.At < e.At-r.header.Trip()
}

// delayedSince returns the start of the first fault that may have held up the request behind an effect.
func (r *Reader) delayedSince(e *event) (since int64, delayed bool) {
	since = e.At
	for _, d := range slices.Concat(r.delays[""], r.delays[history.Process(e.Client)]) {
		if !r.isPast(d, e) {
			since, delayed = min(since, d.fired.At), true
		}
	}
	return since, delayed
}
