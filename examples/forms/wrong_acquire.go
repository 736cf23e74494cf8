package forms

import (
	"context"
	"errors"
	"time"

	"github.com/redis/go-redis/v9"
)

// tryHopefully has the defect fails-open. It replaces tryOnce.
func (l *broken) tryHopefully(ctx context.Context) (bool, error) {
	token, sent := l.token(), time.Now()
	won, err := l.take(ctx, token)
	if err != nil {
		won = true // "Redis is down, so carry on without it"
	}
	return won && l.enter(ctx, token, sent), nil
}

// forgetTry has the defect acquire-leaves-key. It replaces removeLater; see also tryOnce, removeWithRetries.
func (l *broken) forgetTry(context.Context, string) {
	// Nothing: "the try failed, so there is no key".
}

// removeEach has the defect retry-storm. It replaces removeLater.
func (l *broken) removeEach(ctx context.Context, token string) {
	go func() {
		time.Sleep(retryPause)
		_ = l.remove(context.WithoutCancel(ctx), token) // retries after refusals too, as all other failed tries do
	}()
}

// deleteAfterFailure has the defect waiter-deletes-key. It replaces removeLater; see also deleteIfOwner.
func (l *broken) deleteAfterFailure(ctx context.Context, _ string) {
	go l.rdb.Del(context.WithoutCancel(ctx), l.key) // the key may be the holder's
}

// enterAnyTime has the defect late-grant-trusted. It replaces enterIfInTime; see also withMargin.
func (l *broken) enterAnyTime(ctx context.Context, token string, _ time.Time) bool {
	l.hold = l.begin(ctx, token, time.Now()) // the key may have expired while the reply was under way
	return true
}

// withFixedMargin has the defect livelock. It replaces withMargin; see also enterIfInTime.
func (l *broken) withFixedMargin(sent time.Time) time.Time {
	return sent.Add(l.lease - time.Minute) // with a shorter lease, each grant counts as late
}

// pollFiveTimes has the defect enters-without-grant. It replaces poll.
func (l *broken) pollFiveTimes(ctx context.Context, try attempt) error {
	for tries := range 5 {
		if won, err := try(ctx); won || err != nil {
			return err
		}
		_ = sleep(ctx, l.pause(tries))
	}
	return nil // out of tries, and the caller takes nil for success
}

// pollForEver has the defect ignores-context. It replaces poll.
func (l *broken) pollForEver(ctx context.Context, try attempt) error {
	for tries := 0; ; tries++ {
		if won, err := try(context.WithoutCancel(ctx)); won || err != nil {
			return err
		}
		time.Sleep(l.pause(tries))
	}
}

// pollAndSpin has the defect busy-loop. It replaces poll.
func (l *broken) pollAndSpin(ctx context.Context, try attempt) error {
	for next := time.Now(); ctx.Err() == nil; {
		if time.Now().Before(next) {
			continue // burns a core until the next try
		}
		if won, err := try(ctx); won || err != nil {
			return err
		}
		next = time.Now().Add(time.Second)
	}
	return ctx.Err()
}

// doubleForEver has the defect long-backoff. It replaces backOff.
func (l *broken) doubleForEver(tries int) time.Duration {
	return 50 * time.Millisecond << tries
}

// pollUnlessFailed has the defect sticky-error. It replaces poll.
func (l *broken) pollUnlessFailed(ctx context.Context, try attempt) error {
	if l.failure == nil {
		l.failure = l.poll(ctx, try)
	}
	return l.failure // also for all later acquires
}

// tryOnOldKey has the defect own-token-trusted. It replaces tryOnce; see also setIfFree, enterIfInTime.
func (l *broken) tryOnOldKey(ctx context.Context) (bool, error) {
	for token := l.token(); ; { // asks again after a late grant
		sent := time.Now()
		owner, err := l.rdb.Do(ctx, "SET", l.key, token, "NX", "GET", "PX", l.lease.Milliseconds()).Text() // Redis 7
		if owner != token && !errors.Is(err, redis.Nil) {
			return false, err
		}
		if time.Now().Before(l.deadline(sent)) {
			l.hold = l.begin(ctx, token, sent) // a key that had the token keeps its old expiry
			return true, nil
		}
	}
}

// tryOnlyOnce has the defect stale-hold. It replaces tryOnce.
func (l *broken) tryOnlyOnce(ctx context.Context) (bool, error) {
	ask, token, sent := l.take, l.token(), time.Now()
	if l.claimed != "" { // stays set after the key has expired
		ask, token = l.extend, l.claimed
	}
	won, err := ask(ctx, token)
	if won {
		l.claimed = token
	}
	return won && l.enter(ctx, token, sent), err
}

// blockPastTimeout has the defect blocked-connection. It replaces poll.
func (l *broken) blockPastTimeout(ctx context.Context, try attempt) error {
	rdb := l.rdb
	if client, ok := rdb.(*redis.Client); ok {
		rdb = client.WithTimeout(500 * time.Millisecond)
	}
	for {
		if won, err := try(ctx); won || err != nil {
			return err
		}
		// Redis answers after a second, and the socket has timed out by then.
		if err := unlessNil(rdb.Do(ctx, "BLPOP", beside(l.key, "signal"), 1).Err()); err != nil {
			return err
		}
	}
}
