//go:build wasip1

package guest

import (
	"cmp"
	"context"
	"errors"
	"math/rand/v2"
	"net"
	"slices"
	"strconv"
	"time"

	"github.com/redis/go-redis/v9"
	"github.com/redis/go-redis/v9/maintnotifications"

	"github.com/lockchaos/simrun/internal/base/topology"
	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/sim/adapter"
	"github.com/lockchaos/simrun/sim/internal/shim/wire"
	"github.com/lockchaos/simrun/sim/internal/strategy/errclass"
	"github.com/lockchaos/simrun/sim/internal/strategy/lockers"
)

var (
	clients map[int]*redis.Client // by port
	locks   map[int]threadLock    // by ID
	leases  map[int]*lease        // by the number of the call that has acquired it
)

type threadLock struct {
	lock.Locker
	clients lockers.Clients
}

func prepareLocks() {
	clients, locks, leases = map[int]*redis.Client{}, map[int]threadLock{}, map[int]*lease{}
}

func (c *call) acquires() bool {
	return slices.Contains([]string{"acquire", "try", wire.Read, wire.TryRead}, c.Method)
}

func (c *call) perform(ctx context.Context) wire.Output {
	switch l := locks[c.ID]; c.Method {
	case "load":
		checkHooks()
	case "new":
		defer noteResidents()
		return newLock(c.ID, c.Env)
	case "acquire":
		return c.grant(l.Acquire(ctx))
	case "try":
		return c.grant(lockers.TryAcquire(ctx, l.Locker))
	case wire.Read, wire.TryRead:
		return c.grant(lockers.AcquireRead(ctx, l.Locker, c.Method == wire.TryRead))
	case "close":
		return outputOf(lockers.Closer(l.Locker)())
	case wire.Occupy:
		l.clients.Occupy(time.Duration(c.Time))
	case wire.CloseClients:
		l.clients.Close()
	default:
		return leases[c.Lease].perform(ctx, c.Input)
	}
	return wire.Output{}
}

func outputOf(err error) wire.Output {
	if err == nil {
		return wire.Output{}
	}
	_, isNetwork := errors.AsType[net.Error](err)
	return wire.Output{
		Error: cmp.Or(err.Error(), "an error without a text"), Wraps: errclass.Sentinels(err), Network: isNetwork, No: errors.Is(err, lock.ErrNotAcquired),
		Skipped: errors.Is(err, lockers.ErrWorkSkipped),
	}
}

const needsBubble = "simtest.Shared and Env.Violated do not work in processes; test this lock without them, " +
	"or let it use Env.Redis and no package variables"

func newLock(id int, given *wire.Env) wire.Output {
	e := adapter.Env{
		Key: given.Key, Owner: given.Owner, Lease: time.Duration(given.Lease), Renew: time.Duration(given.Renew),
		Cap: given.Go.Cap, Depth: given.Go.Depth, Now: time.Now, Jitter: rand.New(rand.NewPCG(given.Go.Seed, 0)).Float64,
		SentinelAddr: net.JoinHostPort(given.Host, strconv.Itoa(given.Sentinel)),
		Transact:     func(string, func(*any)) { abandon(needsBubble) },
		Violated:     func(string, string, ...any) { abandon(needsBubble) },
	}
	for _, port := range given.Ports {
		e.Servers = append(e.Servers, clientAt(port, given))
	}
	e.Redis, e.Replica = e.Servers[0], clientAt(given.Replica, given)
	own := slices.Clone(e.Servers)
	if e.Replica != e.Redis {
		own = append(own, e.Replica)
	}
	l, err := lockers.New(served, e, 1, false)
	if err != nil {
		return outputOf(err)
	}
	locks[id] = threadLock{l, own}
	entrant, declaresReentry := l.(lockers.Entrant)
	_, isAdapted := l.(lockers.Personal)
	return wire.Output{Methods: trueKeys(map[string]bool{
		"acquire": true, "run": lockers.WrapsWork(l), "lost": lockers.HasLost(l), "close": lockers.Closer(l) != nil,
		wire.Read: lockers.HasReaders(l), wire.FollowsJob: lockers.FollowsJob(l), wire.Reentrant: !declaresReentry || entrant.Reenters(),
		wire.Adapted: isAdapted, wire.Personal: lockers.IsPersonal(l),
	})}
}

func trueKeys(set map[string]bool) (keys []string) {
	for key, isTrue := range set {
		if isTrue {
			keys = append(keys, key)
		}
	}
	return keys
}

// clientAt returns the process's client for a server. It behaves as Env.Redis does in the bubble.
func clientAt(port int, e *wire.Env) *redis.Client {
	if clients[port] == nil {
		clients[port] = redis.NewClient(&redis.Options{
			Addr: net.JoinHostPort(e.Host, strconv.Itoa(port)), DB: e.DB, DisableIdentity: true,
			MinRetryBackoff: time.Nanosecond, MaxRetryBackoff: time.Nanosecond, ReadBufferSize: 1 << 10, WriteBufferSize: 8 << 10,
			DialTimeout: e.Go.DialTimeout, ReadTimeout: e.Go.ReadTimeout, ContextTimeoutEnabled: e.Go.ContextTimeouts, PoolSize: e.Go.PoolSize,
			MaintNotificationsConfig: &maintnotifications.Config{Mode: maintnotifications.ModeDisabled},
			Dialer: func(ctx context.Context, _, address string) (net.Conn, error) {
				return connect(ctx, e.Host, cmp.Or(topology.Parse(address, served.SentinelPorts).Port(), port))
			},
		})
	}
	return clients[port]
}
