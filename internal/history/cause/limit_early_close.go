package cause

import "github.com/lockchaos/simrun/internal/history"

var earlyClose = Entry{
	Name:     "early-close",
	Kind:     Limit,
	ByCaller: true,
	Harm:     "the key stays for its lease if the client is closed before the release",
	Evidence: "the caller closed the lock or its connections while it held the lock",
	Repair:   "release before you close the client",
	rules: []rule{
		on(func(o *orphan) *clue {
			closed := o.log.during(0, o.until).last(is(history.Closed))
			return when(closed != nil, "%s closed its client before the release", o.who).see(closed)
		}),
		on(func(x *expiry) *clue {
			return when(at(x.closed) < x.due && !x.abandoned(x.due), "%s closed its client while it was working", x.who).see(x.closed)
		}),
		on(func(a *abort) *clue {
			return when(at(a.closed) <= a.noticed.At+a.grace && !a.abandoned(a.end()), "%s closed its client while it was working", a.who).see(a.closed)
		}),
		on(func(s *stay) *clue {
			return when(s.jobEnded() && s.closed.At < s.due, "%s worked on after the shutdown had cancelled its context", s.who).see(s.closed)
		}),
	},
}
