// Package strategy registers the locks that can be tested, and makes each client's lock.
// A new reference lock is one entry in ladder.go, and its name in package lockinfo.
package strategy

import (
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/lockchaos/simrun/internal/base/egress"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/lockinfo"
	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/adapter"
	"github.com/lockchaos/simrun/sim/internal/strategy/lockers"
)

// Env holds the settings from which a strategy makes a client's lock.
type Env = adapter.Env

// Thresholds is what the owner of a lock needs of it.
type Thresholds = adapter.Thresholds

// Strategy is a lock under test, with the methods that only simrun needs. It has the fields of [adapter.Strategy],
// which documents them.
//
// No field and no method may mention [Env] or redis.Client, or each package that passes a lock around is slow to
// compile; see Build time in docs/design.md. So New and Holders hide their types, and only adapter.go calls them.
type Strategy struct {
	New     any // a [Constructor], or nil
	Holders any // a [HoldersFunc], or nil
	// Wrap, if set, replaces each lock that New makes.
	Wrap func(lock.Locker) lock.Locker

	Name, Summary, Like string
	Accept              []string
	OnRequest           bool

	Keeps, Watches func(key string) []string
	Serve          func(l net.Listener, now func() time.Time)

	Permits                                    int
	Quorum, BySections, ByThread               bool
	ShutsDown, SilentRelease, Claim, UntilExit bool
	Lease, MaxHold, MaxWork                    time.Duration
	Thresholds                                 Thresholds

	Processes, Unguarded     bool
	SentinelPorts            []int
	AllowServers, AllowFiles []string
}

// Watched lists the Redis keys that hold the lock named key.
func (s Strategy) Watched(key string) []string {
	if s.Watches == nil {
		return []string{key}
	}
	return s.Watches(key)
}

// Watching returns the strategy with a key that does not depend on Env.Key.
func (s Strategy) Watching(key string) Strategy {
	s.Watches = func(string) []string { return []string{key} }
	return s
}

// Check refuses a declaration that cannot be meant as it is written.
func (s Strategy) Check() error {
	for _, server := range s.AllowServers {
		if err := egress.CheckServer(server); err != nil {
			return fmt.Errorf("in AllowServers, %w", err)
		}
	}
	if slices.Contains(s.AllowFiles, "") {
		return errors.New(`AllowFiles has an empty path; write "." for the working folder`)
	}
	return s.checkTimes()
}

// Every selects all strategies on the command line, so no strategy may have that name.
const Every = "all"

var registered = slices.Concat(ladder, others)

// Register adds a strategy. It panics if the name is empty, taken or [Every], or has a
// comma or a control character, since that is a mistake in the program. Call it before the
// command line runs.
func Register(s Strategy) {
	switch _, taken := Lookup(s.Name); {
	case s.Name == "" || s.New == nil:
		panic("strategy: a strategy needs a name and a constructor")
	case strings.ContainsFunc(s.Name, unicode.IsControl), strings.Contains(s.Name, ",") && !lockinfo.IsPath(s.Name):
		panic(fmt.Sprintf("strategy: strategy %q: a name has no comma, which separates names on the command line, and no control characters", s.Name))
	case s.Name == Every:
		panic("strategy: no strategy is called all, which stands for every one on the command line")
	case s.Permits < 0:
		panic(fmt.Sprintf("strategy: strategy %q: %d permits; a semaphore has 1 or more, and 0 means 1", s.Name, s.Permits))
	case s.Check() != nil:
		panic(fmt.Sprintf("strategy: strategy %q: %v", s.Name, s.Check()))
	case s.Processes:
		panic(fmt.Sprintf("strategy: strategy %q: Processes works only with simtest.Test and simtest.Explore", s.Name))
	case taken:
		panic(fmt.Sprintf("strategy: strategy %q is registered twice", s.Name))
	}
	registered = append(registered, s)
}

// specs has the names of the registered lock specs. A preset's name does not show that it is one.
var specs = map[string]bool{}

// RegisterSpec is [Register] for a strategy that was read from a lock spec.
func RegisterSpec(s Strategy) {
	Register(s)
	specs[s.Name] = true
}

// Unregister removes a strategy.
func Unregister(name string) {
	delete(specs, name)
	registered = slices.DeleteFunc(registered, func(s Strategy) bool { return s.Name == name })
}

// All lists the registered strategies, in order.
func All() []Strategy { return slices.Clone(registered) }

