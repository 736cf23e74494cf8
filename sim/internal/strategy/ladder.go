package strategy

import (
	"errors"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/lockchaos/simrun/internal/lockinfo"
	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/lock/published"
)

// ladder holds the reference locks. Each improves on the one before.
var ladder = []Strategy{
	{Name: "naive", Summary: "SET NX PX, plain DEL", New: reference(lock.NewNaive, common)},
	{Name: "token", Summary: "SET NX PX of a token, compare and delete", New: reference(lock.NewToken, common)},
	{
		Name: "watchdog", Summary: "renews, and stops its holder at a loss; Redisson's RLock only renews",
		New: reference(lock.NewWatchdog, renewed),
	},
	{Name: "capped", Summary: "watchdog that cancels its holder after a fixed number of renewals", New: reference(lock.NewCapped, capped)},
	{Name: "guarded", Summary: "watchdog that counts its lease on its own clock too", New: reference(lock.NewGuarded, withMargin(renewed))},
	{
		Name: "fenced", Summary: "guarded, with fencing tokens that the store checks", New: reference(lock.NewFenced, withMargin(renewed)),
		Keeps: fenceCounter,
	},
}

// others are the built-in locks beside the ladder.
var others = []Strategy{
	{
		Name: "fenced-capped", Summary: "fenced, and cancels its holder after a fixed number of renewals",
		New: reference(lock.NewFenced, withMargin(capped)), Keeps: fenceCounter, OnRequest: true,
	},
	{
		Name: "fair", Summary: "fenced, and given to its waiters in the order in which they came",
		New: reference(lock.NewFair, withMargin(renewed)), Keeps: fenceCounter, OnRequest: true,
	},
	{
		Name: "redlock", Summary: "guarded, with its key on a majority of several independent servers", Quorum: true,
		New: func(e Env) (lock.Locker, error) {
			var servers []redis.UniversalClient
			for _, r := range e.Servers {
				servers = append(servers, r)
			}
			return lock.NewRedlock(servers, e.Key, withMargin(renewed)(e)...)
		},
	},
	// The published locks keep their flaws. The first two poll less often than their originals,
	// because a try every 10 ms would swamp a run of hours.
	{
		Name: "published/capped", Summary: "SET NX, plain DEL, at most 5 renewals (a Java article of 2022)",
		OnRequest: true, ByThread: true,
		New: func(e Env) (lock.Locker, error) {
			return published.NewCapped(e.Redis, e.Key, e.Lease, e.Lease/100), nil
		},
	},
	{
		Name: "published/queue", Summary: "SETNX without expiry, and a list of those who wait (an article on Jedis)",
		OnRequest: true, // not ByThread: its holder is the lock object, whichever thread calls
		New:       newPacedQueue,
	},
	{
		Name: "published/redisson-2.2.12", Summary: "the RLock of Redisson 2.2.12: renews, but never stops its holder",
		OnRequest: true, ByThread: true,
		New: func(e Env) (lock.Locker, error) {
			return published.NewRedisson(e.Redis, e.Key, e.Owner, e.Lease), nil
		},
	},
}

// Worker stands for the lock of a worker, which only that program can make.
var Worker = Strategy{Name: lockinfo.Worker, New: func(Env) (lock.Locker, error) {
	return nil, errors.New("a worker runs only in live mode")
}}

// fenceCounter is the key that a lock with fencing tokens leaves without expiry.
func fenceCounter(key string) []string { return []string{"{" + key + "}:fence"} }

// reference adapts a constructor of package lock. A client that re-enters the lock gets a
// re-entrant handle, if the lock has one.
func reference[L lock.Locker](
	constructor func(redis.UniversalClient, string, ...lock.Option) (L, error), options func(Env) []lock.Option,
) Constructor {
	return func(e Env) (lock.Locker, error) {
		l, err := constructor(e.Redis, e.Key, options(e)...)
		if r, ok := any(l).(interface{ Owner() *lock.Owner }); ok && err == nil && e.Depth > 1 {
			return r.Owner(), nil
		}
		return l, err
	}
}

func common(e Env) []lock.Option {
	opts := []lock.Option{lock.WithOwner(e.Owner), lock.WithLease(e.Lease), lock.WithJitter(e.Jitter)}
	if e.Scale > 1 {
		opts = append(opts, lock.WithPoll(polls(e.Scale)))
	}
	return opts
}

// polls scales the pauses between tries, 50 ms to 1 s. The lower bound keeps the machine idle.
func polls(scale float64) (shortest, longest time.Duration) {
	shortest = max(time.Duration(float64(50*time.Millisecond)/scale), 2*time.Millisecond)
	longest = max(time.Duration(float64(time.Second)/scale), 2*shortest)
	return shortest, longest
}

func renewed(e Env) []lock.Option {
	return append(common(e), lock.WithRenewEvery(e.Renew))
}

func capped(e Env) []lock.Option { return append(renewed(e), lock.WithMaxRenewals(e.Cap)) }

// withMargin adds the scenario's margin to the options of a lock that keeps its own deadline.
func withMargin(options func(Env) []lock.Option) func(Env) []lock.Option {
	return func(e Env) []lock.Option {
		if e.Margin == 0 {
			return options(e)
		}
		return append(options(e), lock.WithDrift(0, e.Margin))
	}
}
