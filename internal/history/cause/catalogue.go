package cause

import (
	"strings"

	"github.com/lockchaos/simrun/internal/history"
)

// Catalogue lists all defects and limits. The first entry that matches answers a question, so an
// entry stands before the more general ones. README.md says how to add one.
var Catalogue = withServerNames([]*Entry{
	// Defects that no fault excuses.
	&shortLease,
	&leaseRoundedDown,
	&fractionalLease,
	&refusalIgnored,
	&lateGrantTrusted,
	&scriptNotReloaded,
	&trustsClientClock,

	// The caller's mistakes.
	&earlyClose,
	&lockOrder,
	&foreignKey,
	&forbiddenCommand,

	// Known risks.
	&lostKey,
	&clockSkew,
	&pausedHolder,
	&lateWrite,
	&lateRequest,
	&cutOff,
	&slowNetwork,
	&lostCounter,
	&unfencedRead,

	// Trade-offs.
	&noFencing,
	&renewalCap,
	&noCap,
	&fixedLease,
	&slowRollback,
	&fairTurn,
	&splitVote,
	&lateTimer,
	&unfinishedWork,

	// Defects of read-write locks.
	&readerForgotten,
	&writerNotAlone,
	&readersTakeTurns,
	&deadReaderBlocks,

	// Defects that touch another client's key.
	&checkThenDelete,
	&sharedToken,
	&reusedToken,
	&closeFreesKey,
	&earlyRelease,
	&claimReleased,
	&checkThenExtend,
	&uncheckedRenewal,
	&uncheckedRelease,
	&nonAtomicAcquire,
	&waiterDeletesKey,
	&waiterRenewsKey,

	// Defects that let a client in, or leave it inside.
	&crossedGrant,
	&failsOpen,
	&absoluteExpiry,
	&entersWithoutGrant,
	&renewalUnderAcquireContext,
	&noRenewal,
	&givesUpEarly,
	&falseAlarm,
	&renewalStops,
	&renewalRetakesKey,
	&renewsAfterRelease,
	&lossNotReported,
	&renewalResultIgnored,
	&ownTokenTrusted,
	&noMargin,
	&leaseCountedFromReply,
	&noDeadline,

	// Defects that mislead the caller or the store.
	&uncheckedHeld,
	&releaseHidesLoss,
	&lateFence,
	&fenceRepeats,

	// Defects that lock clients out.
	&renewalDropsExpiry,
	&noExpiry,
	&longLease,
	&releaseNotRetried,
	&releaseUnderEndedContext,
	&unclaimedGrant,
	&acquireNotIdempotent,
	&releaseLeavesKey,
	&acquireLeavesKey,
	&livelock,
	&releaseKeepsState,
	&stickyError,
	&missedWakeup,
	&longBackoff,
	&staleQueueEntry,

	// Defects of the lock as a program.
	&ignoresContext,
	&goroutineLeak,
	&retryStorm,
	&keyLeak,
	&subscriptionLeak,
	&busyLoop,
	&panics,
})

// withServerNames fills in the fixes of the entries.
func withServerNames(entries []*Entry) []*Entry {
	for _, e := range entries {
		e.OwnServerRepair = strings.ReplaceAll(e.Repair, "{server}", history.ServerName(true))
		e.Repair = strings.ReplaceAll(e.Repair, "{server}", history.ServerName(false))
	}
	return entries
}