// Lookup finds a strategy by name, first in own and then in the registry.
func Lookup(name string, own ...Strategy) (Strategy, bool) {
	for _, list := range [][]Strategy{own, registered} {
		if i := slices.IndexFunc(list, func(s Strategy) bool { return s.Name == name }); i >= 0 {
			return list[i], true
		}
	}
	return Strategy{}, false
}

// LookupInfo is [Lookup] for a caller that only describes or judges the lock.
func LookupInfo(name string) (lockinfo.Lock, bool) {
	s, known := Lookup(name)
	return s.Info(), known
}

// Info returns the plain description of the lock.
func (s Strategy) Info() lockinfo.Lock {
	info := lockinfo.Lock{
		Name: s.Name, Summary: s.Summary, Accept: s.Accept, Like: s.Like,
		Keys: len(s.Watched("key")), HasHolders: s.Holders != nil, OwnServer: s.Serve != nil,
		Spec: specs[s.Name] || lockinfo.IsSpecPath(s.Name), Design: lockinfo.DesignOf(s.Name),
		Permits: s.Permits, Quorum: s.Quorum, BySections: s.BySections,
		ShutsDown: s.ShutsDown, SilentRelease: s.SilentRelease, Claim: s.Claim, UntilExit: s.UntilExit,
		Processes: s.Processes, Lease: max(s.Lease, 0),
		MaxHold: max(s.MaxHold, 0), MaxWork: max(s.MaxWork, 0), Thresholds: lockinfo.Thresholds(s.Thresholds),
	}
	if other, known := Lookup(s.Like); known {
		info.Inherited = slices.Concat(lockinfo.DefectsLike(other.Like), other.Accept)
	}
	return info
}

// Keyed reports whether the key or Holders identifies the holder.
func (s Strategy) Keyed() bool { return s.Info().Keyed() }

// HasShim reports whether each client is a simulated process.
func (s Strategy) HasShim() bool {
	return lockinfo.Lock{Name: s.Name, Processes: s.Processes}.HasShim()
}

// Releases reports whether a holder gives the lock back.
func (s Strategy) Releases() bool { return s.Info().Releases() }

// In returns the strategy as it is judged in a scenario.
func (s Strategy) In(sc *scenarios.Scenario) Strategy {
	if lockinfo.HidesHolders(sc.Client) {
		s.BySections, s.Holders = true, nil
	}
	return s
}

// OwnLocks reports whether each thread of a client gets a separate lock object.
func (s Strategy) OwnLocks(c scenarios.Client) bool {
	return c.Threads > 1 && (c.OwnLocks || s.ByThread)
}

// RestartMark separates a client's name from the number of its process in a new owner name: A~2.
const RestartMark = "~"

// Kept names the keys that may outlive a run in which each client locks the given number of keys.
func (s Strategy) Kept(key string, keys int) (kept []string) {
	if s.Keeps == nil {
		return nil
	}
	for _, k := range lockers.KeyNames(key, keys) {
		kept = append(kept, s.Keeps(k)...)
	}
	return kept
}

// Lacks says why such clients have nothing to test in the lock, or returns "". t may be nil.
func Lacks(l lock.Locker, t *history.Traits, c scenarios.Client) string {
	isGo := !lockers.IsForeign(l) || lockers.ProcessOf(l) != nil
	// A scenario whose pool may also be free has something to test without it.
	needsEnvRedis := c.PoolBusy.Min > 0 || c.Closes && lockers.Closer(l) == nil
	switch {
	case c.Readers > 0 && !lockers.HasReaders(l):
		return "the lock has no readers"
	case c.FailingWork == scenarios.Panic && !isGo:
		return "only work in Go can panic"
	case c.HasFailingWork() && !lockers.WrapsWork(l):
		return lockinfo.WorkNotWrapped
	case needsEnvRedis && t != nil && t.OwnClient:
		return "the scenario occupies or closes Env.Redis, but the lock has its own client"
	case !isGo && c.PoolBusy.Max > 0:
		return "the scenario occupies the connection pool of go-redis"
	case !isGo && (c.Closes || c.ShutsDown) && lockers.Closer(l) == nil:
		return "the lock has no close"
	case c.ShutsDown && lockers.Closer(l) == nil && !lockers.FollowsJob(l):
		return "the lock has no Close, and is not released when a context ends"
	}
	return ""
}
