//go:build ci

package main

import (
	"slices"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/suites/kit"
)

// withThreads gives each client of the scenarios a second thread, with a lock of its own.
func withThreads(t *testing.T, in []*scenarios.Scenario) (all []*scenarios.Scenario) {
	t.Helper()
	for _, sc := range in {
		changed, err := scenarios.Changed(sc, func(s *scenarios.Scenario) {
			s.Client.Threads, s.Client.OwnLocks, s.Happens, s.Expect = 2, true, nil, nil
		})
		if err == nil && sc.Clients <= 12 { // readers have no threads
			all = append(all, changed)
		}
	}
	return all
}

func TestThreadsGiveNoWrongName(t *testing.T) {
	testneeds.OnlyAtNight(t)
	children, broken, named := newPool(t), 0, 0
	for _, c := range testneeds.Sample(t, 29, allCells()) {
		t.Run(c.name(), func(t *testing.T) {
			in := likelyScenarios(c.mistake)
			if c.sound() {
				in = played()
			}
			got := review(t, children, kit.Lock(c.name()), 1, withThreads(t, in)...)
			if i := slices.IndexFunc(got, func(name string) bool { return !c.explainedBy(name) }); i >= 0 {
				t.Errorf("%s is no part of the mistake: %v", got[i], got)
			}
			if broken++; len(got) > 0 {
				named++
			}
		})
	}
	// A scenario aims its faults at one thread for each client, so a second one may take the hit.
	if t.Logf("%d of %d locks got the name of their mistake", named, broken); 4*named < 3*broken {
		t.Error("want three in four")
	}
}

func TestThreadsThatWorkTogetherAreNotBlamed(t *testing.T) {
	var in []*scenarios.Scenario
	for _, name := range []string{"shared-object", "shared-outage", "sweep-threads", "sweep-pool", "sweep-threads-a-eval1-pause"} {
		sc, err := scenarios.Load(name)
		if err != nil {
			t.Fatal(err)
		}
		in = append(in, sc)
	}
	children := newPool(t)
	for _, name := range []string{"shared/passes-key", "shared/one-sender"} {
		if got := review(t, children, kit.Lock(name), 5, in...); len(got) > 0 {
			t.Errorf("%s fails for %q", name, got)
		}
	}
}
