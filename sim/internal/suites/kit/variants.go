package kit

import (
	"sync"
	"time"
)

// variants are the changes to a sound lock that the matrix has no row for. Some leave it sound.
var variants = map[string]func(*mutex){
	"simple": keepsItSimple,

	// Acquiring.
	"asks-again":             asksAgain(false),
	"asks-again-and-renews":  asksAgain(true),
	"digest-in-package":      keepsDigestInPackage,
	"enters-after-any-error": entersAfterAnyError,
	"expires-after-set":      expiresAfterSet,
	"expires-by-env-clock":   expiresByEnvClock,
	"grant-by-env-clock":     timesGrantByEnvClock,
	"hold-by-env-clock":      timesHoldByEnvClock,
	"expires-by-own-clock":   expiresByOwnClock,
	"frees-what-it-takes":    func(m *mutex) { m.take = both(m.take, both(m.free, m.owns)) },
	"hides-errors":           hidesErrors,
	"keeps-connection":       keepsConnection,
	"keeps-connection-tries": keepsConnectionAndTriesOnce,
	"one-token-set-nx": func(m *mutex) {
		m.newToken, m.take = func() string { return "token of " + m.Owner[:1] }, m.script(when(luaAbsent, m.layout.put+luaExpire))
	},
	"reply-timeout-1m":       timesOutAfter(time.Minute),
	"reply-timeout-5s":       timesOutAfter(5 * time.Second),
	"reply-timeout-90s":      timesOutAfter(90 * time.Second),
	"owner-as-token":         usesOwnerAsToken,
	"remembers-error":        remembersError,
	"resends-after-20s":      triesAgainAfter(20 * time.Second),
	"resends-after-3s":       triesAgainAfter(3 * time.Second),
	"reuses-token":           reusesToken,
	"rounds-lease-down":      func(m *mutex) { m.Lease = m.Lease.Truncate(time.Second) },
	"spins":                  spins,
	"takes-in-seconds":       takesInSeconds,
	"takes-long":             takesLong(func(s step) step { return s }),
	"takes-long-and-ignores": takesLong(regardless),
	"token-by-env-clock":     namesTokenByEnvClock,
	"tries-majority":         triesMajority,
	"undoes-for-ever":        undoesForEver,
	"undoes-for-one-lease":   undoesForOneLease,
	"undoes-in-background":   undoesInBackground,

	// Sends that fail at the client.
	"releases-within-5ns":  releasesWithin(5 * time.Nanosecond),
	"releases-within-5s":   releasesWithin(5 * time.Second),
	"sleeps-after-timeout": sleepsAfterTimeout,

	// Waiting for replicas.
	"wait-100ms":          replicated(100*time.Millisecond, true),
	"wait-1s":             replicated(time.Second, true),
	"wait-1s-no-undo":     replicated(time.Second, false),
	"wait-10s":            replicated(10*time.Second, true),
	"wait-1m":             replicated(time.Minute, true),
	"replica-if-free":     asksReplicaIfFree,
	"replica-if-held":     asksReplicaIfHeld,
	"replica-and-forgets": readsReplicaAndForgets,
	"wait-in-multi":       waitsInMulti,
	"wait-in-script":      waitsInScript,

	// Waiting for the lock.
	"deadlocks":          deadlocks,
	"hands-over":         handsOver(200 * time.Millisecond),
	"hands-over-unheard": handsOver(time.Minute),
	"queues-1h":          queues(time.Hour),
	"queues-2s":          queues(2 * time.Second),
	"queues-8s":          queues(8 * time.Second),
	"sleeps-long":        sleepsLong,

	// Renewing and holding.
	"cap-1":                   renewsOnly(1),
	"cap-3":                   renewsOnly(3),
	"huge-margin":             func(m *mutex) { m.margin = m.Lease * 9 / 10 },
	"only-asked":              func(m *mutex) { m.Lost = nil },
	"renewal-error-skips":     func(m *mutex) { m.renewalFailed = func(h *hold) { _ = sleep(h.ctx, m.every) } },
	"renewal-error-stops":     func(m *mutex) { m.renewalFailed = func(h *hold) { h.stop() } },
	"renews-by-digest":        renewsByDigest,
	"renews-in-seconds":       renewsInSeconds,
	"renews-once":             renewsOnce,
	"retakes-then-resigns":    retakesThenResigns,
	"stops-only-after-errors": stopsOnlyAfterErrors,

	// Releasing.
	"deletes-through-one-goroutine": deletesThroughOneGoroutine,
	"deletes-under-context":         func(m *mutex) { m.release = m.del },
	"only-checks-key":               func(m *mutex) { m.extend = m.owns },
	"keeps-key":                     keepKey,
	"keeps-claim":                   keepsClaim,
	"keeps-claim-for-ever":          claimsForEver,
	"release-only-looks":            func(m *mutex) { m.free = m.absent },
	"release-panics":                func(m *mutex) { m.release = nil },
	"releases-for-10m":              releasesFor(10 * time.Minute),
	"releases-for-ever":             releasesFor(100 * time.Hour),
	"releases-from-renewer":         releasesFromRenewer,
	"releases-twice":                releasesTwice,
	"stays-held":                    staysHeld,

	// Leaks, and the application.
	"counts-tries":           func(m *mutex) { m.take = both(m.script(`return redis.call('incr', KEYS[1] .. ':tries')`), m.take) },
	"lists-tries":            func(m *mutex) { m.take = both(m.script(`return redis.call('rpush', KEYS[1] .. ':tries', 1)`), m.take) },
	"leaves-goroutine":       func(m *mutex) { m.afterGrant(func() { go idle() }) },
	"checks-before-the-lock": chargesOnce(false),
	"checks-inside":          chargesOnce(true),

	// Code that runs beside the calls; see background.go.
	"closes-nothing":          func(m *mutex) { m.Close = func() error { return nil } },
	"loop-from-first-use":     func(m *mutex) { m.afterGrant(sync.OnceFunc(func() { go idle() })) },
	"loop-from-new":           func(*mutex) { go idle() },
	"loop-per-failure":        startsLoopPerFailure,
	"loop-until-next-hold":    keepsLoopUntilNextHold,
	"reads-env-clock":         func(m *mutex) { m.afterGrant(func() { m.Now() }) },
	"releases-by-worker":      releasesByWorker,
	"releases-unawaited":      releasesUnawaited,
	"renews-before-delete":    renewsBeforeDelete(0),
	"renews-long-before":      renewsBeforeDelete(900 * time.Millisecond),
	"unclosed-client":         makesClient,
	"unclosed-client-per-use": func(m *mutex) { m.afterGrant(func() { makesClient(m) }) },

	// For the searches; see searched.go.
	"counts-each-take":           countsEachTake,
	"deletes-expired-key":        deletesExpiredKey,
	"enters-after-five-tries":    entersAfterFiveTries,
	"enters-on-refusal":          entersOnRefusal,
	"enters-on-signal":           entersOnSignal,
	"floods-after-error":         floodsAfterError,
	"listens-without-second-try": listensWithoutSecondTry,
	"one-count-for-threads":      func(m *mutex) { m.Shared = true },
	"reads-fence-later":          readsFenceLater,
	"releases-again-later":       releasesAgainLater,
	"renewal-adds-lease":         renewsBy(when(inString.mine, `redis.call('pexpire', KEYS[1], redis.call('pttl', KEYS[1]) + ARGV[2]) `)),
	"renews-by-delete-and-set":   func(m *mutex) { m.extend = both(m.free, m.overwrite()) },
	"renews-by-own-clock":        renewsByOwnClock,
	"renews-whole-seconds":       renewsBy(when(inString.mine, `redis.call('expire', KEYS[1], math.floor(ARGV[2] / 1000)) `)),
	"returns-each-grant":         returnsEachGrant,
	"second-as-token":            usesSecondAsToken,
	"waiter-stops-timer":         waiterStopsTimer,

	// For guarantees; see strained.go.
	"polls-every-3s":     pollsEvery(3 * time.Second),
	"renews-with-jitter": renewsWithJitter,
	"ttl-with-jitter":    takesWithJitter,
	"resumes-key":        resumesKey,
	"reserves-first":     reservesFirst,

	// For single rules of the judge; see rare.go.
	"acquires-twice":            acquiresTwice,
	"adds-missing-expiry":       addsMissingExpiry,
	"checks-then-renews-by-set": func(m *mutex) { m.extend = both(m.owns, m.set) },
	"confirms-grant":            confirmsGrant,
	"deletes-after-script":      func(m *mutex) { m.free = either(m.free, m.del) },
	"exists-then-set":           func(m *mutex) { m.take = both(m.absent, m.set) },
	"fallback-returns-nil":      renewsInVainAfterError,
	"hangs-after-error":         hangsAfterError,
	"retries-heedlessly":        retriesHeedlessly,
	"saves-result-in-key":       savesResultInKey,
	"shrinks-lease":             shrinksLease,
	"takes-over-by-env-clock":   takesOverByEnvClock,
	"takes-with-zero-lease":     takesWithZeroLease,
	"tries-drop-expiry":         triesDropExpiry,
	"undoes-each-try":           undoesLateAndRetries,

	// For the steps of a violation; see explained.go.
	"blocks-for-a-lease":      blocksForALease,
	"counts-to-three":         countsToThree,
	"deletes-signal":          deletesSignal,
	"fails-with-random-text":  failsWithRandomText,
	"listens-in-vain":         listensInVain,
	"never-renews-after-loss": neverRenewsAfterLoss,
	"polls-slowly":            pollsSlowly,
	"release-shortens":        releasesBy(`return redis.call('pexpire', KEYS[1], ARGV[2])`),
	"renewal-too-long":        renewsBy(when(inString.mine, `redis.call('expire', KEYS[1], ARGV[2]) `)),
	"renews-for-zero":         renewsBy(`return redis.call('expire', KEYS[1], 0)`),
	"renews-wrong-type":       renewsBy(when(inHash.mine, luaExpire)),
	"sleeps-25s":              sleeps25s,
	"takes-by-getset":         takesBy(when(`not redis.call('getset', KEYS[1], ARGV[1])`, luaExpire)),
	"takes-for-fraction":      takesFor(`ARGV[2] .. '.45'`),
	"takes-for-zero":          takesFor("0"),
	"two-places":              hasTwoPlaces,
	"waiter-shortens":         waiterShortensKey,
}
