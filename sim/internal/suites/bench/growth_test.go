//go:build ci && unix

package bench

import (
	"context"
	"flag"
	"fmt"
	"math"
	"os"
	"runtime"
	"syscall"
	"testing"
	"time"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/internal/dev/verdicttest"
	"github.com/lockchaos/simrun/reports"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/runner"
	"github.com/lockchaos/simrun/sim/internal/runner/pool"
	"github.com/lockchaos/simrun/sim/internal/strategy"
	"github.com/lockchaos/simrun/sim/internal/world/bubble"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
	"github.com/lockchaos/simrun/sim/internal/world/virtual"
)

var grow = flag.Bool("growth", false, "measure growth over the whole of each range; without, over its beginning")

// TestMain lets the test binary serve as the child that runs seeds.
func TestMain(m *testing.M) {
	if pool.IsChild() {
		pool.Child()
	}
	os.Exit(m.Run())
}

// measured is what one size of something cost.
type measured struct {
	steps       float64 // events and Redis commands: what happened
	cpu         float64 // seconds, with those of child processes
	memory      float64 // bytes
	allocations float64 // of this process
}

// growths lists what can grow, and how its cost is measured.
var growths = []struct {
	name    string
	sizes   []int
	measure func(*testing.T, bubble.Host, int) measured
}{
	{"seeds", []int{10, 40, 160, 640}, manySeeds},
	{"clients that poll", []int{2, 6, 20, 60, 200}, func(t *testing.T, h bubble.Host, n int) measured { return oneRun(t, h, "token", n, 1) }},
	{"clients that queue", []int{2, 6, 20, 60, 200}, func(t *testing.T, h bubble.Host, n int) measured { return oneRun(t, h, "watchdog", n, 1) }},
	{"sections", []int{40, 160, 640, 2560}, func(t *testing.T, h bubble.Host, n int) measured { return oneRun(t, h, "naive", 3, n) }},
	{"sections with faults", []int{10, 40, 160, 640}, func(t *testing.T, h bubble.Host, n int) measured {
		return oneRun(t, h, "watchdog", 3, n,
			"redis-restart: {data: kept, for: 100ms, on: entered, after: 500ms, every: 3}",
			"toxic: {client: any, type: latency, attributes: {latency: 50}, for: 500ms, on: entered, after: 700ms, every: 2}")
	}},
	{"a history's report", []int{10, 40, 160, 640, 2560}, oneReport},
}

// mostPower is the highest power of the steps by which a count may grow. 1 is linear, and 2 quadratic.
const mostPower = 1.15

// TestGrowth prints by which power time and memory grow. Above 1 for each step, something is
// worse than linear; contention itself makes more steps. It fails by what is allocated, never by a time.
func TestGrowth(t *testing.T) {
	testneeds.OnlyAtNight(t)
	h := bubble.In(t)
	t.Logf("%-20s %-10s %8s %8s %8s %14s %16s", "grows", "from…to", "steps", "time", "memory", "time per step", "memory per step")
	for _, g := range growths {
		sizes := g.sizes
		if !*grow {
			sizes = sizes[:2]
		}
		var all []measured
		for _, n := range sizes {
			all = append(all, g.measure(t, h, n))
		}
		power := func(of, by func(int) float64) float64 { return slope(len(sizes), of, by) }
		size := func(i int) float64 { return float64(sizes[i]) }
		steps := func(i int) float64 { return all[i].steps }
		cpu := func(i int) float64 { return all[i].cpu }
		memory := func(i int) float64 { return all[i].memory }
		t.Logf("%-20s %-10s %8.2f %8.2f %8.2f %14.2f %16.2f", g.name, fmt.Sprintf("%d…%d", sizes[0], sizes[len(sizes)-1]),
			power(steps, size), power(cpu, size), power(memory, size), power(cpu, steps), power(memory, steps))
		allocations := func(i int) float64 { return all[i].allocations }
		if n, bytes := power(allocations, steps), power(memory, steps); !(max(n, bytes) <= mostPower) { // NaN fails too
			t.Errorf("%s: allocations grow as the steps to the power of %.2f, and their bytes of %.2f; want at most %.2f", g.name, n, bytes, mostPower)
		}
	}
}

