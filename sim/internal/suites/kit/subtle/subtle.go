// Package subtle has pairs of locks. Each NAME has one subtle mistake, and NAME-mended lacks it.
// Their threads share one lock, which the kit's mutex does not allow.
//
// These pairs reproduce public reports:
//
//	first-try             node-redlock PR#274
//	old-deadline          symfony#38541
//	growing-lease         redis-py PR#1303
//	late-watchdog         redisson#7272
//	local-mutex           spring-integration#1888
//	shared-listener       redisson#491
//	drifting-turn         redisson#1104
//	expelled-waiter       redisson#3004
//	heartbeat-gap         redlock-rb PR#18
//	exists-after-release  symfony#54234
package subtle

import (
	"slices"

	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/sim/simtest"
)

// pair is a broken lock and its sound twin.
type pair struct {
	simtest.Strategy
	// build changes the sound lock l, or wraps it.
	build func(l *base, broken bool) lock.Locker
}

// Sound ends the name of a sound twin.
const Sound = "-mended"

// Locks returns both locks of each pair by their names.
func Locks() map[string]simtest.Strategy {
	all := map[string]simtest.Strategy{}
	for _, p := range slices.Concat(leasePairs, threadPairs, queuePairs, keyPairs) {
		all[p.Name], all[p.Name+Sound] = p.strategy(true), p.strategy(false)
	}
	return all
}

func (p pair) strategy(broken bool) simtest.Strategy {
	s := p.Strategy
	s.New = func(e simtest.Env) (lock.Locker, error) { return p.build(newBase(e), broken), nil }
	return s
}
