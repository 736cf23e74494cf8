//go:build ci && unix

package bench

import (
	"fmt"
	"path/filepath"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
	"github.com/lockchaos/simrun/internal/judge/cause"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/internal/judge/explain"
	"github.com/lockchaos/simrun/sim/internal/runner/pool"
)

const (
	withThreads = "client: {threads: 4}\n"
	withFaults  = `faults:
  - pause: {client: any, for: 1500ms, on: entered, after: 100ms, every: 3}
  - toxic: {client: any, type: latency, attributes: {latency: 50}, for: 500ms, on: entered, after: 200ms, every: 1}
`
	// A stays inside while the others do all their sections.
	withLongHold = withFaults + "  - pause: {client: A, for: 100h, on: entered, after: 100ms}\n"
)

// workloads have three clients, whose work often outlasts the lease.
var workloads = []struct {
	name, lock, yaml string
	sections         int // of a short history
}{
	{"sound", "watchdog", "", 80},
	{"violations", "naive", "", 80},
	{"violations+threads", "naive", withThreads, 16},
	{"violations+faults", "naive", withFaults, 60},
	{"violations+threads+faults", "naive", withThreads + withFaults, 12},
	{"violations+faults+long-hold", "naive", withLongHold, 60},
	{"aborts+threads+faults", "watchdog", withThreads + withFaults, 3},
}

// TestGrowthOfJudging bounds by counts what [BenchmarkJudge] measures by time.
func TestGrowthOfJudging(t *testing.T) {
	testneeds.OnlyAtNight(t)
	for _, w := range workloads {
		t.Run(w.name, func(t *testing.T) {
			few := max(w.sections/4, 2)
			wantLinear(t, recorded(t, w.lock, w.yaml, few, 1), recorded(t, w.lock, w.yaml, 4*few, 1))
		})
	}
	t.Run("beyond the window", func(t *testing.T) { // the judge drops its indexes when it forgets
		long := recorded(t, "watchdog", withThreads+withFaults, 60, 1)
		if !long.fillsWindow() {
			t.Fatalf("%d events do not fill the judge's window: use more sections", len(long.events))
		}
		wantLinear(t, recorded(t, "watchdog", withThreads+withFaults, 6, 1), long)
	})
}

// wantLinear checks that a long history takes about as many filter tests per event as a short one.
func wantLinear(t *testing.T, short, long judged) {
	t.Helper()
	const mostGrowth = 1.2
	perEvent := func(j judged) float64 {
		before := attempt.FilterTests()
		j.judge()
		return float64(attempt.FilterTests()-before) / float64(len(j.events))
	}
	few, many := perEvent(short), perEvent(long)
	t.Logf("filter tests per event: %.1f for %d events, %.1f for %d", few, len(short.events), many, len(long.events))
	if many > mostGrowth*few {
		t.Errorf("they grow by a factor of %.2f, want at most %.1f", many/few, mostGrowth)
	}
}

// BenchmarkJudge compares the CPU time for ten short histories and for one that is as long as all.
// The metric x/10x is the factor by which that time grows for ten times the events: 10 is linear.
func BenchmarkJudge(b *testing.B) {
	for _, w := range workloads {
		b.Run(w.name, func(b *testing.B) {
			var short []judged
			for seed := range uint64(10) {
				short = append(short, recorded(b, w.lock, w.yaml, w.sections, seed+1))
			}
			long := recorded(b, w.lock, w.yaml, 10*w.sections, 1)
			if long.fillsWindow() {
				b.Fatalf("%d events fill the judge's window, which would hide the growth: use fewer sections", len(long.events))
			}
			b.Run("judge", func(b *testing.B) { compare(b, short, long, judged.judge) })
			if len(long.violations) > 0 {
				b.Run("narrate", func(b *testing.B) { compare(b, short, long, judged.narrate) })
			}
		})
	}
}

// judged is a history with its violations and aborted sections.
type judged struct {
	header     history.Header
	events     []history.Event
	violations []check.Violation
}

func (j judged) judge() { cause.Of(j.header, j.events) }

// fillsWindow reports whether the judge forgets a part of the history. An event counts once for each log that has
// it, so threads fill the window early.
func (j judged) fillsWindow() bool {
	record := attempt.NewBuilder(j.header, func(*attempt.Event) {})
	for i := range j.events {
		record.Add(&j.events[i])
	}
	record.Flush()
	return record.Full()
}

// narrate explains the last violation, which takes the most reading.
func (j judged) narrate() {
	if len(j.violations) == 0 {
		return
	}
	v := j.violations[len(j.violations)-1]
	explain.Outline(j.header, j.events, v, explain.DamageOf(j.header, j.events, v))
}

// compare alternates between the two sides, so that a noisy machine affects both.
func compare(b *testing.B, short []judged, long judged, work func(judged)) {
	var shortCPU, longCPU, shortEvents, longEvents float64
	for b.Loop() {
		shortCPU += allocated(func() {
			for _, j := range short {
				work(j)
				shortEvents += float64(len(j.events))
			}
		}).cpu
		longCPU += allocated(func() { work(long) }).cpu
		longEvents += float64(len(long.events))
	}
	b.ReportMetric(0, "ns/op") // it would be the wall time of both
	b.ReportMetric(float64(len(long.events)), "events")
	b.ReportMetric(float64(len(long.violations)), "violations")
	b.ReportMetric(1e9*longCPU/longEvents, "cpu-ns/event")
	b.ReportMetric(10*(longCPU/longEvents)/(shortCPU/shortEvents), "x/10x")
}

// recorded runs a workload in a child process, because a benchmark cannot open a bubble.
func recorded(b testing.TB, lock, yaml string, sections int, seed uint64) (j judged) {
	b.Helper()
	source := fmt.Sprintf("name: growing\nsummary: It grows.\nclients: 3\nsections: %d\nstock: 100000\nlease: 1s\nwork: 500ms..1500ms\nwait: 1000h\nlimit: 8000h\n%s", sections, yaml)
	order := pool.Order{
		Scenario: pool.Definition{Name: "growing", File: "growing.yaml", Source: []byte(source)},
		Strategy: lock, First: seed, Count: 1, Record: filepath.Join(b.TempDir(), "history.jsonl"),
	}
	p := pool.New(pool.Options{Procs: 1})
	defer p.Close()
	err := p.Do(b.Context(), order, func(*pool.Outcome) bool { return true })
	if err == nil {
		j.header, j.events, err = history.ReadFile(order.Record)
	}
	if err != nil {
		b.Fatal(err)
	}
	r := cause.Of(j.header, j.events)
	j.violations = append(r.Aborts, r.Violations...)
	return j
}
