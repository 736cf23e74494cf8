package forms

import (
	"context"
	"log"
	"time"
)

// beginBare has the defect no-renewal. It replaces beginHold; see also withMargin, keepRenewing, renewOnce, extendIfOwner.
func (l *broken) beginBare(_ context.Context, token string, _ time.Time) *hold {
	// Neither renewals nor a timer: "the work is shorter than the lease".
	return &hold{token: token, alive: context.Background(), stop: func() {}}
}

// noChannel has the defect loss-not-reported. It replaces lossChannel; see also beginHold, renewOnce.
func (l *broken) noChannel() <-chan struct{} {
	return nil // the holder has nothing to watch
}

// beginUnderContext has the defect renewal-under-acquire-context. It replaces beginHold.
func (l *broken) beginUnderContext(ctx context.Context, token string, sent time.Time) *hold {
	h := &hold{token: token}
	h.alive, h.stop = context.WithCancel(ctx) // ends when the caller cancels its timeout
	h.stopAt(l.deadline(sent))
	go l.keep(h, sent)
	return h
}

// beginWithoutTimer has the defect no-deadline. It replaces beginHold; see also withMargin, renewOnce.
func (l *broken) beginWithoutTimer(_ context.Context, token string, _ time.Time) *hold {
	h := &hold{token: token}
	h.alive, h.stop = context.WithCancel(l.open)
	go func() {
		for sleep(h.alive, l.lease/3) == nil {
			if kept, err := l.extend(h.alive, token); err == nil && !kept {
				h.stop() // only if Redis answers
			}
		}
	}()
	return h
}

// withoutMargin has the defect no-margin. It replaces withMargin.
func (l *broken) withoutMargin(sent time.Time) time.Time {
	return sent.Add(l.lease)
}

// onlyMargin has the defect false-alarm. It replaces withMargin.
func (l *broken) onlyMargin(sent time.Time) time.Time {
	return sent.Add(l.lease / 10) // the margin, instead of the lease less the margin
}

// renewFromReply has the defect lease-counted-from-reply. It replaces renewOnce; see also withMargin.
func (l *broken) renewFromReply(h *hold) time.Time {
	sent := time.Now()
	switch kept, err := l.extend(h.alive, h.token); {
	case err != nil:
		return time.Now().Add(retryPause)
	case kept:
		h.stopAt(l.deadline(time.Now())) // the reply may have been slow
	default:
		h.stop()
	}
	return sent.Add(l.lease / 3)
}

// renewOrGiveUp has the defect gives-up-early. It replaces renewOnce.
func (l *broken) renewOrGiveUp(h *hold) time.Time {
	sent := time.Now()
	switch kept, err := l.extend(h.alive, h.token); {
	case err != nil:
		h.stop() // two thirds of the lease are left
	case kept:
		h.stopAt(l.deadline(sent))
	default:
		h.stop()
	}
	return sent.Add(l.lease / 3)
}

// renewBlindly has the defect renewal-result-ignored. It replaces renewOnce.
func (l *broken) renewBlindly(h *hold) time.Time {
	sent := time.Now()
	if _, err := l.extend(h.alive, h.token); err != nil { // "not yours" is no error
		return time.Now().Add(retryPause)
	}
	h.stopAt(l.deadline(sent))
	return sent.Add(l.lease / 3)
}

// keepUntilError has the defect renewal-stops. It replaces keepRenewing; see also renewOnce.
func (l *broken) keepUntilError(h *hold, _ time.Time) {
	for sleep(h.alive, l.lease/3) == nil {
		sent := time.Now()
		if kept, _ := l.extend(h.alive, h.token); !kept {
			return // also after one network error
		}
		h.stopAt(l.deadline(sent))
	}
}

// keepThreeTimes has the defect low-cap. It replaces keepRenewing; see also renewOnce.
func (l *broken) keepThreeTimes(h *hold, sent time.Time) {
	last := sent.Add(l.lease) // the longest job takes more than two leases
	for next := sent.Add(l.lease / 3); next.Before(last.Add(l.lease/6)) && sleep(h.alive, time.Until(next)) == nil; {
		next = l.renew(h)
	}
}

// keepAndForget has the defect silent-cap. It replaces keepRenewing; see also renewOnce.
func (l *broken) keepAndForget(h *hold, sent time.Time) {
	l.keepThreeTimes(h, sent)
	h.stopAt(time.Now().Add(24 * time.Hour)) // nothing tells the holder that its lease now runs out
}

// keepWithoutPause has the defect renewal-flood. It replaces keepRenewing; see also renewOnce.
func (l *broken) keepWithoutPause(h *hold, _ time.Time) {
	defer h.timer.Stop()
	for sleep(h.alive, time.Duration(l.lease.Milliseconds()/3)) == nil { // a Duration counts nanoseconds
		l.renew(h)
	}
}

