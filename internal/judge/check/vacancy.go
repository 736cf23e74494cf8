package check

import (
	"slices"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
	"github.com/lockchaos/simrun/internal/judge/state"
)

// vacancy finds a place that a semaphore has lost. The other places still change hands, so no single
// wait need be long. It therefore adds up all time in which clients wait beside a free place, and
// starts over when the number of holders reaches a new high.
type vacancy struct {
	*breaches
	cause   state.Ref     // the latest event that may leave a place taken for one more lease
	holders int           // after the last event
	next    *state.Client // waits beside a free place after the last event; nil: nobody does
	last    int64         // the time of the last event

	// A client that only tries does not wait between its tries. That time counts if a refusal both begins and ends it.
	wasRefused   bool // beside a free place, and the holders are the same since
	betweenTries int64

	most          int   // the most holders while clients waited
	waited        int64 // the time waited with that many holders
	waiter        *state.Client
	after, before state.Ref // the cause that preceded those waits, and the end of the last wait
	asked         state.Ref
}

func (v *vacancy) event(e *attempt.Event) {
	st := v.st
	v.count()
	if st.LastFault == st.Now || e.Kind == history.Crashed || v.isFailedRelease(e) {
		v.cause = st.Now
	}
	before := v.holders
	v.holders, v.next, v.last = 0, nil, e.At
	for _, c := range st.Clients {
		if c.Holds() && !c.Crashed {
			v.holders++
		}
	}
	if v.holders > v.most {
		v.close()
	}
	hasFreePlace := len(st.Inside) > 0 && v.holders < st.Header.Permits && st.Active == 0
	if hasFreePlace && slices.ContainsFunc(st.Clients, (*state.Client).Waits) {
		v.next = st.LongestWaiter()
	}
	switch {
	case !hasFreePlace || v.holders != before || v.cause == st.Now:
		v.wasRefused, v.betweenTries = false, 0
	case e.Kind == history.Refused && !e.HasEndedContext() && st.Who != nil:
		if v.betweenTries > 0 {
			v.addWait(st.Who, v.betweenTries)
		}
		v.wasRefused, v.betweenTries = true, 0
	}
}

func (v *vacancy) isFailedRelease(e *attempt.Event) bool {
	if e.Kind != history.Released {
		return false
	}
	return !e.Succeeded() || e.Attempt.Closed != nil && mayHideFailure(v.st, e)
}

// count adds the time since the last event.
func (v *vacancy) count() {
	from := v.last
	if v.cause.Known() {
		from = max(from, state.After(v.cause.At, v.st.Header.Lease))
	}
	switch passed := v.st.Now.At - from; {
	case v.holders < v.most || passed <= 0:
	case v.next != nil:
		v.addWait(v.next, passed)
	case v.wasRefused:
		v.betweenTries += passed
	}
}

func (v *vacancy) addWait(waiter *state.Client, wait int64) {
	if v.waited == 0 {
		v.most, v.waiter, v.asked, v.after = v.holders, waiter, waiter.Asked, v.cause
	}
	v.waited += wait
	v.before = v.st.Now
}

func (v *vacancy) close() {
	if v.waited > v.bound {
		v.add(v.waited, named(v.waiter), proof(v.after, v.asked, v.before),
			"clients waited for %s beside a free place: the semaphore admits %d, and let in only %d at a time", span(v.waited), v.st.Header.Permits, v.most)
		v.found[len(v.found)-1].At = v.before.At
	}
	v.most, v.waited = 0, 0
}
