package runner

import (
	"slices"
	"testing"

	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/runner/pool"
)

func TestQueueHandsOutEachSeedOnce(t *testing.T) {
	q := newQueue(planOf(t, 103, nil, "steady", "moody"), Options{Options: procs(2)})
	seen := make(map[string][]uint64)
	for {
		b, ok := q.take()
		if !ok {
			break
		}
		for i := range b.Count {
			seen[b.Strategy] = append(seen[b.Strategy], b.First+uint64(i))
		}
	}
	for _, name := range []string{"steady", "moody"} {
		if n := len(seen[name]); n != 103 || !slices.IsSorted(seen[name]) || seen[name][0] != 1 || seen[name][102] != 103 {
			t.Errorf("%s: %v", name, seen[name])
		}
	}
}

func TestStrategiesOfAScenarioAdvanceTogether(t *testing.T) {
	p := planOf(t, 100, nil, "steady", "moody")
	p.Scenarios = append(p.Scenarios, p.Scenarios[0])
	q := newQueue(p, Options{Options: procs(1)})
	for range 3 {
		if _, ok := q.take(); !ok {
			t.Fatal("nothing to do")
		}
	}
	var got []int
	for _, c := range q.cells {
		got = append(got, (100-c.left)/q.batch)
	}
	if want := []int{2, 1, 0, 0}; !slices.Equal(got, want) {
		t.Errorf("batches handed out: %v, want %v", got, want)
	}
}

func TestACellThatKeepsStallingIsGivenUp(t *testing.T) {
	q := newQueue(planOf(t, 1000, nil, "spins"), Options{Options: procs(1), Dir: t.TempDir()})
	stall := check.Report{Findings: []check.Finding{{Class: verdict.Spin}}, Unknown: "a spin"}
	b, _ := q.take()
	for i := 1; i <= verdict.MaxStalls; i++ {
		got := &pool.Outcome{Run: *verdict.NewRun(uint64(i), stall)}
		got.Dead = true
		if more := q.add(&b, got); more != (i < verdict.MaxStalls) {
			t.Fatalf("after %d stalls the task goes on: %t", i, more)
		}
	}
	if next, ok := q.take(); ok {
		t.Errorf("another task: %+v", next)
	}
	if r := b.cell.Judge(); r.Verdict != results.Fail || r.Runs != verdict.MaxStalls {
		t.Errorf("%s after %d runs", r.Verdict, r.Runs)
	}
}

func TestReplayCommand(t *testing.T) {
	builtin := Input{Scenario: &scenarios.Scenario{Name: "expiry"}}
	file := Input{Scenario: &scenarios.Scenario{Name: "mine", File: "my scenarios/it's.yaml"}, Source: []byte("x")}
	if got, want := (Options{}).ReplayOf(builtin, "naive", "seed", 3), "simrun -scenario expiry -strategy naive -seed 3"; got != want {
		t.Errorf("%q, want %q", got, want)
	}
	if got, want := (Options{}).ReplayOf(file, "naive", "seeds", 20), `simrun -scenario 'my scenarios/it'\''s.yaml' -strategy naive -seeds 20`; got != want {
		t.Errorf("%q, want %q", got, want)
	}
}
