package forms

import (
	"context"
	"crypto/rand"
	"errors"
	"time"

	"github.com/redis/go-redis/v9"
)

func (l *Lock) lockOnce(ctx context.Context) error {
	switch {
	case l.open.Err() != nil:
		return ErrClosed
	case l.hold != nil:
		return ErrHeld
	}
	return l.acquire(ctx)
}

func (l *Lock) waitAndTry(ctx context.Context) error { return l.wait(ctx, l.try) }

// poll tries until it wins, a try fails, or the context ends.
func (l *Lock) poll(ctx context.Context, try attempt) error {
	for tries := 0; ; tries++ {
		if won, err := try(ctx); won || err != nil {
			return err
		}
		if err := sleep(ctx, l.pause(tries)); err != nil {
			return err
		}
	}
}

// backOff doubles the pause up to a second. The jitter keeps waiters from moving in step.
func (l *Lock) backOff(tries int) time.Duration {
	pause := min(50*time.Millisecond<<min(tries, 5), time.Second)
	return pause/2 + time.Duration(l.jitter()*float64(pause/2))
}

// tryOnce enters only if Redis has granted the key.
func (l *Lock) tryOnce(ctx context.Context) (bool, error) {
	token, sent := l.token(), time.Now()
	won, err := l.take(ctx, token)
	if err != nil {
		l.cleanUp(ctx, token) // Redis may have granted the key all the same
		return false, err
	}
	if won {
		won, err = l.confirm(ctx, token)
	}
	if err != nil { // this try has the key, so its removal must outlast a refusal
		go func() { _ = l.remove(context.WithoutCancel(ctx), token) }()
		return false, err
	}
	return won && l.enter(ctx, token, sent), nil
}

// noSecondStep confirms each grant. A lock with fencing tokens has drawFence in its place.
func (l *Lock) noSecondStep(context.Context, string) (bool, error) { return true, nil }

// randomToken is called for each try, so that a late release or clean-up cannot remove a later key.
func (l *Lock) randomToken() string {
	return rand.Text()
}

// setIfFree tests the key, and sets it with its expiry, in one step. A request that go-redis
// resends finds its own token, and then renews the key.
func (l *Lock) setIfFree(ctx context.Context, token string) (bool, error) {
	const script = `
		local owner = redis.call('GET', KEYS[1])
		if owner and owner ~= ARGV[1] then return 0 end
		redis.call('SET', KEYS[1], ARGV[1], 'PX', ARGV[2])
		return 1`
	return l.eval(ctx, script, []string{l.key}, token, l.lease.Milliseconds()).Bool()
}

// enterIfInTime gives a grant back if it took so long that the lease may be over. The caller then
// tries again with a new token.
func (l *Lock) enterIfInTime(ctx context.Context, token string, sent time.Time) bool {
	if !time.Now().Before(l.deadline(sent)) {
		l.cleanUp(ctx, token)
		return false
	}
	l.hold = l.begin(ctx, token, sent)
	return true
}

// removeLater removes the token of a failed try in the background, so that an outage does not
// block the caller. An error reply ends it: such a Redis has probably refused the try too, and
// retries would add to its load with each failed try.
func (l *Lock) removeLater(ctx context.Context, token string) {
	go func() {
		time.Sleep(retryPause) // the try may still be on its way
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), l.lease)
		defer cancel()
		for pause := retryPause; ; pause = min(2*pause, time.Second) {
			freed, err := l.free(ctx, token)
			if freed {
				l.announce(ctx)
			}
			_, refused := errors.AsType[redis.Error](err)
			if err == nil || refused || errors.Is(err, redis.ErrClosed) || sleep(ctx, pause) != nil {
				return
			}
		}
	}()
}
