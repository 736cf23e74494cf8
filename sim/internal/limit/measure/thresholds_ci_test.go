//go:build ci

package measure

import (
	"slices"
	"testing"
	"time"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/internal/lockinfo"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/sim/internal/runner"
	"github.com/lockchaos/simrun/sim/internal/runner/pool"
)

func concluded(t *testing.T, name string) results.Results {
	t.Helper()
	g, f := passed(t, name)
	r, err := withGuarantee(t.Context(), g, f)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func TestTheAdvisedLeaseMeetsAllThresholds(t *testing.T) {
	testneeds.OnlyAtNight(t)
	for _, miss := range testneeds.Sample(t, len(misses), misses) {
		i := slices.Index(misses, miss)
		t.Run(nameOfMiss(i, miss.lease), func(t *testing.T) {
			r := concluded(t, nameOfMiss(i, miss.lease))
			first := slices.IndexFunc(r.Thresholds, func(t results.Threshold) bool { return t.FixLeaseMS > 0 && t.Replay != "" })
			if r.Verdict != results.Fail || first < 0 {
				t.Fatalf("got %s with %+v, want a miss with a run and a lease", r.Verdict, r.Thresholds)
			}
			advised := int(r.Thresholds[first].FixLeaseMS / 1000)
			if r = concluded(t, nameOfMiss(i, advised)); r.Verdict != results.Pass {
				t.Errorf("a lease of %d s gives %s with %+v", advised, r.Verdict, r.Thresholds)
			}
		})
	}
}

func TestHangNeedsACapAndDataNeedsFencing(t *testing.T) {
	o := runner.Options{Pool: pool.New(pool.Options{})}
	defer o.Pool.Close()
	numbers := runner.Changes{Lease: 6 * time.Second, Work: chaos.Range{Max: time.Second}, Cap: 3}
	for _, c := range []struct {
		lock, threshold string
		want            results.ThresholdStatus
	}{
		{"fenced", "hang", results.ThresholdMissed}, {"fenced-capped", "hang", results.ThresholdMet},
		{"capped", "data", results.ThresholdMissed}, {"fenced-capped", "data", results.ThresholdMet},
	} {
		g := Guarantee{Lock: runner.Plan{}.Lock(c.lock, o), Options: o}
		g.Lock.Thresholds = lockinfo.Thresholds{Hang: 13 * time.Second, Data: 13 * time.Second}
		traits, err := o.Pool.Traits(t.Context(), c.lock)
		if err != nil {
			t.Fatal(err)
		}
		if got := g.At(t.Context(), *traits, numbers).Check(c.threshold); got.Status != c.want {
			t.Errorf("%s: got %+v, want %s", c.lock, got, c.want)
		}
	}
}
