//go:build ci

package virtual_test

import (
	"context"
	"errors"
	"net"
	"strings"
	"testing"

	"github.com/redis/go-redis/v9"

	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/sim/internal/strategy"
	"github.com/lockchaos/simrun/sim/internal/world/bubble"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
	"github.com/lockchaos/simrun/sim/internal/world/virtual"
)

// A developer's own Redis must not see a virtual run, even of a lock that dials by itself. So a lock gets the
// broadcast address, to which TCP never connects. A finding says that such a lock bypasses its environment.
func TestRealRedisIsOutOfReach(t *testing.T) {
	real, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = real.Close() }()
	tests := map[string]struct {
		lock    func(strategy.Env) (lock.Locker, error)
		reaches bool // what nothing in this process can prevent
	}{
		"a client of its own, from the options": {lock: func(e strategy.Env) (lock.Locker, error) {
			o := e.Redis.Options()
			return lock.NewToken(redis.NewClient(&redis.Options{Addr: o.Addr, Protocol: 2, DisableIdentity: true}), e.Key)
		}},
		"a client of its own, beside the one it was given": {lock: func(e strategy.Env) (lock.Locker, error) {
			own := redis.NewClient(&redis.Options{Addr: e.Redis.Options().Addr, Protocol: 2, DisableIdentity: true, MaxRetries: -1})
			return fake{acquire: func(ctx context.Context, _ strategy.Env) error {
				if err := e.Redis.Ping(ctx).Err(); err != nil {
					return err
				}
				return own.SetNX(ctx, e.Key, "mine", e.Lease).Err()
			}}, nil
		}},
		"a bare connection": {lock: func(e strategy.Env) (lock.Locker, error) {
			return fake{acquire: func(ctx context.Context, _ strategy.Env) error {
				c, err := (&net.Dialer{}).DialContext(ctx, "tcp", e.Redis.Options().Addr)
				if err == nil {
					_ = c.Close()
				}
				return err
			}}, nil
		}},
		"an error that is kept quiet": {lock: func(e strategy.Env) (lock.Locker, error) {
			return fake{acquire: func(ctx context.Context, _ strategy.Env) error {
				c, err := net.Dial("tcp", e.Redis.Options().Addr)
				if err == nil {
					_ = c.Close()
				}
				return lock.ErrNotAcquired
			}}, nil
		}},
		"an address of its own": {reaches: true, lock: func(e strategy.Env) (lock.Locker, error) {
			return fake{acquire: func(context.Context, strategy.Env) error {
				c, err := net.Dial("tcp", real.Addr().String())
				if err == nil {
					_ = c.Close()
				}
				return err
			}}, nil
		}},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			newLock := func(e strategy.Env) (lock.Locker, error) {
				if addr := e.Redis.Options().Addr; !strings.HasPrefix(addr, net.IPv4bcast.String()+":") {
					t.Errorf("the lock gets the address %q, at which a server may listen", addr)
					return nil, errors.New("the test dials no such address")
				}
				return tt.lock(e)
			}
			out := virtual.Run(bubble.In(t), engine.Job{Scenario: scenario(t, quiet), Strategy: strategy.Strategy{Name: "own", New: newLock}, Seed: 1})
			if reached := drain(t, real) > 0; reached != tt.reaches {
				t.Errorf("reached the server of others: %v, want %v", reached, tt.reaches)
			}
			for _, f := range out.Report.Findings {
				if strings.Contains(f.Detail, "did not dial through its environment") {
					return
				}
			}
			t.Errorf("no finding says that it did not dial through its environment: %+v", out.Report.Findings)
		})
	}
}

// drain closes and counts the connections that wait at l. It dials one of its own, which the kernel queues last.
func drain(t *testing.T, l net.Listener) int {
	t.Helper()
	last, err := net.Dial("tcp", l.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = last.Close() }()
	for count := 0; ; count++ {
		c, err := l.Accept()
		if err != nil {
			t.Fatal(err)
		}
		_ = c.Close()
		if c.RemoteAddr().String() == last.LocalAddr().String() {
			return count
		}
	}
}
