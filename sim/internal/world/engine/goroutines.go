package engine

import (
	"regexp"
	"slices"
	"strings"

	"github.com/lockchaos/simrun/internal/base/stack"
	"github.com/lockchaos/simrun/internal/history"
)

// IsOfLock reports whether a lock, or a library that it uses, has started a goroutine.
func IsOfLock(g stack.Goroutine) bool {
	by := g.Creator()
	return by.Owner() != stack.Simrun && by.Owner() != stack.Bundled &&
		!slices.Contains([]string{"internal/synctest", "testing/synctest", "testing"}, by.Package())
}

// IsOfPool reports whether a goroutine lives as long as its Redis client does.
func IsOfPool(g stack.Goroutine) bool {
	return poolPackage.MatchString(g.Origin().Package()) || listensToSentinel(g)
}

func listensToSentinel(g stack.Goroutine) bool {
	return g.Creator().InRedisClient() && strings.Contains(g.Creator().Func, ".(*sentinelFailover).")
}

// WithoutSentinelChannels removes from one process's goroutines those of go-redis's subscription to Sentinel. Only
// their parent tells them from those of a lock's subscription, and it stays to count the clients.
func WithoutSentinelChannels(all []stack.Goroutine) []stack.Goroutine {
	listeners := map[string]bool{}
	for _, g := range all {
		if listensToSentinel(g) {
			listeners[g.ID()] = true
		}
	}
	return slices.DeleteFunc(all, func(g stack.Goroutine) bool { return listeners[g.ParentID()] })
}

var poolPackage = regexp.MustCompile(`^github\.com/(go-redis/redis(/v\d)?/internal/pool|redis/go-redis/v9/maintnotifications|redis/rueidis)$`)

// KindOf names the function that a goroutine runs, and the one that has started it.
func KindOf(g stack.Goroutine) string {
	for _, f := range slices.Backward(g.Frames) {
		if !f.Created && f.Owner() != stack.Standard {
			return f.Func + " from " + g.Creator().Func
		}
	}
	return g.Creator().Func
}

// LeftBehind returns the event for a goroutine that is still there at the end of a run, without its stack.
func LeftBehind(g stack.Goroutine) history.Event {
	origin, verb := g.Origin(), "started by "
	if !origin.Created {
		verb = "that runs "
	}
	return history.NewResidue(history.LeftGoroutine, "goroutine "+verb+origin.Func+" is still there")
}
