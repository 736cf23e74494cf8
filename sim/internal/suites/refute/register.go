package main

import (
	"os"
	"path/filepath"
	"runtime"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/sim/internal/shim"
	"github.com/lockchaos/simrun/sim/internal/strategy"
	"github.com/lockchaos/simrun/sim/internal/suites/kit"
)

// register makes a lock of the kit or a Node adapter of testdata known, and returns it. Call it before the
// first child starts, because children inherit an adapter's description. It panics if there is no such lock.
func register(lock string) strategy.Strategy {
	if history.LanguageOf(lock) != history.Node {
		kit.Register(lock)
		return kit.Lock(lock)
	}
	if s, known := strategy.Lookup(lock); known {
		return s
	}
	s, err := adapter(lock)
	if err != nil {
		panic(err)
	}
	strategy.RegisterSpec(s)
	return s
}

func adapter(name string) (strategy.Strategy, error) {
	variable := "SIMRUN_REFUTE_" + name
	if os.Getenv(variable) == "" {
		_, source, _, _ := runtime.Caller(0)
		described, err := shim.Describe(filepath.Join(filepath.Dir(source), "testdata", name), os.Stderr)
		if err != nil {
			return strategy.Strategy{}, err
		}
		if err := os.Setenv(variable, described); err != nil {
			return strategy.Strategy{}, err
		}
	}
	return shim.Parse(name, []byte(os.Getenv(variable)))
}
