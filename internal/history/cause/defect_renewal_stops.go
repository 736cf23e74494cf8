package cause

var renewalStops = Entry{
	Name:     "renewal-stops",
	Kind:     Defect,
	Harm:     "the lease runs out although Redis is reachable",
	Evidence: "a lock that renews in a probe run lets this key run out, with time to spare after any fault",
	Repair:   "keep renewing after an error, retry soon, and start the renewals anew for each hold",
	Wrong:    "every lease/3: if renew() fails: return",
	Right:    "every lease/3: while renew() fails: sleep a moment",
	rules: []rule{
		on(func(x *expiry) *clue {
			return when(true, "%s did not renew in the last %s of its lease", x.who, span(x.due-max(x.set.At, x.hindrances.end()))).see(x.hindrances.fired())
		}),
		on(func(a *abort) *clue {
			return when(true, "%s let its lease run out although it could reach Redis", a.who).see(a.hindrances.fired())
		}),
	},
}
