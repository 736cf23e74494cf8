package cli

import (
	"slices"

	"github.com/lockchaos/simrun/internal/lockinfo"
	"github.com/lockchaos/simrun/internal/report/wording"
	"github.com/lockchaos/simrun/sim/internal/runner"
	"github.com/lockchaos/simrun/sim/internal/strategy"
)

// This file decides how much runs if the flags do not say.

// These replace [defaultSeeds].
const (
	// referenceSeeds is for the reference locks in built-in scenarios. It is enough for each expectation.
	referenceSeeds = 25
	// adapterSeeds is the most for an adapter, whose runs cost ten times as much.
	adapterSeeds = 3
	// testSeeds is for any other lock in the command test, as in a Go test.
	testSeeds = 5
)

func chooseSeeds(f *flags, p *runner.Plan) {
	locks := p.Locks()
	allAre := func(so func(string) bool) bool {
		return !slices.ContainsFunc(locks, func(lock string) bool { return !so(lock) })
	}
	hasOwnScenario := slices.ContainsFunc(p.Scenarios, func(in runner.Input) bool { return in.Scenario.File != "" })
	switch {
	case f.given("seeds"), f.given("seed"):
	case slices.ContainsFunc(locks, isAdapter):
		p.Count, p.OneSeedIfEnough = adapterSeeds, allAre(isAdapter)
	case allAre(lockinfo.IsBuiltin) && !hasOwnScenario:
		p.Count = referenceSeeds
	}
}

// leaveOutUnsuited takes the scenarios that suit none of the locks out of "all", if only the user's locks run.
func leaveOutUnsuited(f *flags, p *runner.Plan) {
	locks := p.Locks()
	if !slices.Contains(splitPaths(f.scenario), "all") || slices.ContainsFunc(locks, lockinfo.IsBuiltin) {
		return
	}
	p.Scenarios = slices.DeleteFunc(p.Scenarios, func(in runner.Input) bool {
		return in.Scenario.File == "" && !slices.ContainsFunc(locks, func(name string) bool {
			lock, _ := strategy.LookupInfo(name)
			return lock.Suits(in.Scenario)
		})
	})
}

// testedWhole lists the user's own locks, if the plan has all scenarios as they are.
func testedWhole(f *flags, p runner.Plan) []string {
	changed := slices.ContainsFunc(p.Scenarios, func(in runner.Input) bool { return in.Flags != "" })
	if !slices.Contains(splitPaths(f.scenario), "all") || changed || p.Replay || f.mode == modeLive {
		return nil
	}
	return slices.DeleteFunc(p.Locks(), func(name string) bool { return !wording.IsOwn(name) })
}
