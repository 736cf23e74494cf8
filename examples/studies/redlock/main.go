// Program redlock is simrun with two more locks, which add fencing tokens to Redlock in the ways
// that the essays discuss. See docs/redlock.md.
package main

import (
	"context"
	"os"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/sim"
)

func main() { os.Exit(sim.Main(os.Args[1:], os.Stdout, os.Stderr)) }

func init() {
	sim.Register(withTokens("numbered", "redlock, with a rising number from the store", fromStore))
	sim.Register(withTokens("counted", "redlock, with a counter on each server", fromCounters))
}

// tokenSource issues the fencing token of a new holder.
type tokenSource func(context.Context, sim.Env) int64

// fromStore uses the virtual clock in place of a linearizable store's counter: all clients share
// it, and it only rises. Real clocks cannot replace the counter.
func fromStore(context.Context, sim.Env) int64 { return time.Now().UnixMicro() }

// fromCounters increments a counter on each server that answers in time, and takes the highest.
func fromCounters(ctx context.Context, e sim.Env) int64 {
	counts := make(chan int64, len(e.Servers))
	for _, server := range e.Servers {
		go func() { counts <- server.Incr(ctx, e.Key+":count").Val() }()
	}
	time.Sleep(e.Lease / 100)
	var highest int64
	for len(counts) > 0 {
		highest = max(highest, <-counts)
	}
	return highest
}

func withTokens(name, summary string, next tokenSource) sim.Strategy {
	return sim.Strategy{
		Name: name, Summary: summary, Quorum: true, Like: "fenced", Unguarded: true,
		Keeps: func(key string) []string { return []string{key + ":count"} },
		New: func(e sim.Env) (lock.Locker, error) {
			var servers []redis.UniversalClient
			for _, s := range e.Servers {
				servers = append(servers, s)
			}
			l, err := lock.NewRedlock(servers, e.Key, lock.WithLease(e.Lease), lock.WithRenewEvery(e.Renew), lock.WithOwner(e.Owner), lock.WithJitter(e.Jitter))
			return numberedLock{l, e, next}, err
		},
	}
}

type numberedLock struct {
	lock.Locker
	env  sim.Env
	next tokenSource
}

func (l numberedLock) Acquire(ctx context.Context) (lock.Lease, error) {
	lease, err := l.Locker.Acquire(ctx)
	if err != nil {
		return nil, err
	}
	return numberedLease{lease, l.next(ctx, l.env)}, nil
}

type numberedLease struct {
	lock.Lease
	number int64
}

func (l numberedLease) Fence() int64 { return l.number }
