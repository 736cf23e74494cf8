//go:build ci

package simtest_test

import (
	"maps"
	"slices"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
)

// More seeds do not change what a shape shows, and a lock that passes does so in all scenarios.
func TestShapesInMoreRuns(t *testing.T) {
	testneeds.OnlyAtNight(t)
	var sound, others []string
	for _, name := range slices.Sorted(maps.Keys(shapes)) {
		if shapes[name].passes && !shapes[name].part {
			sound = append(sound, name)
		} else {
			others = append(others, name)
		}
	}
	for _, name := range testneeds.Sample(t, len(sound), sound) {
		t.Run(name, func(t *testing.T) {
			checkShape(t, name, testneeds.Size(1, 3), "-full", "-simrun.sweep="+testneeds.Size("0", "1"))
		})
	}
	for _, name := range testneeds.Sample(t, len(others), others) {
		t.Run(name, func(t *testing.T) { checkShape(t, name, 3) })
	}
}
