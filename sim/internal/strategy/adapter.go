package strategy

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/sim/adapter"
	"github.com/lockchaos/simrun/sim/internal/strategy/lockers"
)

// This file hides the functions of an adapter in a [Strategy], and calls them. A package that uses any of it
// reaches redis.Client.

// The types of Strategy.New and Strategy.Holders.
type (
	Constructor = func(Env) (lock.Locker, error)
	HoldersFunc = func(ctx context.Context, rdb *redis.Client, key string) ([]string, error)
)

// Of converts a user's strategy.
func Of(a adapter.Strategy) Strategy {
	s := Strategy{
		Name: a.Name, Summary: a.Summary, Like: a.Like, Accept: a.Accept, OnRequest: a.OnRequest,
		Keeps: a.Keeps, Watches: a.Watches, Serve: a.Serve,
		Permits: a.Permits, Quorum: a.Quorum, BySections: a.BySections, ByThread: a.ByThread,
		ShutsDown: a.ShutsDown, SilentRelease: a.SilentRelease, Claim: a.Claim, UntilExit: a.UntilExit,
		Lease: a.Lease, MaxHold: a.MaxHold, MaxWork: a.MaxWork, Thresholds: a.Thresholds,
		Processes: a.Processes, Unguarded: a.Unguarded, SentinelPorts: a.SentinelPorts,
		AllowServers: a.AllowServers, AllowFiles: a.AllowFiles,
	}
	if a.New != nil { // a nil function in an interface is not nil
		s.New = a.New
	}
	if a.Holders != nil {
		s.Holders = a.Holders
	}
	return s
}

// ConstructorOf returns the strategy's New, followed by its Wrap.
func ConstructorOf(s Strategy) Constructor {
	build := s.New.(Constructor)
	if s.Wrap == nil {
		return build
	}
	return func(e Env) (lock.Locker, error) {
		l, err := build(e)
		if l == nil || err != nil {
			return l, err
		}
		return s.Wrap(l), nil
	}
}

// Maker makes the locks of one process.
type Maker struct {
	Strategy Strategy
	Env      Env // without clients and jitter
	Clients  lockers.Clients
	Servers  int // an extra entry in Clients is for the replica
	Keys     int
	Opposite bool // lock the keys from last to first
	// Jitter returns a lock's generator. Its arguments are those of [Maker.New].
	Jitter func(thread int, suffix string) *rand.Rand
}

// New makes the lock of a thread. suffix ends the owner's name: ".2", or "" for a shared lock.
func (m Maker) New(thread int, suffix string) (lock.Locker, error) {
	env, rng := m.Env, m.Jitter(thread, suffix)
	if env.Now == nil {
		env.Now = time.Now
	}
	if env.Transact == nil { // the clients are separate processes
		const onlyVirtual = "simtest.Shared and Env.Violated work only in virtual time; test this handler with simtest.Test"
		env.Transact = func(string, func(*any)) { panic(onlyVirtual) }
		env.Violated = func(string, string, ...any) { panic(onlyVirtual) }
	}
	env.Owner += suffix
	env.Redis, env.Servers = m.Clients[0], slices.Clone(m.Clients[:m.Servers])
	if len(m.Clients) > m.Servers {
		env.Replica = m.Clients[m.Servers]
	}
	var mu sync.Mutex
	env.Jitter = func() float64 {
		mu.Lock()
		defer mu.Unlock()
		return rng.Float64()
	}
	s := m.Strategy
	return lockers.New(adapter.Strategy{New: ConstructorOf(s), Claim: s.Claim, UntilExit: s.UntilExit}, env, m.Keys, m.Opposite)
}

// Asked returns Holders with a check that it names only clients, or nil if Holders does not apply.
func Asked(s Strategy, clients []string) HoldersFunc {
	if s.Holders == nil || !s.Keyed() {
		return nil
	}
	owners := slices.Clone(clients)
	for _, thread := range clients { // threads that share a lock have their process's name
		owners = append(owners, history.Process(thread))
	}
	return func(ctx context.Context, rdb *redis.Client, key string) ([]string, error) {
		names, err := s.Holders.(HoldersFunc)(ctx, rdb, key)
		if errors.Is(err, redis.Nil) {
			return nil, nil
		}
		if err != nil {
			return nil, fmt.Errorf("strategy %s: Holders: %w", s.Name, err)
		}
		names = slices.Clone(names)
		for i, name := range names {
			if names[i], _, _ = strings.Cut(name, RestartMark); !slices.Contains(owners, names[i]) {
				return nil, fmt.Errorf("strategy %s: Holders named %q, which is no client: name clients as Env.Owner does", s.Name, name)
			}
		}
		return names, nil
	}
}