// slope is the exponent with which of grows with by: the least squares of their logarithms.
func slope(n int, of, by func(int) float64) float64 {
	var x, y, xx, xy float64
	for i := range n {
		a, b := math.Log(by(i)), math.Log(of(i))
		x, y, xx, xy = x+a, y+b, xx+a*a, xy+a*b
	}
	return (float64(n)*xy - x*y) / (float64(n)*xx - x*x)
}

func growing(t *testing.T, clients, sections int, faults ...string) *scenarios.Scenario {
	t.Helper()
	text := fmt.Sprintf("name: growing\nsummary: It grows.\nclients: %d\nsections: %d\nlease: 5s\nwork: 1s..6s\nwait: 1000h\nlimit: 8000h\n", clients, sections)
	for i, f := range faults {
		if i == 0 {
			text += "faults:\n"
		}
		text += "  - " + f + "\n"
	}
	s, err := scenarios.Parse("growing.yaml", []byte(text))
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func usage() (seconds float64) {
	for _, who := range []int{syscall.RUSAGE_SELF, syscall.RUSAGE_CHILDREN} {
		var u syscall.Rusage
		if syscall.Getrusage(who, &u) == nil {
			seconds += time.Duration(u.Utime.Nano() + u.Stime.Nano()).Seconds()
		}
	}
	return seconds
}

// allocated runs f and returns its cost; memory is all that f allocated.
func allocated(f func()) (m measured) {
	var before, after runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&before)
	began := usage()
	f()
	m.cpu = usage() - began
	runtime.ReadMemStats(&after)
	m.memory = float64(after.TotalAlloc - before.TotalAlloc)
	m.allocations = float64(after.Mallocs - before.Mallocs)
	return m
}

// oneRun measures a run of one seed.
func oneRun(t *testing.T, h bubble.Host, lock string, clients, sections int, faults ...string) measured {
	s := growing(t, clients, sections, faults...)
	st, _ := strategy.Lookup(lock)
	var out engine.Outcome
	m := allocated(func() { out = virtual.Run(h, engine.Job{Scenario: s, Strategy: st, Seed: 1, Record: true}) })
	m.steps = float64(len(out.Events) + out.Report.Commands)
	return m
}

// run runs seeds in child processes, as simrun does.
func run(t *testing.T, s *scenarios.Scenario, seeds int, dir string) reports.Results {
	t.Helper()
	r, err := verdicttest.Decide(runner.Run(context.Background(), runner.Plan{
		Scenarios:  []runner.Input{{Scenario: s, Source: []byte(scenarios.Format(s))}},
		Strategies: func(*scenarios.Scenario) []string { return []string{"naive"} },
		First:      1, Count: seeds,
	}, runner.Options{Options: pool.Options{Procs: 1}, Dir: dir}))
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// manySeeds measures the memory that is left of them.
func manySeeds(t *testing.T, _ bubble.Host, seeds int) measured {
	s := growing(t, 3, 10)
	var r reports.Results
	m := allocated(func() { r = run(t, s, seeds, "") })
	runtime.GC()
	var now runtime.MemStats
	runtime.ReadMemStats(&now)
	m.memory = float64(now.HeapAlloc)
	m.steps = float64(r.Scenarios[0].Strategies[0].Commands)
	return m
}

// oneReport measures what it takes to draw a history.
func oneReport(t *testing.T, _ bubble.Host, sections int) measured {
	dir := t.TempDir()
	r := run(t, growing(t, 3, sections), 1, dir)
	m := allocated(func() {
		if _, err := reports.Write(dir, r); err != nil {
			t.Fatal(err)
		}
	})
	m.steps = float64(r.Scenarios[0].Strategies[0].Commands)
	return m
}
