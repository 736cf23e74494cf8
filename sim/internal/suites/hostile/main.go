//go:build unix

// Command hostile is simrun with locks that try to harm it, or to make it lie:
//
//	go run ./sim/internal/suites/hostile -scenario expiry -strategy forges
//
// Its tests check that a lock's misbehaviour becomes a finding about that lock alone, and
// that memory and time stay bounded.
package main

import (
	"maps"
	"os"
	"slices"

	"github.com/lockchaos/simrun/sim"
)

func main() {
	if len(os.Args) == 3 && os.Args[1] == misbehaving {
		misbehave(os.Args[2])
	}
	for _, name := range slices.Sorted(maps.Keys(locks)) {
		sim.Register(sim.Strategy{Name: name, Summary: "a hostile lock", New: locks[name].new, OnRequest: true})
	}
	os.Exit(sim.Main(os.Args[1:], os.Stdout, os.Stderr))
}
