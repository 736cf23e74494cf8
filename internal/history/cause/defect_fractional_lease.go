package cause

import (
	"strings"
	"time"

	"github.com/lockchaos/simrun/internal/history"
)

var fractionalLease = Entry{
	Name:       "fractional-lease",
	Kind:       Defect,
	Mistake:    "the lease is sent with a fraction, which Redis refuses",
	Harm:       "nobody gets the lock if the lease is not a whole number of seconds",
	Evidence:   "the lease has a fraction of a second, and Redis answers the acquire that a value is not an integer",
	Repair:     "send the lease as an integer number of milliseconds (PX, PEXPIRE), in the acquire and in each renewal",
	SpecRepair: "send LEASE undivided, with PX or PEXPIRE, also in renew, as in " + specAcquire,
	rules: []rule{
		on(func(w *wait) *clue { return w.refusedFraction(w.who, w.log) }),
		on(func(x *expiry) *clue { return x.refusedFraction(x.who, x.log.after(x.set).during(0, x.due)) }),
		on(func(a *abort) *clue { return a.refusedFraction(a.who, a.log.after(a.set).upTo(a.noticed)) }),
	},
}

var notAnInteger = where("not an integer", func(e *event) bool {
	return strings.Contains(e.Text, "not an integer")
}, history.Errored, history.Refused)

// refusedFraction finds the error with which Redis refused a lease that has a fraction of a second.
func (r *run) refusedFraction(who string, l log) *clue {
	if r.h.Lease%int64(time.Second) == 0 {
		return nil
	}
	refusal := l.first(notAnInteger)
	found := when(refusal != nil, "%s refused %s's lease of %s", r.server(), who, span(r.h.Lease)).see(refusal)
	if refusal != nil && refusal.Kind == history.Errored {
		return found.blame(refusal)
	}
	return found
}
