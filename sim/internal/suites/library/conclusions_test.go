//go:build ci

package library

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/runner"
	"github.com/lockchaos/simrun/sim/internal/strategy"
	"github.com/lockchaos/simrun/sim/internal/world/bubble"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
	"github.com/lockchaos/simrun/sim/internal/world/virtual"
)

// The tests in this file try the manual's conclusions with other numbers than those of its pictures.

// settings are the numbers of a comparison.
type settings struct {
	lease, work, renew time.Duration
	cap                int
}

// capTime is when the lock capped stops its holder.
func (s settings) capTime() time.Duration { return time.Duration(s.cap+1) * s.renew }

// trial is one run's report.
type trial struct{ check.Report }

func (r trial) count(property string) (n int) {
	for _, v := range r.Violations {
		if v.Property == property {
			n++
		}
	}
	return n
}

func (r trial) isSafe() bool {
	return r.count("overlap")+r.count("stale-write")+r.count("lost-update") == 0
}

// otherNumbers returns several leases and caps, each with work from a part of the lease to beyond the cap.
func otherNumbers() (all []settings) {
	for _, s := range []settings{
		{lease: 4 * time.Second, renew: time.Second, cap: 8},
		{lease: 12 * time.Second, renew: 4 * time.Second, cap: 5},
		{lease: 25 * time.Second, renew: 12 * time.Second, cap: 2},
	} {
		for _, leases := range testneeds.Size([]float64{0.2, 0.8, 1.3, 2.7}, []float64{0.05, 0.2, 0.5, 0.8, 0.95, 1.1, 1.3, 1.9, 2.7, 4}) {
			s.work = time.Duration(leases * float64(s.lease)).Round(time.Millisecond)
			all = append(all, s)
		}
	}
	return all
}

// try runs a scenario with each of the settings. It fails for each run that does not agree with the conclusion.
func try(t *testing.T, scenario, lock string, all []settings, agrees func(settings, trial) bool) {
	t.Helper()
	original, err := scenarios.Load(scenario)
	if err != nil {
		t.Fatal(err)
	}
	st, _ := strategy.Lookup(lock)
	for _, s := range all {
		changes := runner.Changes{Lease: s.lease, Work: chaos.Range{Min: s.work, Max: s.work}, Renew: s.renew, Cap: s.cap}
		in, err := changes.Apply(runner.Input{Scenario: original})
		if err != nil {
			t.Fatal(err)
		}
		for seed := range testneeds.Size[uint64](1, 10) {
			r := trial{virtual.Run(bubble.In(t), engine.Job{Scenario: in.Scenario, Strategy: st, Seed: seed + 1}).Report}
			if r.Unknown != "" || !agrees(s, r) {
				t.Errorf("simrun %s%s -strategy %s -seed %d contradicts the manual: %s", scenario, in.Flags, lock, seed+1, r)
			}
		}
	}
}

func (r trial) String() string {
	return fmt.Sprintf("%d overlaps, %d lost updates, %d of %d sections finished, locked out for %v. %s",
		r.count("overlap"), r.count("lost-update"), r.Finished, r.Sections, time.Duration(r.LockOut), r.Unknown)
}

func TestNaiveIsSafeOnlyWhileTheWorkFitsTheLease(t *testing.T) {
	try(t, "expiry", "naive", otherNumbers(), func(s settings, r trial) bool { return r.isSafe() == (s.work < s.lease) })
}

func TestWithoutFaultsAWatchdogFinishesAnyWorkSafely(t *testing.T) {
	try(t, "expiry", "watchdog", otherNumbers(), func(_ settings, r trial) bool { return r.isSafe() && r.Finished == r.Sections })
}

func TestWorkBeyondTheCapNeverFinishes(t *testing.T) {
	try(t, "expiry", "capped", otherNumbers(), func(s settings, r trial) bool {
		if s.work > s.capTime() {
			return r.isSafe() && r.Finished == 0
		}
		return r.isSafe() && r.Finished == r.Sections
	})
}

func TestAHungHolderOfAWatchdogLocksEverybodyOut(t *testing.T) {
	const hang = 10 * time.Minute
	const think = 2 * time.Second // the next client may ask this long after the hang has begun
	try(t, "hung-holder", "watchdog", otherNumbers(), func(_ settings, r trial) bool { return time.Duration(r.LockOut) > hang-think })
}

func TestACapEndsTheLockOutWithTwoHolders(t *testing.T) {
	try(t, "hung-holder", "capped", otherNumbers(), func(s settings, r trial) bool {
		return time.Duration(r.LockOut) < s.capTime()+s.lease && r.count("overlap") > 0
	})
}

func TestRenewalDoesNotSaveTheDataInALongPause(t *testing.T) {
	losesData := func(_ settings, r trial) bool { return r.count("lost-update") > 0 }
	try(t, "pause-before-write", "watchdog", otherNumbers(), losesData)
	// Work beyond the cap never gets as far as its write.
	withinCap := slices.DeleteFunc(otherNumbers(), func(s settings) bool { return s.work > s.capTime() })
	try(t, "pause-before-write", "capped", withinCap, losesData)
}

func TestAFailoverLosesUpdatesEvenWithFencing(t *testing.T) {
	// The scenario's work ends before the first renewal, which would reveal the loss.
	beforeRenewal := slices.DeleteFunc(otherNumbers(), func(s settings) bool { return s.work < 3*time.Second || s.work >= s.renew })
	if len(beforeRenewal) == 0 {
		t.Fatal("no settings fit")
	}
	for _, lock := range []string{"naive", "watchdog", "capped", "fenced"} {
		try(t, "failover", lock, beforeRenewal, func(_ settings, r trial) bool { return r.count("lost-update") > 0 })
	}
}

func TestFencingLosesNoUpdateWhileItsCounterSurvives(t *testing.T) {
	for _, scenario := range []string{"expiry", "hung-holder", "gc-pause", "pause-before-write", "partition", "clock-jump"} {
		try(t, scenario, "fenced", otherNumbers(), func(_ settings, r trial) bool { return r.count("lost-update")+r.count("stale-write") == 0 })
	}
}
