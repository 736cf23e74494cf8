package forms

import (
	"crypto/rand"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/redis/go-redis/v9"
)

// broken is a lock with a wrong form, and the state that only wrong forms need.
//
// The comment of each wrong form has a fixed wording, from which the manual learns what to quote:
// "NAME has the defect DEFECT. It replaces RIGHT; see also HELPER, HELPER."
type broken struct {
	*Lock
	wallClock func() time.Time
	id        string
	claimed   string // a token
	scripts   sync.Map
	failure   error
	primary   atomic.Pointer[redis.Client]
}

// Break replaces a part of a new lock with the wrong form of a defect. The lock needs the option that
// the part belongs to. wallClock is the client's time of day.
func Break(l *Lock, defect string, wallClock func() time.Time) error {
	plant, known := wrongForms[defect]
	if !known {
		return fmt.Errorf("the defect %q has no wrong form", defect)
	}
	plant(&broken{Lock: l, wallClock: wallClock, id: rand.Text()})
	return nil
}

var wrongForms = map[string]func(*broken){
	"absolute-expiry":               func(l *broken) { l.take = l.setUntil },
	"acquire-leaves-key":            func(l *broken) { l.cleanUp = l.forgetTry },
	"acquire-not-idempotent":        func(l *broken) { l.take = l.setNX },
	"blocked-connection":            func(l *broken) { l.wait = l.blockPastTimeout },
	"busy-loop":                     func(l *broken) { l.wait = l.pollAndSpin },
	"check-then-delete":             func(l *broken) { l.free = l.checkThenDelete },
	"check-then-extend":             func(l *broken) { l.extend = l.checkThenExtend },
	"claim-released":                func(l *broken) { l.release = l.deleteClaim },
	"close-frees-key":               func(l *broken) { l.close = l.closeAndRelease },
	"cross-slot":                    func(l *broken) { l.free = l.deleteAcrossSlots },
	"crossed-grant":                 func(l *broken) { l.channel, l.wait = l.channelOfAllDatabases, l.listenForGrant },
	"data-in-key":                   func(l *broken) { l.release = l.saveAndRelease },
	"dead-reader-blocks":            func(l *broken) { l.take = l.setIfNoEntry },
	"early-release":                 func(l *broken) { l.unlock = l.unlockFirst },
	"enters-without-grant":          func(l *broken) { l.wait = l.pollFiveTimes },
	"error-skips-release":           func(l *broken) { l.do = l.unlockAfterSuccess },
	"exits-on-error":                func(l *broken) { l.extend = l.extendOrExit },
	"fails-open":                    func(l *broken) { l.try = l.tryHopefully },
	"false-alarm":                   func(l *broken) { l.deadline = l.onlyMargin },
	"fence-repeats":                 func(l *broken) { l.draw = l.countAndExpire },
	"fractional-lease":              func(l *broken) { l.take = l.setFraction },
	"gives-up-early":                func(l *broken) { l.renew = l.renewOrGiveUp },
	"goroutine-leak":                func(l *broken) { l.keep = l.keepByTicker },
	"ignores-context":               func(l *broken) { l.wait = l.pollForEver },
	"key-leak":                      func(l *broken) { l.free = l.deleteAndRecord },
	"late-fence":                    func(l *broken) { l.draw = l.countAnyTime },
	"late-grant-trusted":            func(l *broken) { l.enter = l.enterAnyTime },
	"lease-counted-from-reply":      func(l *broken) { l.renew = l.renewFromReply },
	"lease-rounded-down":            func(l *broken) { l.take = l.setWholeSeconds },
	"livelock":                      func(l *broken) { l.deadline = l.withFixedMargin },
	"long-backoff":                  func(l *broken) { l.pause = l.doubleForEver },
	"long-lease":                    func(l *broken) { l.take = l.setMillisAsSeconds },
	"loss-not-reported":             func(l *broken) { l.lost = l.noChannel },
	"low-cap":                       func(l *broken) { l.keep = l.keepThreeTimes },
	"missed-failover":               func(l *broken) { l.eval = l.runAtFirstPrimary },
	"missed-wakeup":                 func(l *broken) { l.wait = l.listenOnly },
	"nested-acquire":                func(l *broken) { l.do = l.lockTwice },
	"no-deadline":                   func(l *broken) { l.begin = l.beginWithoutTimer },
	"no-expiry":                     func(l *broken) { l.take = l.setThenExpire },
	"no-margin":                     func(l *broken) { l.deadline = l.withoutMargin },
	"no-renewal":                    func(l *broken) { l.begin = l.beginBare },
	"non-atomic-acquire":            func(l *broken) { l.take = l.checkThenSet },
	"own-token-trusted":             func(l *broken) { l.try = l.tryOnOldKey },
	"panic":                         func(l *broken) { l.extend = l.extendAndAssert },
	"rare-renewal":                  func(l *broken) { l.keep = l.keepAtHalfTime },
	"reader-forgotten":              func(l *broken) { l.free = l.removeAllReaders },
	"readers-take-turns":            func(l *broken) { l.take = l.addOnlyReader },
	"refusal-ignored":               func(l *broken) { l.confirm = l.drawFenceBlindly },
	"release-hides-loss":            func(l *broken) { l.remove = l.removeQuietly },
	"release-keeps-state":           func(l *broken) { l.unlock = l.unlockThenForget },
	"release-leaves-key":            func(l *broken) { l.unlock = l.unlockWithNewToken },
	"release-not-retried":           func(l *broken) { l.remove = l.removeOnce },
	"release-under-ended-context":   func(l *broken) { l.release = l.releaseUnderContext },
	"release-without-grant":         func(l *broken) { l.do = l.unlockAlways },
	"renewal-drops-expiry":          func(l *broken) { l.extend = l.extendBySet },
	"renewal-flood":                 func(l *broken) { l.keep = l.keepWithoutPause },
	"renewal-result-ignored":        func(l *broken) { l.renew = l.renewBlindly },
	"renewal-retakes-key":           func(l *broken) { l.extend = l.extendByTaking },
	"renewal-stops":                 func(l *broken) { l.keep = l.keepUntilError },
	"renewal-under-acquire-context": func(l *broken) { l.begin = l.beginUnderContext },
	"renews-after-release":          func(l *broken) { l.keep = l.keepForEver },
	"repeated-work":                 func(l *broken) { l.do = l.retryAfterLoss },
	"retry-storm":                   func(l *broken) { l.cleanUp = l.removeEach },
	"reused-token":                  func(l *broken) { l.token = l.tokenOfObject },
	"script-not-reloaded":           func(l *broken) { l.eval = l.runByDigest },
	"shared-token":                  func(l *broken) { l.token = l.fixedToken },
	"short-lease":                   func(l *broken) { l.take = l.setSecondsAsMillis },
	"shrinking-lease":               func(l *broken) { l.keep = l.keepByDeadline },
	"silent-cap":                    func(l *broken) { l.keep = l.keepAndForget },
	"stale-hold":                    func(l *broken) { l.try = l.tryOnlyOnce },
	"stale-queue-entry":             func(l *broken) { l.isFirst = l.firstForEver },
	"stale-read":                    func(l *broken) { l.free = l.deleteIfReplicaAgrees },
	"start-resets-key":              func(l *broken) { l.start = l.clearStaleKey },
	"sticky-error":                  func(l *broken) { l.wait = l.pollUnlessFailed },
	"subscription-leak":             func(l *broken) { l.wait = l.listenAndLeave },
	"trusts-client-clock":           func(l *broken) { l.take = l.setByOwnClock },
	"unchecked-held":                func(l *broken) { l.owns = l.keyExists },
	"unchecked-release":             func(l *broken) { l.free = l.deleteAnyKey },
	"unchecked-renewal":             func(l *broken) { l.extend = l.extendAnyKey },
	"unclaimed-grant":               func(l *broken) { l.free, l.wait = l.handOver, l.awaitHandOver },
	"waiter-deletes-key":            func(l *broken) { l.cleanUp = l.deleteAfterFailure },
	"waiter-renews-key":             func(l *broken) { l.take = l.expireAlways },
	"writer-not-alone":              func(l *broken) { l.take = l.setDespiteReaders },
	"wrong-answer":                  func(l *broken) { l.free = l.deleteAndMisread },
	"zero-lease":                    func(l *broken) { l.extend = l.extendByUnsetLease },
}

func unlessNil(err error) error {
	if errors.Is(err, redis.Nil) {
		return nil
	}
	return err
}
