package measure

import (
	"fmt"
	"time"

	"github.com/lockchaos/simrun/internal/guarantee"
	"github.com/lockchaos/simrun/internal/history"
)

// start is a fault that begins at one request of a run.
type start struct {
	guarantee.Case     // without its times
	index          int // of the request
	request        guarantee.Request
	hitsReply      bool
}

func (s start) String() string {
	said := "a holder's " + s.request.Command
	switch {
	case s.Company == guarantee.AfterHolder:
		said = "a waiter's " + s.request.Command
	case s.request.Step == history.Waiting:
		said = s.request.Command + " before the work"
	case s.request.Step == history.Releasing:
		said = s.request.Command + " after the work"
	}
	if s.hitsReply {
		said = "the reply to " + said
	}
	if s.Server > 0 {
		said += fmt.Sprint(", on server ", s.Server)
	}
	if s.Patient {
		said += ", without a read timeout"
	}
	return said
}

// starts lists the ways in which a kind of fault can begin at the requests of a holder, of its release, and of a waiter.
func (m *measurer) starts(kind guarantee.Kind, w weakness) (all []start) {
	add := func(company guarantee.Company, work time.Duration, step history.Kind) {
		c := w.Case
		c.Kind, c.Timed, c.Company, c.Work = kind, true, company, max(work, guarantee.ShortestWork).Truncate(time.Microsecond)
		for i, q := range m.requests(c, w.seed) {
			if q.Step == step {
				all = append(all, m.variants(start{Case: c, index: i, request: q})...)
			}
		}
	}
	whole := min(w.Work, w.hold.Weakest.Truncate(time.Millisecond)+polledLeases*w.lease)
	untilWeakest := whole
	if m.traits.HasRenewals() && w.hold.Weakest < whole {
		untilWeakest = (w.hold.Weakest - w.lead).Truncate(time.Millisecond)
	}
	add(guarantee.Alone, whole, history.Waiting)
	add(guarantee.Alone, whole, history.Entered)
	add(guarantee.Alone, untilWeakest, history.Entered) // for the requests at the end of the work
	add(guarantee.BeforeNext, untilWeakest, history.Releasing)
	add(guarantee.AfterHolder, untilWeakest, history.Waiting)
	return all
}

// variants returns the forms that a fault can take at one request.
func (m *measurer) variants(atRequest start) (all []start) {
	atReply := atRequest
	atReply.hitsReply = true
	switch atRequest.Kind {
	case guarantee.Pause:
		all = []start{atReply}
	case guarantee.LateGrant:
		if atReply.request.OfService {
			atReply.Failure = guarantee.Held
		}
		all = append(m.withoutTimeout(atReply), atReply)
	case guarantee.Partition:
		worst, delayed := atRequest, atRequest
		delayed.Failure = guarantee.Delayed
		worst.hitsReply = atRequest.request.Step == history.Waiting // only then does the lease run
		all = append(m.withoutTimeout(worst), atReply, atRequest)
		if !delayed.request.OfService {
			all = append(all, delayed)
		}
	case guarantee.Reset:
		refused := atRequest
		atReply.Failure, refused.Failure = guarantee.Dropped, guarantee.Refused
		all = []start{atReply, atRequest, refused}
	}
	if !atRequest.Quorum {
		return all
	}
	return onServers(all)
}

// withoutTimeout returns a holder's start with a patient Env.Redis, because the user's client may wait longer than
// that one. It returns none if the lock has its own client.
func (m *measurer) withoutTimeout(s start) []start {
	if hasOwnClient := m.traits.OwnClient || history.LanguageOf(m.Lock.Name) != ""; hasOwnClient || s.Company != guarantee.Alone {
		return nil
	}
	s.Patient = true
	return []start{s}
}

// onServers lets each fault hit the server of its request. At the first server, it also hits all of them.
func onServers(starts []start) (all []start) {
	for _, s := range starts {
		if hitsOneMessage := s.Kind == guarantee.LateGrant || s.Failure == guarantee.Delayed; s.request.Server == 1 && !hitsOneMessage {
			all = append(all, s)
		}
		if s.Server = s.request.Server; s.Kind != guarantee.Pause {
			all = append(all, s)
		}
	}
	return all
}

// requests returns those of A in a timed case without its fault.
func (m *measurer) requests(c guarantee.Case, seed uint64) []guarantee.Request {
	calm := m.calm
	calm.Timed, calm.Work = true, c.Work
	if c.Company == guarantee.AfterHolder {
		calm.Company = c.Company
	}
	if hold := m.play(calm, seed).hold; hold != nil {
		return hold.Requests
	}
	return nil
}

// aim returns the case of a start for one seed, because each seed has its own latencies.
func (m *measurer) aim(s start, seed uint64) guarantee.Case {
	const underWay = 20 * time.Microsecond // less than any latency of a case
	if all := m.requests(s.Case, seed); s.index < len(all) {
		s.request = all[s.index]
	}
	if s.At = s.request.Sent; s.hitsReply && s.Kind != guarantee.LateGrant { // that fault chooses the next request
		s.At = s.request.Arrived
	}
	s.At = (s.At + underWay).Truncate(time.Microsecond)
	return s.Case
}
