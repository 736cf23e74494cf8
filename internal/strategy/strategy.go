// Package strategy registers the locks that can be tested, and knows the defects that each
// accepts. A new reference lock is one entry in ladder.go.
package strategy

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"unicode"

	"github.com/redis/go-redis/v9"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/history/check"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/adapter"
)

// Env holds the settings from which a strategy makes a client's lock.
type Env = adapter.Env

// Strategy is a lock under test, with the methods that only simrun needs.
type Strategy adapter.Strategy

// Watched lists the Redis keys that hold the lock named key.
func (s Strategy) Watched(key string) []string {
	if s.Watches == nil {
		return []string{key}
	}
	return s.Watches(key)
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
	case strings.ContainsFunc(s.Name, unicode.IsControl), strings.Contains(s.Name, ",") && !IsPath(s.Name):
		panic(fmt.Sprintf("strategy: strategy %q: a name has no comma, which separates names on the command line, and no control characters", s.Name))
	case s.Name == Every:
		panic("strategy: no strategy is called all, which stands for every one on the command line")
	case s.Permits < 0:
		panic(fmt.Sprintf("strategy: strategy %q: %d permits; a semaphore has 1 or more, and 0 means 1", s.Name, s.Permits))
	case taken:
		panic(fmt.Sprintf("strategy: strategy %q is registered twice", s.Name))
	}
	registered = append(registered, s)
}

// IsPath reports whether a strategy's name is the path of a lock file.
func IsPath(name string) bool {
	return slices.Contains([]string{".yaml", ".yml"}, strings.ToLower(filepath.Ext(name)))
}

// Unregister removes a strategy.
func Unregister(name string) {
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

// Keyed reports whether the key or Holders identifies the holder.
func (s Strategy) Keyed() bool {
	return s.Permits <= 1 && (!s.BySections && s.Serve == nil || s.Holders != nil)
}

// In returns the strategy as it is judged in a scenario. The key cannot distinguish the threads of
// one client, nor name all readers.
func (s Strategy) In(sc *scenarios.Scenario) Strategy {
	if sc.Client.Threads > 1 || sc.Client.Readers > 0 {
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

// Asked returns Holders with a check that it names only clients, or nil if Holders does not apply.
func (s Strategy) Asked(clients []string) func(context.Context, *redis.Client, string) ([]string, error) {
	if s.Holders == nil || !s.Keyed() {
		return nil
	}
	return func(ctx context.Context, rdb *redis.Client, key string) ([]string, error) {
		names, err := s.Holders(ctx, rdb, key)
		if errors.Is(err, redis.Nil) {
			return nil, nil
		}
		if err != nil {
			return nil, fmt.Errorf("strategy %s: Holders: %w", s.Name, err)
		}
		names = slices.Clone(names)
		for i, name := range names {
			if names[i], _, _ = strings.Cut(name, RestartMark); !slices.Contains(clients, names[i]) {
				return nil, fmt.Errorf("strategy %s: Holders named %q, which is no client: name clients as Env.Owner does", s.Name, name)
			}
		}
		return names, nil
	}
}

// Describe records in a history's header how to judge the lock.
func (s Strategy) Describe(h *history.Header) {
	h.BySections, h.Told = !s.Keyed(), s.Keyed() && s.Holders != nil
	h.SilentRelease, h.Claim = s.SilentRelease, s.Claim
	h.OwnServer = s.Serve != nil
	if parts := len(s.Watched("key")); parts > 1 {
		h.Parts = parts
	}
	if s.Permits > 1 {
		h.Permits = s.Permits
	}
}

// NotJudged lists the properties that cannot be judged for this lock.
func (s Strategy) NotJudged() []string {
	var h history.Header
	s.Describe(&h)
	return check.NotJudged(h)
}
