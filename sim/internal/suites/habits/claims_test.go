//go:build ci

package main

import (
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/sim/internal/runner/pool"
	"github.com/lockchaos/simrun/sim/internal/suites/kit"
)

// A claim with a key for each period gets only the periodic scenarios, so a wrong answer hides defects.
func TestAHabitDoesNotDecideWhetherAClaimHasAKeyForEachPeriod(t *testing.T) {
	var all []string
	for _, design := range kit.Designs {
		if design.Name != "tick" && design.Name != "leader" {
			continue
		}
		for _, mistake := range append([]kit.Mistake{kit.None}, kit.Mistakes...) {
			if !mistake.CanOccurIn(design) {
				continue
			}
			for _, habit := range kit.Habits() {
				all = append(all, design.Name+"/"+mistake.Name+"+"+habit)
			}
		}
	}
	// This one admits its rival, whose read of the stock then gets another reply than the winner's.
	locks := append(testneeds.Sample(t, 61, all), "leader/extends-any-key+stock")
	kit.Register(locks...)
	children := pool.New(pool.Options{Stateless: true})
	defer children.Close()
	for _, lock := range locks {
		got, err := children.Traits(t.Context(), lock)
		if want := strings.HasPrefix(lock, "tick/"); got == nil || got.KeyPerTick != want {
			t.Errorf("%s: got %+v (%v), want a key for each period: %v", lock, got, err, want)
		}
	}
}
