package engine

import (
	"math"
	"slices"
	"testing"
	"time"
)

// shares returns the moments of the first seeds, as parts of the work.
func shares(fault string, nth, seeds int) (all []float64) {
	for seed := range uint64(seeds) {
		all = append(all, float64(moments{seed: seed + 1}.delay(fault, nth, time.Hour))/float64(time.Hour))
	}
	return all
}

func widestGap(shares []float64) (gap float64) {
	edges := slices.Sorted(slices.Values(append([]float64{0, 1}, shares...)))
	for i := range edges[1:] {
		gap = max(gap, edges[i+1]-edges[i])
	}
	return gap
}

func TestMomentsLeaveNoLargeGap(t *testing.T) {
	for nth := 1; nth < 10; nth++ {
		for seeds := 1; seeds <= 130; seeds++ {
			if gap := widestGap(shares("1:pause", nth, seeds)); gap > 4/float64(seeds) {
				t.Errorf("event %d, %d seeds: a gap of %.3f of the work", nth, seeds, gap)
			}
		}
	}
}

// Whatever the number of renewals in the work, the faults meet all parts of the time between two of them.
func TestMomentsAreNotInStepWithRenewals(t *testing.T) {
	for renewals := 1.0; renewals <= 256; renewals++ {
		phases := shares("1:pause", 1, 64)
		for i, share := range phases {
			_, phases[i] = math.Modf(share * renewals)
		}
		if gap := widestGap(phases); gap > 0.2 {
			t.Errorf("%v renewals: a gap of %.2f of the time between two", renewals, gap)
		}
	}
}

func TestTwoFaultsMeetInAllCombinations(t *testing.T) {
	first, second := shares("1:pause", 1, 128), shares("2:partition", 1, 128)
	met := map[[2]int]bool{}
	for i := range first {
		met[[2]int{int(4 * first[i]), int(4 * second[i])}] = true
	}
	if len(met) != 16 {
		t.Errorf("the faults meet in %d of 16 pairs of quarters of the work", len(met))
	}
}
