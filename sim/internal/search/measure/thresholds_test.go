package measure

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/internal/judge/cause"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/internal/lockinfo"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/sim/internal/runner"
	"github.com/lockchaos/simrun/sim/internal/runner/pool"
	"github.com/lockchaos/simrun/sim/internal/strategy"
)

func seconds(pause, outage, wait time.Duration) lockinfo.Thresholds {
	return lockinfo.Thresholds{Pause: pause * time.Second, Outage: outage * time.Second, Wait: wait * time.Second}
}

// misses has reference locks that miss a threshold. Times are in seconds.
var misses = []struct {
	lock        string
	lease, work int
	needs       lockinfo.Thresholds
}{
	{"token", 3, 2, seconds(10, 10, 60)},
	{"token", 30, 25, seconds(10, 10, 60)},
	{"token", 30, 2, seconds(10, 10, 15)},
	{"watchdog", 6, 20, seconds(10, 10, 60)},
	{"watchdog", 30, 2, seconds(41, 0, 0)},
	{"guarded", 30, 40, seconds(5, 100, 12)},
}

func nameOfMiss(i, lease int) string { return fmt.Sprint("miss-", i, "-lease-", lease) }

// registerMisses makes each of these locks known with each lease that a fix may advise.
func registerMisses() {
	for i, miss := range misses {
		for lease := 1; lease <= 60; lease++ {
			s, _ := strategy.Lookup(miss.lock)
			s.Name, s.Like, s.Thresholds = nameOfMiss(i, lease), miss.lock, strategy.Thresholds(miss.needs)
			s.Lease, s.MaxWork = time.Duration(lease)*time.Second, time.Duration(miss.work)*time.Second
			strategy.Register(s)
		}
	}
}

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

// A client's read timeout bounds a late reply, so that it does harm only before long work.
func TestARunWithUndeclaredWorkLeavesAMeasuredRowAlone(t *testing.T) {
	entry, _ := cause.Lookup("late-grant-trusted")
	g := results.LockGuarantee{MaxWorkMS: 2000, WorkMS: 2000, Limits: []results.Limit{{Kind: "late-grant", SafeMS: 26_000}}}
	for _, longWork := range []bool{false, true} {
		if got := new(measurer).isCovered(g, sighting{Entry: entry, harm: check.TwoInside, longWork: longWork}); got != longWork {
			t.Errorf("with long work %v, the limit covers the run: %v", longWork, got)
		}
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
