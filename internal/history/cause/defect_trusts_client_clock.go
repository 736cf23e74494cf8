package cause

import (
	"cmp"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/history"
)

var trustsClientClock = Entry{
	Name:       "trusts-client-clock",
	Kind:       Defect,
	Mistake:    "the lock times the lease by a client's wall clock",
	Harm:       "two holders, or a lock that stays too long, if the clients' clocks differ",
	Evidence:   "the lock reads a client's wrong clock, and a lease then ends early or late without another reason",
	Repair:     "let {server} time the lease: give the key a TTL with PX, or call TIME in the script; in the client, measure only durations, on a monotonic clock",
	SpecRepair: "use NOW in no step, and let Redis time the lease, as in " + specAcquire,
	rules: []rule{
		on(func(m *removal) *clue {
			return m.misclocked(m.who, m.phase == asking && !m.own(), m.event.At, m.who+" took the lock from "+m.event.Owner+" within its lease")
		}),
		on(func(a *admission) *clue {
			return a.misclocked(a.who, !a.failed().any(), a.acquired.At, a.who+" entered without a key of its own")
		}),
		on(func(x *earlyEnd) *clue {
			return x.misclocked(x.who, !x.struck(chaos.LosesKey, chaos.SkewsClock).any(), x.gone, "the lease of "+x.who+" ended early")
		}),
		on(func(x *expiry) *clue {
			// Without a key to watch, the end of a lease is only a guess.
			withinLease := !x.keyed() && x.gone-x.set.At < x.lease()-x.slack && !x.hindrances.any()
			return x.misclocked(x.who, withinLease, x.gone, "the lease of "+x.who+" ended early")
		}),
		on(func(o *keyOutlivedLease) *clue {
			return o.misclocked(o.locked.Client, o.set.Dur > o.lease()+o.slack, o.set.At, "the key of "+o.locked.Client+" outlived its lease")
		}),
	},
}

// misclocked returns a clue if the condition holds, and a lock had read a wrong clock by then. It
// prefers the clock of who.
func (r *run) misclocked(who string, condition bool, until int64, what string) *clue {
	if !condition || len(r.faults) == 0 {
		return nil
	}
	read := cmp.Or(r.logOf(who).during(0, until).last(is(history.Misread)), r.latest(until, is(history.Misread)))
	if read == nil {
		return nil
	}
	return when(true, "%s, after %s had read a clock that is %s", what, read.Client, read.Detail).see(read)
}
