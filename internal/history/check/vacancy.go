package check

import (
	"slices"

	"github.com/lockchaos/simrun/internal/history"
)

// vacancy finds a place that a semaphore has lost. The other places still change hands, so no single
// wait need be long. It therefore adds up all time in which clients wait beside a free place, and
// starts over when the number of holders reaches a new high.
type vacancy struct {
	*breaches
	cause   ref     // the latest event that may leave a place taken for one more lease
	holders int     // after the last event
	next    *client // waits beside a free place after the last event; nil: nobody does
	last    int64   // the time of the last event

	most          int   // the most holders while clients waited
	waited        int64 // the time waited with that many holders
	waiter        *client
	after, before ref // the cause that preceded those waits, and the end of the last wait
	asked         ref
}

func (v *vacancy) event(e *history.Event) {
	st := v.st
	v.count()
	if st.lastFault == st.now || e.Kind == history.Crashed || e.Kind == history.Released && e.Detail != "" {
		v.cause = st.now
	}
	v.holders, v.next, v.last = 0, nil, e.At
	for _, c := range st.clients {
		if c.phase == held && !c.crashed {
			v.holders++
		}
	}
	if v.holders > v.most {
		v.close()
	}
	if len(st.inside) > 0 && v.holders < st.h.Permits && st.active == 0 && slices.ContainsFunc(st.clients, (*client).waits) {
		v.next = st.longestWaiter()
	}
}

// count adds the time since the last event.
func (v *vacancy) count() {
	from := v.last
	if v.cause.known() {
		from = max(from, after(v.cause.at, v.st.h.Lease))
	}
	if v.next == nil || v.holders < v.most || v.st.now.at <= from {
		return
	}
	if v.waited == 0 {
		v.most, v.waiter, v.asked, v.after = v.holders, v.next, v.next.asked, v.cause
	}
	v.waited += v.st.now.at - from
	v.before = v.st.now
}

func (v *vacancy) close() {
	if v.waited > v.bound {
		v.add(v.waited, named(v.waiter), proof(v.after, v.asked, v.before),
			"clients waited for %s beside a free place: the semaphore admits %d, and let in only %d at a time", span(v.waited), v.st.h.Permits, v.most)
		v.found[len(v.found)-1].At = v.before.at
	}
	v.most, v.waited = 0, 0
}
