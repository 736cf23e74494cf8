//go:build ci

package main

import (
	"os"
	"slices"
	"testing"
	"time"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/internal/guarantee"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/sim/internal/runner/pool"
	"github.com/lockchaos/simrun/sim/internal/suites/kit"
)

func TestMain(m *testing.M) {
	serveIfChild()
	os.Exit(m.Run())
}

func newTrial(t *testing.T, seed uint64, runs int) trial {
	on := trial{seed: seed, first: 1, runs: runs, dir: t.TempDir(), children: pool.New(pool.Options{Stateless: true})}
	t.Cleanup(on.children.Close)
	return on
}

// fixedLease keeps one holder through faults of 8 s, and a crash keeps others out for 10 s.
const fixedLease = "plain/" + service + "+cache-inside+lease=10s+max-work=2s"

func TestAnInflatedRowIsRefuted(t *testing.T) {
	testneeds.OnlyAtNight(t)
	kit.Register(fixedLease)
	on := newTrial(t, 1, 40)
	for _, c := range []struct {
		row  results.GuaranteeRow
		want claim // "" if the row is true
	}{
		{results.GuaranteeRow{Fault: results.Pause, TwoHolders: results.Beyond, LimitMS: 7900, OthersWait: results.FromStart, WaitMS: 12000}, ""},
		{results.GuaranteeRow{Fault: results.Pause, TwoHolders: results.Beyond, LimitMS: 8800}, exclusion},
		{results.GuaranteeRow{Fault: results.Pause, TwoHolders: results.Beyond, LimitMS: 9900, WithWork: true}, ""},
		{results.GuaranteeRow{Fault: results.LongWork, TwoHolders: results.Beyond, LimitMS: 11000}, exclusion},
		{results.GuaranteeRow{Fault: results.ClockJump, TwoHolders: results.Beyond, LimitMS: 8800}, exclusion},
		{results.GuaranteeRow{Fault: results.LostKey, TwoHolders: results.NotSeen}, exclusion},
		{results.GuaranteeRow{Fault: results.Pause, OthersWait: results.FromStart, WaitMS: 8500}, wait},
		{results.GuaranteeRow{Fault: results.Crash, OthersWait: results.FromStart, WaitMS: 9000}, wait},
		{results.GuaranteeRow{Fault: results.Outage, OthersWait: results.FromEnd, WaitMS: 1000}, wait},
	} {
		g := results.LockGuarantee{WorkMS: 2000, Rows: []results.GuaranteeRow{c.row}}
		sum, err := on.refute(t.Context(), subject{lock: kit.Lock(fixedLease).Info(), guarantee: g})
		var got claim
		if len(sum.refutations) > 0 {
			got = sum.refutations[0].claim
		}
		if err != nil || got != c.want {
			t.Errorf("%+v: the refutations are %v (%v), want %q", c.row, sum.refutations, err, c.want)
		}
	}
}

func TestALooseLimitIsRefuted(t *testing.T) {
	testneeds.OnlyAtNight(t)
	on := newTrial(t, 1, 0)
	s, err := on.subjectOf(t.Context(), fixedLease)
	if err != nil {
		t.Fatal(err)
	}
	tight, _ := s.guarantee.Limit("pause")
	crash, _ := s.guarantee.Limit("crash")
	low, harmless := tight, tight
	low.Kind, low.SafeMS = "low", tight.SafeMS*0.85
	harmless.Kind, harmless.Replay = "harmless", crash.Replay
	s.guarantee.Limits = []results.Limit{tight, low, harmless}
	got, err := on.looseLimits(t.Context(), s)
	if want := []string{"low", "harmless"}; err != nil || !slices.EqualFunc(got, want, func(r refutation, kind string) bool { return r.row == kind }) {
		t.Errorf("the loose limits are %v (%v), want %v", got, err, want)
	}
}

// The lock refuses a grant near the end of its lease, so only a window of delays does harm. The step moves that window.
func TestALateReplyCountsWithAStepBeforeTheWork(t *testing.T) {
	testneeds.OnlyAtNight(t)
	s, err := newTrial(t, 1, 0).subjectOf(t.Context(), "plain/"+service+"+slow-step+lease=5s+max-work=2s")
	if err != nil {
		t.Fatal(err)
	}
	if row, _ := s.guarantee.Row(results.LateReply); row.TwoHolders != results.Beyond || row.LimitMS > 3000 {
		t.Errorf("the row is %+v, want two holders beyond at most 3 s", row)
	}
}

