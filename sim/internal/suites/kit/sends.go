package kit

import (
	"context"
	"time"
)

// This file has the variants that only the end of a send at its client explains.

// sleepsAfterTimeout gives a lost try up in good time, but reports that a minute later.
func sleepsAfterTimeout(m *mutex) {
	timesOutAfter(3 * time.Second)(m)
	take := m.take
	m.take = func(ctx context.Context, token string) (bool, error) {
		won, err := take(ctx, token)
		if err != nil {
			_ = sleep(ctx, time.Minute)
		}
		return won, err
	}
}

// releasesWithin tries its release once, under a timeout of its own.
func releasesWithin(timeout time.Duration) func(*mutex) {
	return func(m *mutex) {
		m.release = func(ctx context.Context, token string) (bool, error) {
			ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), timeout)
			defer cancel()
			return m.free(ctx, token)
		}
	}
}
