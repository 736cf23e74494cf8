// Command subtle is simrun with pairs of locks. Each NAME has one subtle mistake, and NAME-mended
// lacks it. docs/incidents.md lists them.
//
//	go run ./sim/internal/suites/subtle -scenario all -strategy local-mutex,local-mutex-mended -seeds 3
package main

import (
	"os"
	"slices"

	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/sim"
	"github.com/lockchaos/simrun/sim/simtest"
)

func main() {
	register()
	os.Exit(sim.Main(os.Args[1:], os.Stdout, os.Stderr))
}

// pair is a broken lock and its mended twin.
type pair struct {
	simtest.Strategy
	// build changes the sound lock l, or wraps it.
	build func(l *base, broken bool) lock.Locker
}

func pairs() []pair {
	return slices.Concat(leasePairs, threadPairs, queuePairs, keyPairs)
}

func (p pair) broken() simtest.Strategy { return p.strategy(p.Name, true) }

func (p pair) mended() simtest.Strategy { return p.strategy(p.Name+"-mended", false) }

func (p pair) strategy(name string, broken bool) simtest.Strategy {
	s := p.Strategy
	s.Name, s.OnRequest = name, true
	s.New = func(e simtest.Env) (lock.Locker, error) { return p.build(newBase(e), broken), nil }
	return s
}

func register() {
	for _, p := range pairs() {
		sim.Register(p.broken())
		sim.Register(p.mended())
	}
}
