// Package limit has the inherent limits of leases, the trade-offs, and the mistakes of a lock's caller, one
// in each file. Only a limit lets a lock pass in spite of a violation, so each rule must be narrow.
package limit

import "github.com/lockchaos/simrun/internal/judge/cause/rule"

// All lists the limits. Its order has no meaning.
var All = []*rule.Entry{
	&clockSkew,
	&cutOff,
	&earlyClose,
	&fairTurn,
	&fixedLease,
	&forbiddenCommand,
	&foreignKey,
	&lateRequest,
	&lateTimer,
	&lateWrite,
	&lockOrder,
	&lostCounter,
	&lostKey,
	&noCap,
	&noFencing,
	&outlastedLease,
	&pausedHolder,
	&renewalCap,
	&slowNetwork,
	&slowRollback,
	&splitVote,
	&unfencedRead,
	&unfinishedWork,
}
