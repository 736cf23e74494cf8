package cause

import (
	"time"

	"github.com/lockchaos/simrun/internal/base/text"
)

var longLease = Entry{
	Name:     "long-lease",
	Kind:     Defect,
	Harm:     "a dead holder blocks the lock for far longer than the lease",
	Evidence: "the key lives much longer than the lease",
	Repair:   "check the unit and the amount: EX and EXPIRE take seconds, and a Go Duration counts nanoseconds",
	Wrong:    "SET key token NX EX 30000",
	Right:    "SET key token NX PX 30000",
	rules: []rule{
		on(func(o *overdue) *clue {
			life := max(o.set.Dur, o.locked.Dur)
			return when(life > o.lease(), "%s gave its key a life of %s, and the lease is %s", o.set.Client, text.Duration(time.Duration(life)), span(o.h.Lease)).see(o.set)
		}),
	},
}
