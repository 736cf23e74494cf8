package thresholds

import (
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/lockchaos/simrun/internal/guarantee"
	"github.com/lockchaos/simrun/internal/guarantee/advice"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/lockinfo"
	"github.com/lockchaos/simrun/reports/results"
)

func seconds(pause, outage, wait time.Duration) lockinfo.Thresholds {
	return lockinfo.Thresholds{Pause: pause * time.Second, Outage: outage * time.Second, Wait: wait * time.Second}
}

func TestOnlyWhatARowPromisesMeetsAThreshold(t *testing.T) {
	type row = results.GuaranteeRow
	for _, c := range []struct {
		row  row
		want results.ThresholdStatus
	}{
		{row{TwoHolders: results.Beyond, LimitMS: 10_000}, results.ThresholdMet},
		{row{TwoHolders: results.Beyond, LimitMS: 9800}, results.ThresholdMissed},
		{row{TwoHolders: results.Beyond, LimitMS: 29_000, WithWork: true}, results.ThresholdUnknown},
		{row{TwoHolders: results.Beyond, LimitMS: 9800, WithWork: true}, results.ThresholdMissed},
		{row{TwoHolders: results.Beyond, LimitMS: 27_000, Also: []string{"unchecked-release"}}, results.ThresholdUnknown},
		{row{TwoHolders: results.Beyond, LimitMS: 27_000, Also: []string{"late-request"}}, results.ThresholdUnknown},
		{row{TwoHolders: results.AtAnyTime}, results.ThresholdMissed},
		{row{TwoHolders: results.NotSeen, LimitMS: 10_000}, results.ThresholdMet},
		{row{TwoHolders: results.NotSeen, LimitMS: 6000}, results.ThresholdUnknown},
		{row{TwoHolders: results.NotMeasured}, results.ThresholdUnknown},
		{row{Fault: results.Crash, OthersWait: results.FromStart, WaitMS: 10_000}, results.ThresholdMet},
		{row{Fault: results.Crash, OthersWait: results.FromStart, WaitMS: 10_100}, results.ThresholdMissed},
		{row{Fault: results.Crash, OthersWait: results.Unbounded}, results.ThresholdMissed},
		{row{Fault: results.Crash, OthersWait: results.FromStart, WaitMS: 5000, Longer: []string{"no-expiry"}}, results.ThresholdUnknown},
		{row{Fault: results.Crash}, results.ThresholdUnknown},
	} {
		lock := lockinfo.Lock{Thresholds: seconds(0, 0, 10)}
		if c.row.Fault == "" {
			c.row.Fault, lock.Thresholds = results.Pause, seconds(10, 0, 0)
		}
		got := (Check{Lock: lock, Guarantee: results.LockGuarantee{Rows: []row{c.row}}}).Judge()[0]
		if got.Status != c.want {
			t.Errorf("%+v: got %+v, want %s", c.row, got, c.want)
		}
		if got.Status != results.ThresholdMet && (got.Reason == "" || got.Fix == "") {
			t.Errorf("%+v lacks a reason or a next step: %+v", c.row, got)
		}
	}
}

func TestConflictingThresholdsGetNoLease(t *testing.T) {
	g := results.LockGuarantee{LeaseMS: 30_000, MaxWorkMS: 2000, WorkMS: 2000, Rows: []results.GuaranteeRow{
		{Fault: results.Pause, TwoHolders: results.Beyond, LimitMS: 27_000},
		{Fault: results.Crash, OthersWait: results.FromStart, WaitMS: 30_100},
	}}
	for needs, conflict := range map[lockinfo.Thresholds]bool{
		seconds(20, 0, 20): true, seconds(0, 0, 2): true, seconds(20, 0, 25): false,
	} {
		all := Check{Lock: lockinfo.Lock{Thresholds: needs}, Guarantee: g, Traits: history.Traits{Keyed: true}}.Judge()
		if wait := all[len(all)-1]; wait.Fix == "" || (wait.FixLeaseMS == 0) != conflict {
			t.Errorf("%v: got %+v, want a conflict: %v", needs, wait, conflict)
		}
	}
}

func TestAThresholdWithoutAGuaranteeHasANextStep(t *testing.T) {
	lock := lockinfo.Lock{Thresholds: seconds(10, 0, 0)}
	for want, all := range map[string][]results.Threshold{
		"no-renewal": Unmeasured(lock, []string{"no-renewal"}, false), "its end": Unmeasured(lock, nil, true), "-v": Unmeasured(lock, nil, false),
	} {
		if all[0].Reason == "" || !strings.Contains(all[0].Fix, want) {
			t.Errorf("got %+v, want a step with %q", all[0], want)
		}
	}
}

func TestTheLowestKindDecidesTheData(t *testing.T) {
	kinds := append([]guarantee.Kind{guarantee.Pause, guarantee.Hang}, guarantee.Outages...)
	for _, odd := range kinds {
		for want, limit := range map[results.ThresholdStatus]*results.DataLimit{
			results.ThresholdMet:     {SafeMS: 10_000, BreaksMS: 10_400},
			results.ThresholdMissed:  {SafeMS: 9800, BreaksMS: 10_000},
			results.ThresholdUnknown: {Unknown: "a run is too long"},
		} {
			g := results.LockGuarantee{MaxWorkMS: 2000, Rows: []results.GuaranteeRow{{Fault: results.Pause}}}
			for _, kind := range kinds {
				g.Limits = append(g.Limits, results.Limit{Kind: kind, Data: &results.DataLimit{SafeMS: 60_000}})
			}
			g.Limits[slices.Index(kinds, odd)].Data = limit
			if got := (Check{Lock: lockinfo.Lock{Thresholds: lockinfo.Thresholds{Data: 10 * time.Second}}, Guarantee: g}).Judge()[0]; got.Status != want {
				t.Errorf("%s with %+v: got %+v, want %s", odd, limit, got, want)
			}
		}
	}
}

func TestAnAdvisedLeaseLeavesRoom(t *testing.T) {
	for r, want := range map[advice.Leases]float64{
		{Least: 5000, Most: math.Inf(1)}: 30_000, {Least: 40_000, Most: math.Inf(1)}: 48_000, {Least: 5000, Most: 15_000}: 12_000,
		{Least: 5200, Most: 5800}: 5600, {Least: 6000, Most: 5000}: 0,
	} {
		if got, _ := r.Pick(30_000, 1000, 100); got != want {
			t.Errorf("%+v: got %v, want %v", r, got, want)
		}
	}
}

func TestALeaseAloneCanMissAThreshold(t *testing.T) {
	keyed := &history.Traits{Keyed: true}
	for name, c := range map[string]struct {
		traits *history.Traits
		lease  time.Duration
		missed string
	}{
		"too short for the pause":  {keyed, 3 * time.Second, "pause"},
		"too long for the wait":    {keyed, 90 * time.Second, "wait"},
		"between them":             {keyed, 30 * time.Second, ""},
		"the key has another life": {&history.Traits{Keyed: true, Lease: int64(time.Minute)}, 3 * time.Second, ""},
		"a fixed TTL counts":       {&history.Traits{Keyed: true, Fixed: true, Lease: int64(time.Second)}, 30 * time.Second, "pause"},
	} {
		var missed string
		for _, threshold := range BeyondLease(lockinfo.Lock{Thresholds: seconds(5, 5, 90)}, c.traits, c.lease) {
			missed += threshold.Name
		}
		if missed != c.missed {
			t.Errorf("%s: it misses %q, want %q", name, missed, c.missed)
		}
	}
}
