package explore

import (
	"context"
	"flag"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/sim/internal/runner/pool"
	"github.com/lockchaos/simrun/sim/internal/strategy"
)

var (
	atMost = flag.Int("explore.runs", 0, "search each planted lock with up to so many runs, as simrun explore does, with several seeds, and print how many it took")
	times  = flag.Int("explore.seeds", 3, "how many seeds -explore.runs tries")
)

// Each planted mistake shows as a breach of the right property, under every fault at once: one that no
// limit explains, and that the planted lock does not show without its flaw.
func TestFindsPlantedMistakes(t *testing.T) {
	quick := slices.DeleteFunc(slices.Clone(flaws), func(f flaw) bool {
		return !slices.Contains([]string{entersOnSignal, "fencing/plain-delete", "fencing/renews-by-delete-and-set"}, f.lock)
	})
	some := testneeds.Size(testneeds.AllInCI(t, len(quick), quick), testneeds.Sample(t, len(flaws), flaws))
	if *atMost > 0 {
		some = flaws
	}
	for _, f := range some {
		t.Run(f.lock, func(t *testing.T) {
			if *atMost > 0 {
				measure(t, f)
				return
			}
			if found := hunt(t, f, Search{Seed: 1, Runs: 3000}); found == nil {
				t.Errorf("%s was not distinguished from a sound lock", f.lock)
			}
		})
	}
}

// measure prints the median and the highest number of runs that it takes to find a flaw.
func measure(t *testing.T, f flaw) {
	var took []int
	properties := map[string]bool{}
	for seed := range *times {
		found := hunt(t, f, Search{Seed: uint64(seed + 1), Runs: *atMost})
		if found == nil {
			t.Errorf("seed %d: %s was not distinguished from a sound lock in %d runs", seed+1, f.lock, *atMost)
			continue
		}
		took = append(took, found.Nth+1)
		for _, p := range f.shows {
			if found.Breaches[p] != "" {
				properties[p] = true
				break
			}
		}
	}
	if slices.Sort(took); len(took) > 0 {
		fmt.Printf("| %s | %s | %d | %d |\n", f.lock, strings.Join(sortedKeys(properties), ", "), took[len(took)/2], took[len(took)-1])
	}
}

// hunt searches until a run shows the flaw.
func hunt(t *testing.T, f flaw, o Search) (found *run) {
	t.Helper()
	s, ok := strategy.LookupInfo(f.lock)
	if !ok {
		t.Fatalf("no strategy %s", f.lock)
	}
	o.Strategy = s
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	search := newSearch(o)
	defer search.close()
	search.learned = func(r *run) error {
		if found == nil && shows(t, search, f, r) {
			found = r
			stop()
		}
		return nil
	}
	if err := search.work(ctx); err != nil {
		t.Fatal(err)
	}
	return found
}

// shows reports whether the flaw is why the run breached one of its properties.
func shows(t *testing.T, s *search, f flaw, r *run) bool {
	return slices.ContainsFunc(f.shows, func(property string) bool {
		blamed := func(v check.Violation) bool {
			return slices.ContainsFunc(kindsOf(v), func(k kind) bool { return k.Property == property && k.Defect != "" })
		}
		if !slices.ContainsFunc(r.Violations, blamed) {
			return false
		}
		_, unfired := r.fired()
		without, err := s.Try(t.Context(), pool.Trial{Source: r.source, Strategy: f.sound(), Seed: r.seed, Optional: unfired})
		if err != nil {
			t.Fatal(err)
		}
		return without.Breaches[property] == ""
	})
}
