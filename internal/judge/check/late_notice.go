package check

import (
	"cmp"
	"time"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
	"github.com/lockchaos/simrun/internal/judge/state"
)

// late-notice: a client stayed inside without its key for longer than the bound, and did not notice.
// The time counts from the loss, or from the entry if the key was lost before. It ends when the client
// notices, leaves, dies or has the key again. The size is that time.
var lateNoticeProperty = Property{
	Name: "late-notice", Unit: Nanoseconds, Severity: Misinformation, LeaseLimit: true, Needs: KeyOwner,
	Broken:    "a holder learned too late, or never, that it had lost its lease",
	DependsOn: "how soon the holder next gets a reply from Redis; in live mode, the bound is longer to allow for a slow machine",
	// One second allows for a slice of work and a round trip.
	Bound: time.Second,
	watch: func(b breaches) checker {
		return &lateNotice{breaches: b, since: map[*state.Client]state.Ref{}}
	},
}

type lateNotice struct {
	breaches
	since map[*state.Client]state.Ref // clients inside that have not noticed their loss
}

func (l *lateNotice) event(e *attempt.Event) {
	if c := l.st.Lost; c != nil && c.Inside && !c.Noticed.Known() {
		l.since[c] = l.st.Now
	}
	switch c := l.st.Who; e.Kind {
	case history.Entered:
		if c != nil && c.Entered == l.st.Now && c.Lost.Known() {
			l.since[c] = l.st.Now
		}
	case history.Noticed, history.Aborted:
		l.close(c, "noticed only %s later that its lease was lost")
	case history.Left:
		l.close(c, "left %s after its lease was lost, and never noticed")
	case history.Crashed:
		l.close(c, "died %s after its lease was lost, and never noticed")
	case history.Locked:
		l.close(c, "had its lease again %s after it was lost, and never noticed")
	}
}

func (l *lateNotice) close(c *state.Client, how string) {
	since, open := l.since[c]
	delete(l.since, c)
	if size := l.st.Now.At - since.At; open && size > l.bound {
		lost := cmp.Or(c.Lost, since) // c.lost is zero if the client has the key again
		l.add(size, named(c), proof(c.Entered, lost, l.st.Now), "%s "+how, c.Name, span(size))
	}
}

func (l *lateNotice) end() []Violation {
	for _, c := range l.st.Inside {
		l.close(c, "was still working at the end, %s after its lease was lost, and never noticed")
	}
	return l.found
}
