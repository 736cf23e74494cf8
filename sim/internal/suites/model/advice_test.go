//go:build ci

package model

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/runner"
	"github.com/lockchaos/simrun/sim/internal/strategy"
	"github.com/lockchaos/simrun/sim/internal/world/bubble"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
	"github.com/lockchaos/simrun/sim/internal/world/virtual"
)

var compared = []string{"expiry", "gc-pause", "partition", "clock-jump", "overrun", "hung-holder"}

func TestAdvisedNumbersHelp(t *testing.T) {
	applied := map[string]int{}
	for _, seed := range testneeds.Seeds(6, 180) {
		in := changed(t, builtIn(t, compared[int(seed)%len(compared)]), drawChanges(seed))
		for _, lock := range []string{"naive", "watchdog", "capped", "guarded"} {
			for _, harm := range followAdvice(t, in, lock, seed) {
				applied[harm]++
			}
		}
	}
	t.Logf("advice applied: %v", applied)
	if len(applied) == 0 {
		t.Error("no advice had a number")
	}
}

// Few draws lock the clients out, so each formula also has a fixed case.
func TestEachHarmGetsANumber(t *testing.T) {
	brief := chaos.Range{Min: duration(0.05), Max: duration(0.05)}
	for _, c := range []struct {
		scenario, lock string
		changes        runner.Changes
		harm           string
	}{
		{"gc-pause", "watchdog", runner.Changes{Lease: duration(45)}, results.AgainstTwoHolders},
		{"gc-pause", "redlock", runner.Changes{}, results.AgainstTwoHolders},
		{"gc-pause", "fair", runner.Changes{}, results.AgainstTwoHolders},
		{"expiry", "capped", runner.Changes{Cap: 2}, results.AgainstUnfinishedWork},
		{"partition", "naive", runner.Changes{Work: brief}, results.AgainstLockOut},
		{"partition", "watchdog", runner.Changes{Work: brief, Lease: duration(60)}, results.AgainstLockOut},
		{"hung-holder", "capped", runner.Changes{Lease: duration(300)}, results.AgainstLockOut},
		{"hung-holder", "capped", runner.Changes{Lease: duration(600), Cap: 1}, results.AgainstLockOut},
	} {
		in := changed(t, builtIn(t, c.scenario), c.changes)
		if got := followAdvice(t, in, c.lock, 1); len(got) != 1 || got[0] != c.harm {
			t.Errorf("%s%s, %s: got numbers against %v, want %s", c.scenario, in.Flags, c.lock, got, c.harm)
		}
	}
}

func drawChanges(seed uint64) runner.Changes {
	rng := rand.New(rand.NewPCG(seed, 1))
	lease := between(rng, 8, 200)
	work := duration(between(rng, 1, 100))
	return runner.Changes{
		Lease: duration(lease), Renew: duration(between(rng, lease/8, lease/2)), Cap: 1 + rng.IntN(8),
		Work: chaos.Range{Min: work, Max: work * time.Duration(1+rng.IntN(2))},
	}
}

// followAdvice runs a lock again with each advised number, and returns the harms that had one.
func followAdvice(t *testing.T, in runner.Input, lock string, seed uint64) (harms []string) {
	t.Helper()
	name := in.Scenario.Name + in.Flags + " -strategy " + lock
	before := judge(t, in, lock, seed)
	if before.Violations[results.Overlap].Count > 0 && len(before.Tuning) == 0 {
		t.Errorf("%s -seed %d: two holders, and no advice", name, seed)
	}
	for _, advice := range before.Tuning {
		c := runner.Changes{Lease: duration(advice.LeaseMS / 1000), Renew: duration(advice.RenewMS / 1000), Cap: advice.Cap}
		if c.Lease == 0 && c.Cap == 0 {
			continue
		}
		c.NoFaults = advice.Against == results.AgainstUnfinishedWork // the cap is meant to stop a holder that hangs
		after := judge(t, changed(t, in, c), lock, seed)
		if after.Price == nil || !hasHelped(advice.Against, before, after) {
			t.Errorf("%s -seed %d: %q did not help: from %+v to %+v", name, seed, advice.Text, before.Price, after.Price)
		}
		if advice.Against == results.AgainstLockOut {
			c.NoFaults = true // the advice says that the lock survives only shorter faults
			if alone := judge(t, changed(t, in, c), lock, seed); alone.Aborted > 0 {
				t.Errorf("%s -seed %d: %q leaves the work no room, even without a fault", name, seed, advice.Text)
			}
		}
		harms = append(harms, advice.Against)
	}
	return harms
}

func hasHelped(harm string, before, after results.Strategy) bool {
	switch harm {
	case results.AgainstTwoHolders:
		return after.Violations[results.Overlap].Count == 0
	case results.AgainstLockOut:
		// The cost also counts the wait of a client that is itself cut off, which no lease shortens.
		if key := before.Violations["orphan"]; key.Count > 0 {
			return after.Violations["orphan"].WorstMS < key.WorstMS && after.Price.Finished > 0
		}
		return after.Price.LockOutMS < before.Price.LockOutMS && after.Price.Finished > 0
	}
	return after.Price.Finished == after.Sections
}

func builtIn(t *testing.T, name string) runner.Input {
	t.Helper()
	s, err := scenarios.Load(name)
	if err != nil {
		t.Fatal(err)
	}
	return runner.Input{Scenario: s}
}

func changed(t *testing.T, in runner.Input, c runner.Changes) runner.Input {
	t.Helper()
	in, err := c.Apply(in)
	if err != nil {
		t.Fatal(err)
	}
	return in
}

func judge(t *testing.T, in runner.Input, name string, seed uint64) results.Strategy {
	t.Helper()
	lock, _ := strategy.Lookup(name)
	return judgeLock(t, in, lock, seed)
}

func judgeLock(t *testing.T, in runner.Input, lock strategy.Strategy, seed uint64) results.Strategy {
	t.Helper()
	cell := verdict.Cell{Scenario: in.Scenario, Strategy: lock.Info(), Planned: 1, Sum: verdict.NewSum(), Replay: func(string, uint64) string { return "" }}
	cell.Add(verdict.NewRun(seed, virtual.Run(bubble.In(t), engine.Job{Scenario: in.Scenario, Strategy: lock, Seed: seed}).Report))
	return cell.Judge()
}
