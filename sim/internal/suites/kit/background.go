package kit

import (
	"context"
	"time"

	"github.com/redis/go-redis/v9"
)

// Variants with code that runs beside the calls into the lock.

// idle outlasts each run.
func idle() { time.Sleep(24 * time.Hour) }

// afterGrant calls f at the end of each successful acquire.
func (m *mutex) afterGrant(f func()) {
	acquire := m.Lock
	m.Lock = func(ctx context.Context) error {
		err := acquire(ctx)
		if err == nil {
			f()
		}
		return err
	}
}

// startsLoopPerFailure has one loop, and starts another after each failed acquire.
func startsLoopPerFailure(m *mutex) {
	acquire := m.Lock
	startLoop()
	m.Lock = func(ctx context.Context) error {
		err := acquire(ctx)
		if err != nil {
			startLoop()
		}
		return err
	}
}

func startLoop() { go idle() }

// keepsLoopUntilNextHold never has more than one goroutine, but that one belongs to a hold.
func keepsLoopUntilNextHold(m *mutex) {
	stop := make(chan struct{})
	m.afterGrant(func() {
		close(stop)
		stop = make(chan struct{})
		go func(stop <-chan struct{}) { <-stop }(stop)
	})
}

// makesClient makes a Redis client that nothing closes. go-redis keeps a goroutine for it until it first connects.
func makesClient(m *mutex) {
	given := m.Redis.Options()
	redis.NewClient(&redis.Options{Addr: given.Addr, Dialer: given.Dialer})
}

// releasesUnawaited starts a goroutine for each release.
func releasesUnawaited(m *mutex) {
	release := m.release
	m.release = func(_ context.Context, token string) (bool, error) {
		go func() { _, _ = release(context.Background(), token) }()
		return true, nil
	}
}

// releasesByWorker hands all releases to one goroutine, which no call has started.
func releasesByWorker(m *mutex) {
	release, tokens := m.release, make(chan string, 16)
	go func() {
		for token := range tokens {
			_, _ = release(context.Background(), token)
		}
	}()
	m.release = func(_ context.Context, token string) (bool, error) {
		tokens <- token
		return true, nil
	}
}

// renewsBeforeDelete sends a last renewal in its release, as does a renewer that had to connect first.
func renewsBeforeDelete(gap time.Duration) func(*mutex) {
	return func(m *mutex) {
		release := m.release
		m.release = func(ctx context.Context, token string) (bool, error) {
			time.Sleep(5 * time.Millisecond)
			_, _ = m.extend(ctx, token)
			time.Sleep(gap)
			return release(ctx, token)
		}
	}
}