// keepAtHalfTime has the defect rare-renewal. It replaces keepRenewing; see also renewOnce.
func (l *broken) keepAtHalfTime(h *hold, _ time.Time) {
	h.stopAt(time.Now().Add(24 * time.Hour)) // it relies on the renewals
	for sleep(h.alive, l.lease/2) == nil {   // after a failure, the next turn is too late
		_, _ = l.extend(h.alive, h.token)
	}
}

// keepByDeadline has the defect shrinking-lease. It replaces keepRenewing; see also renewOnce.
func (l *broken) keepByDeadline(h *hold, sent time.Time) {
	const script = `
		if redis.call('GET', KEYS[1]) ~= ARGV[1] then return 0 end
		return redis.call('PEXPIRE', KEYS[1], ARGV[2])`
	for end := sent.Add(l.lease); sleep(h.alive, l.lease/3) == nil; {
		sent, end = time.Now(), end.Add(l.lease/3) // but each round also takes a round trip
		if kept, _ := l.eval(h.alive, script, []string{l.key}, h.token, time.Until(end).Milliseconds()).Bool(); kept {
			h.stopAt(l.deadline(sent))
		}
	}
}

// keepForEver has the defect renews-after-release. It replaces keepRenewing; see also unlockOnce.
func (l *broken) keepForEver(h *hold, _ time.Time) {
	for sent := range time.Tick(l.lease / 3) { // the release does not end this loop
		if kept, _ := l.extend(context.Background(), h.token); kept {
			h.stopAt(l.deadline(sent))
		}
	}
}

// keepByTicker has the defect goroutine-leak. It replaces keepRenewing.
func (l *broken) keepByTicker(h *hold, _ time.Time) {
	ticker := time.NewTicker(l.lease / 3)
	context.AfterFunc(h.alive, ticker.Stop)
	for range ticker.C { // Stop does not close the channel
		l.renew(h)
	}
}

// extendAnyKey has the defect unchecked-renewal. It replaces extendIfOwner.
func (l *broken) extendAnyKey(ctx context.Context, _ string) (bool, error) {
	return l.rdb.PExpire(ctx, l.key, l.lease).Result()
}

// checkThenExtend has the defect check-then-extend. It replaces extendIfOwner.
func (l *broken) checkThenExtend(ctx context.Context, token string) (bool, error) {
	if owner, err := l.rdb.Get(ctx, l.key).Result(); owner != token {
		return false, unlessNil(err)
	}
	return l.rdb.PExpire(ctx, l.key, l.lease).Result() // the key may have changed hands by now
}

// extendByTaking has the defect renewal-retakes-key. It replaces extendIfOwner.
func (l *broken) extendByTaking(ctx context.Context, token string) (bool, error) {
	return l.take(ctx, token) // succeeds for a missing key, which another client may have held meanwhile
}

// extendBySet has the defect renewal-drops-expiry. It replaces extendIfOwner.
func (l *broken) extendBySet(ctx context.Context, token string) (bool, error) {
	const script = `
		if redis.call('GET', KEYS[1]) ~= ARGV[1] then return 0 end
		redis.call('SET', KEYS[1], ARGV[1]) -- without PX, SET removes the expiry
		return 1`
	return l.eval(ctx, script, []string{l.key}, token).Bool()
}

// extendByUnsetLease has the defect zero-lease. It replaces extendIfOwner.
func (l *broken) extendByUnsetLease(ctx context.Context, token string) (bool, error) {
	const script = `
		if redis.call('GET', KEYS[1]) ~= ARGV[1] then return 0 end
		return redis.call('PEXPIRE', KEYS[1], ARGV[2])`
	settings := map[string]time.Duration{"lease": l.lease}
	return l.eval(ctx, script, []string{l.key}, token, settings["ttl"].Milliseconds()).Bool() // a missing setting reads 0
}

// extendAndAssert has the defect panic. It replaces extendIfOwner.
func (l *broken) extendAndAssert(ctx context.Context, token string) (bool, error) {
	const script = `
		if redis.call('GET', KEYS[1]) ~= ARGV[1] then return 0 end
		return redis.call('PEXPIRE', KEYS[1], ARGV[2])`
	reply, err := l.eval(ctx, script, []string{l.key}, token, l.lease.Milliseconds()).Result()
	return reply.(int64) == 1, err // after an error, the reply is nil
}

// extendOrExit has the defect exits-on-error. It replaces extendIfOwner.
func (l *broken) extendOrExit(ctx context.Context, token string) (bool, error) {
	const script = `
		if redis.call('GET', KEYS[1]) ~= ARGV[1] then return 0 end
		return redis.call('PEXPIRE', KEYS[1], ARGV[2])`
	kept, err := l.eval(ctx, script, []string{l.key}, token, l.lease.Milliseconds()).Bool()
	if err != nil {
		log.Fatal(err) // one failed request ends the whole service
	}
	return kept, nil
}

// keyExists has the defect unchecked-held. It replaces hasToken.
func (l *broken) keyExists(ctx context.Context, _ string) (bool, error) {
	n, err := l.rdb.Exists(ctx, l.key).Result() // the key may be the next holder's
	return n == 1, err
}
