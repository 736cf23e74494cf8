package kit

import (
	"context"
	"time"
)

// sleepsLong makes a waiter sleep for half a usual lease between its tries.
func sleepsLong(m *mutex) {
	m.wait = func(ctx context.Context, try attempt) error {
		return repeat(try, func() error { return sleep(ctx, 15*time.Second) })
	}
}

// deadlocks makes a waiter wait for a signal that nobody sends.
func deadlocks(m *mutex) {
	m.wait = func(ctx context.Context, try attempt) error {
		if won, err := try(); won || err != nil {
			return err
		}
		<-ctx.Done()
		return ctx.Err()
	}
}

func undoesForOneLease(m *mutex) {
	m.undo = func(token string) { _, _ = m.release(context.Background(), token) }
}

func treatsErrorAsRefusal(m *mutex) {
	take := m.take
	m.take = func(ctx context.Context, token string) (bool, error) {
		won, err := take(ctx, token)
		return won && err == nil, nil
	}
}

// hidesErrors treats an error as a refusal, and draws a new token for its next try.
func hidesErrors(m *mutex) {
	treatsErrorAsRefusal(m)
	take := m.take
	m.take = func(ctx context.Context, token string) (bool, error) {
		if m.tokens++; m.tokens == 2 {
			token += "-first"
		}
		return take(ctx, token)
	}
}

// renewsOnce stops the renewals of a hold between the first and the second.
func renewsOnce(m *mutex) {
	m.Lock = func(ctx context.Context) error {
		err := m.lock(ctx)
		if err == nil {
			time.AfterFunc(m.every*3/2, m.hold.stop)
		}
		return err
	}
}

// expiresAfterSet takes the key by one command, and sets its expiry by another, whoever has it by then.
func expiresAfterSet(m *mutex) {
	m.take = both(m.script(when(m.layout.available(), m.layout.put)), func(ctx context.Context, _ string) (bool, error) {
		return m.Redis.PExpire(ctx, m.Key, m.Lease).Result()
	})
}

// retakesThenResigns renews by a command that creates a missing key. It then reports a loss, and does
// not release.
func retakesThenResigns(m *mutex) {
	m.extend = func(ctx context.Context, token string) (bool, error) {
		_, err := m.take(ctx, token)
		return false, err
	}
	m.Unlock = func(context.Context) error {
		m.depth = 0
		m.hold.end()
		return nil
	}
}

// releasesFromRenewer releases once, in the background, and not at all after a failed renewal.
func releasesFromRenewer(m *mutex) {
	failed := false
	m.renewalFailed = func(*hold) { failed = true }
	m.release = func(_ context.Context, token string) (bool, error) {
		if !failed {
			go func() { _, _ = m.free(context.Background(), token) }()
		}
		return true, nil
	}
}

// deletesThroughOneGoroutine releases by a plain DEL. Its first acquire starts a goroutine that sends
// all its requests.
func deletesThroughOneGoroutine(m *mutex) {
	m.free = m.del
	var jobs chan func()
	delegate := func(s step) step {
		return func(ctx context.Context, token string) (ok bool, err error) {
			if jobs == nil {
				jobs = make(chan func())
				go func() {
					for job := range jobs {
						job()
					}
				}()
			}
			done := make(chan struct{})
			jobs <- func() { ok, err = s(ctx, token); close(done) }
			<-done
			return ok, err
		}
	}
	m.take, m.free = delegate(m.take), delegate(m.free)
	m.Close = func() error {
		if jobs != nil {
			close(jobs)
		}
		return nil
	}
}

// releasesTwice repeats each release in the background, just after the client's next acquire has returned.
// It first waits for a renewal that is under way.
func releasesTwice(m *mutex) {
	extend, renewing := m.extend, make(chan struct{}, 1)
	m.extend = func(ctx context.Context, token string) (bool, error) {
		renewing <- struct{}{}
		defer func() { <-renewing }()
		return extend(ctx, token)
	}
	m.release = func(ctx context.Context, token string) (bool, error) {
		go func() {
			renewing <- struct{}{}
			<-renewing
			time.Sleep(10 * time.Millisecond)
			_, _ = m.free(context.Background(), token)
		}()
		return m.insist(ctx, token)
	}
}
