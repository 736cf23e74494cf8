package kit

import (
	"context"
	"net"

	"github.com/redis/go-redis/v9"

	"github.com/lockchaos/simrun/lock"
)

// keepsConnection never replaces its connection, and hides the errors of a dead one: it polls on
// until its caller gives up.
func keepsConnection(m *mutex) {
	given := m.Redis.Options()
	var kept net.Conn
	dialOnce := func(ctx context.Context, network, addr string) (net.Conn, error) {
		if kept == nil {
			conn, err := given.Dialer(ctx, network, addr)
			if err != nil {
				return nil, err
			}
			kept = unclosable{conn}
		}
		return kept, nil
	}
	m.Redis = redis.NewClient(&redis.Options{Addr: given.Addr, Dialer: dialOnce, PoolSize: 1, MaxRetries: -1})
	treatsErrorAsRefusal(m)
}

// keepsConnectionAndTriesOnce reports a dead connection as a busy lock.
func keepsConnectionAndTriesOnce(m *mutex) {
	keepsConnection(m)
	m.wait = func(_ context.Context, try attempt) error {
		if won, err := try(); won || err != nil {
			return err
		}
		return lock.ErrNotAcquired
	}
}

type unclosable struct{ net.Conn }

func (unclosable) Close() error { return nil }
