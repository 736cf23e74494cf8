package limit

import "github.com/lockchaos/simrun/internal/judge/cause/rule"

// outlastedLease has no rules, because it only replaces two defects. See work.go in package cause.
var outlastedLease = rule.Entry{
	Name:          "outlasted-lease",
	Harm:          "two holders if the work takes longer than declared, or a delay adds the rest of the lease to it",
	Evidence:      "the declared work takes at most 90 % of the shortest TTL that the lock sets",
	Fix:           rule.Fix{Summary: "give the work a timeout, and choose a lease that also outlasts your longest pause"},
	Measured:      true,
	AlwaysAllowed: true,
}
