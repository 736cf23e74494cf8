package measure

import (
	"fmt"
	"testing"
	"time"

	"github.com/lockchaos/simrun/internal/judge/cause"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/internal/lockinfo"
	"github.com/lockchaos/simrun/reports/results"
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
	{"guarded", 12, 20, lockinfo.Thresholds{ClockJump: 15 * time.Second}},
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

// A client's read timeout bounds a late reply, so that it does harm only before long work.
func TestARunWithUndeclaredWorkLeavesAMeasuredRowAlone(t *testing.T) {
	for name, measured := range map[string]results.LimitKind{"late-grant-trusted": "late-grant", "lease-counted-from-reply": "pause"} {
		g := results.LockGuarantee{MaxWorkMS: 2000, WorkMS: 2000, Limits: []results.Limit{{Kind: measured, SafeMS: 26_000}}}
		entry, _ := cause.Lookup(name)
		for _, longWork := range []bool{false, true} {
			if got := new(measurer).isCovered(g, sighting{Entry: entry, trigger: results.Pause, harm: check.TwoInside, longWork: longWork}); got != longWork {
				t.Errorf("%s with long work %v: the limit covers the run: %v", name, longWork, got)
			}
		}
	}
}
