//go:build ci

package main

import (
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/internal/report/wording"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/sim/internal/suites/kit"
)

var (
	startsEarly = map[string]bool{
		"setup/elects-in-new": true, "setup/elects-on-own-key": true, "setup/elects-at-first-tick": true,
		"setup/elects-when-asked": false, "setup/late-request": false,
	}
	keysOfJobs   = map[string]string{"setup/job-for-an-hour": "nightly", "setup/job-for-a-day": "nightly", "setup/job-named-after-day": ""}
	leasesOfKeys = map[string]time.Duration{"setup/two-keys": 5 * time.Second, "setup/three-keys": 5 * time.Second, "setup/unequal-keys": 0}

	setups = slices.Concat(slices.Sorted(maps.Keys(startsEarly)), slices.Sorted(maps.Keys(keysOfJobs)), slices.Sorted(maps.Keys(leasesOfKeys)),
		slices.Sorted(maps.Keys(kit.OwnTimeouts())), slices.Sorted(maps.Keys(kit.HandlersWithKeys())))
)

func TestOnlyAnEarlyStartIsAnObstacle(t *testing.T) {
	children := newPool(t)
	for lock, early := range startsEarly {
		r := playSeeds(t, children, kit.Lock(lock), 1, builtin(t, "crash").Scenario)
		advice := wording.ReviewOf(r, lock).ObstacleText()
		stopped := r.Verdict == results.Unknown && len(r.Defects) == 0 && strings.Contains(advice, "not in New")
		if stopped != early || !early && advice != "" {
			t.Errorf("%s: %s, with the defects %q and the advice %q", lock, r.Verdict, failing(r), advice)
		}
	}
}

func TestTheProbeFindsAKeyThatStaysForLong(t *testing.T) {
	children := newPool(t)
	for lock, want := range keysOfJobs {
		got, err := children.Traits(t.Context(), lock)
		if isPerTick := want == ""; got == nil || got.KeyPerTick != isPerTick || !isPerTick && got.Key != want {
			t.Errorf("%s: got %+v (%v), want the key %q", lock, got, err, want)
		}
	}
}

func TestALockWithSeveralKeysIsAskedToNameThem(t *testing.T) {
	children := newPool(t)
	for lock, lease := range leasesOfKeys {
		cell := playSeeds(t, children, kit.Lock(lock), 1, builtin(t, "crash-between-commands").Scenario).Scenarios[0].Strategies[0]
		if got := cell.Probed.FixedLease(); got != lease || !strings.Contains(wording.WithheldText(cell), "Watches") {
			t.Errorf("%s: the lease is %v, want %v; the advice is %q", lock, got, lease, wording.WithheldText(cell))
		}
	}
	r := playSeeds(t, children, kit.Lock("setup/three-keys"), 1, builtin(t, "expiry").Scenario)
	if r.Verdict != results.Unknown || len(r.Defects) > 0 {
		t.Errorf("%s with %d defects, although no key shows the holder", r.Verdict, len(r.Defects))
	}
}

func TestALateReleaseFollowsTheClientsOwnTimeout(t *testing.T) {
	testneeds.OnlyAtNight(t)
	children := newPool(t)
	for lock := range kit.OwnTimeouts() {
		r := playSeeds(t, children, kit.Lock(lock), 1, builtin(t, "late-release").Scenario)
		if !strings.HasSuffix(lock, "owner-as-token") {
			wantPass(t, lock, r)
		} else if got := failing(r); !slices.Equal(got, []string{"reused-token"}) {
			t.Errorf("%s has the defects %q, want reused-token", lock, got)
		}
	}
}
