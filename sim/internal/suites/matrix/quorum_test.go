//go:build ci

package main

import (
	"slices"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/internal/report/wording"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/gotest"
	"github.com/lockchaos/simrun/sim/internal/suites/kit"
)

// scenariosAbout names the built-in scenarios of a lock's test.
func scenariosAbout(lock string) (names []string) {
	for _, sc := range scenarios.Builtin() {
		if gotest.About(kit.Lock(lock), sc) {
			names = append(names, sc.Name)
		}
	}
	return names
}

func TestAQuorumLockGetsTheTestsOfACaller(t *testing.T) {
	for _, c := range []struct{ lock, scenario, defect string }{
		{"quorum/returns-early", "failed-work", "error-skips-release"},
		{"quorum/releases-under-request", "cancelled-release", "release-under-ended-context"},
		{"quorum/releases-under-request", "busy-pool", "release-under-ended-context"},
		{"quorum/plain-delete", "foreign-delete", "unchecked-release"},
	} {
		if !slices.Contains(scenariosAbout(c.lock), c.scenario) {
			t.Errorf("the test of %s lacks %s", c.lock, c.scenario)
		}
		open := reviewOf(t, c.lock, []string{"minor"}, c.scenario).Open
		if names := wording.Map(open, func(d results.Defect) string { return d.Name }); !slices.Equal(names, []string{c.defect}) {
			t.Errorf("%s in %s: the defects are %v, want %s", c.lock, c.scenario, names, c.defect)
		}
	}
}

func TestASoundQuorumLockPasses(t *testing.T) {
	// Its acquire gives up before the pool is free, and one outage hits its release on all servers.
	first := []string{"busy-pool", "refused-release", "failed-work"}
	others := slices.DeleteFunc(scenariosAbout("quorum/sound"), func(name string) bool { return slices.Contains(first, name) })
	v := reviewOf(t, "quorum/sound", []string{"minor"}, slices.Concat(first, testneeds.Sample(t, 20, others))...)
	if !v.Passes() {
		t.Errorf("defects %v, unknown %v", v.Open, wording.ScenariosOf(v.Unknown))
	}
}
