package virtual

import (
	"context"
	"net"
	"sync"
	"time"

	"github.com/redis/go-redis/v9"
	"github.com/redis/go-redis/v9/maintnotifications"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/internal/redis/keyobserver"
	"github.com/lockchaos/simrun/internal/redis/miniserver"
	"github.com/lockchaos/simrun/sim/internal/strategy"
	"github.com/lockchaos/simrun/sim/internal/world/virtual/memnet"
)

// This file asks a lock who holds it, if its key does not show that.

// newAsker returns a client without latency or faults.
func (s *redisServer) newAsker() *redis.Client {
	return redis.NewClient(&redis.Options{
		Addr:                     unreachable,
		DisableIdentity:          true,
		MaxRetries:               -1,
		PoolSize:                 1,
		MaintNotificationsConfig: &maintnotifications.Config{Mode: maintnotifications.ModeDisabled},
		Dialer: func(context.Context, string, string) (net.Conn, error) {
			near, far := memnet.Pipe(memnet.End{}, memnet.End{})
			if s.service != nil {
				s.service.hand(far)
			} else {
				s.mini.Serve(far, miniserver.Options{Exempt: true})
			}
			return near, nil
		},
	})
}

// again is how often a holder is asked for: leases that no key ends are seen to end so late.
const (
	askEvery = 200 * time.Millisecond // a lease that ends without a key's expiry is noticed this late
	askSlot  = 63                     // the first 63 client-server pairs leave it free; see [pool.slots]
)

// askHolders returns a function that reads a key and its holders. That function must not run
// under the server's mutex. Its first error is a finding, because the owner is unknown from then on.
func (s *redisServer) askHolders(ask strategy.HoldersFunc, key string) func() keyobserver.State {
	var mu sync.Mutex // never held while asking
	var last []string
	failed := false
	return func() keyobserver.State {
		state := s.mini.Key(key)
		names, err := ask(context.Background(), s.asker, key)
		mu.Lock()
		defer mu.Unlock()
		if err == nil {
			last = names
		} else if !failed {
			failed = true
			s.emit(history.Event{Kind: history.Finding, Detail: check.Unwatched, Text: err.Error()})
		}
		state.Told, state.Holders, state.Again = true, last, time.Now().Add(memnet.Stretch(askEvery, askSlot))
		return state
	}
}
