//go:build ci

package virtual_test

import (
	"testing"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/sim/internal/strategy"
)

// A lock that lets nobody in is stuck, and one that does is not.
func TestLocksThatLetNobodyIn(t *testing.T) {
	for _, tt := range shutOut {
		t.Run(tt.name, func(t *testing.T) {
			for seed := uint64(1); seed <= testneeds.Size[uint64](1, 2); seed++ {
				if found := unforgiven(t, tt.in(t), seed, tt.lock); found["stuck"] == "" {
					t.Errorf("seed %d: it is not stuck, but %v", seed, found)
				}
			}
			if found := unforgiven(t, tt.in(t), 1, func(e strategy.Env) lock.Locker { return &polling{e: e} }); found["stuck"] != "" {
				t.Errorf("a lock without the flaw is stuck: %v", found)
			}
		})
	}
}