func TestAWaitCountsWhileNobodyWorksAndTheWaiterIsHealthy(t *testing.T) {
	for _, c := range []struct {
		fault, victim string
		wait          time.Duration
	}{
		{"1:pause", "A", 7}, {"1:hang", "A", 7}, {"1:partition", "A", 2}, {"1:pause", "B", 2}, {"1:partition", "B", 1},
	} {
		events := []history.Event{
			{At: 0, Kind: history.Entered, Client: "A"},
			{At: 1, Kind: history.Waiting, Client: "B"},
			{At: 3, Kind: history.Fired, Client: c.victim, Fault: c.fault},
			{At: 5, Kind: history.Refused, Client: "B"},
			{At: 10, Kind: history.Over, Client: c.victim, Fault: c.fault},
			{At: 20, Kind: history.Left, Client: "A"},
			{At: 21, Kind: history.Command, Client: "B", Sent: 20, Answered: 22},
			{At: 22, Kind: history.Entered, Client: "B"},
		}
		if got := observe(history.Header{Clients: []string{"A", "B"}}, events, 7); got.wait != c.wait || got.holders != 1 || !got.fired {
			t.Errorf("%s of %s: observed %+v, want one holder and a wait of %v", c.fault, c.victim, got, c.wait)
		}
	}
}

func TestAWaitBeginsAtTheFaultOrOnceAPausedClientHasReconnected(t *testing.T) {
	paused := func(refusal string) []history.Event {
		return []history.Event{
			{At: 1, Kind: history.Fired, Client: "B", Fault: "1:pause"},
			{At: 4, Kind: history.Over, Client: "B", Fault: "1:pause"},
			{At: 4, Kind: history.Refused, Client: "B", Detail: refusal},
			{At: 6, Kind: history.Command, Client: "B", Sent: 5, Answered: 7},
		}
	}
	for want, between := range map[time.Duration][]history.Event{
		17: {{At: 3, Kind: history.Fired, Client: "A", Fault: "1:crash"}},
		16: paused("not acquired"),
		14: paused("network"),
	} {
		asks, enters := history.Event{Kind: history.Waiting, Client: "B"}, history.Event{At: 20, Kind: history.Entered, Client: "B"}
		events := slices.Concat([]history.Event{asks}, between, []history.Event{enters})
		if got := observe(history.Header{Clients: []string{"A", "B"}}, events, 3); got.wait != want {
			t.Errorf("the wait is %v, want %v: %+v", got.wait, want, between)
		}
	}
}

func TestNoFaultRefutesAGuarantee(t *testing.T) {
	testneeds.OnlyAtNight(t)
	on := newTrial(t, testneeds.FirstSeed(), testneeds.Size(90, 450))
	on.checkAll(t.Context(), drawLocks(on.seed, len(testneeds.Seeds(1, len(locks)))), func(lock string, sum tally, err error) {
		for _, r := range sum.refutations {
			t.Error(r)
		}
		if err != nil {
			t.Errorf("%s: %v", lock, err)
		} else if sum.fired < sum.runs*2/3 {
			t.Errorf("%s: the fault took effect in only %d of %d runs", lock, sum.fired, sum.runs)
		}
	})
}

// Random draws seldom meet the longest TTL or the longest pause before a reconnect.
func TestWaitsCoverJitterAndReconnects(t *testing.T) {
	testneeds.OnlyAtNight(t)
	const scenario = "name: refute\nsummary: One fault.\nclients: 2\nsections: 1\nthink: 0s\nlease: 10s\nwork: 2s\nfaults:\n  - "
	for _, c := range []struct {
		lock  string
		class results.FaultClass
		fault fault
		runs  uint64
	}{
		{jitteredTTL, results.Crash, fault{yaml: "crash: {on: entered}"}, 100},
		{resender, results.Outage, fault{yaml: "redis-restart: {for: 18s, data: kept, at: 0s}", length: 18 * time.Second}, 5},
	} {
		on := newTrial(t, 1, 0)
		s, err := on.subjectOf(t.Context(), c.lock)
		if err != nil {
			t.Fatal(err)
		}
		var longest time.Duration
		for seed := range c.runs {
			h, events, err := on.run(t.Context(), c.lock, pool.Definition{Name: "refute", Source: []byte(scenario + c.fault.yaml)}, 100+seed)
			if err != nil {
				t.Fatal(err)
			}
			longest = max(longest, observe(h, events, c.fault.length).wait-c.fault.length)
		}
		row, _ := s.guarantee.Row(c.class)
		if stated := guarantee.FromMS(row.WaitMS); stated < longest || stated > longest+longest/5 {
			t.Errorf("%s: the stated wait is %v, and the longest of the runs %v", c.lock, stated, longest)
		}
	}
}
