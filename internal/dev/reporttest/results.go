// Package reporttest provides results, histories and golden files for tests of reports.
package reporttest

import (
	"fmt"
	"path/filepath"
	"slices"
	"testing"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/internal/report/evidence"
	"github.com/lockchaos/simrun/reports/results"
)

var toyExpected = map[string]map[string]map[string]string{
	"expiry": {
		"naive":    {"overlap": "every", "stale-write": "every", "foreign-release": "every"},
		"token":    {"overlap": "some", "foreign-release": "none"},
		"watchdog": {"overlap": "none"},
		"capped":   {"overlap": "none"},
		"guarded":  {"overlap": "none"},
		"fenced":   {"overlap": "none"},
	},
	"gc-pause": {
		"naive":    {"overlap": "some", "stale-write": "some"},
		"token":    {"overlap": "some"},
		"watchdog": {"overlap": "some"},
		"capped":   {"overlap": "some"},
		"guarded":  {"overlap": "some"},
		"fenced":   {"overlap": "some", "stale-write": "none", "rejected": "some"},
	},
}

// Results writes the histories of a folder and returns its results.
func Results(t testing.TB, dir string, scenarios ...string) results.Results {
	t.Helper()
	r := results.Results{Version: results.SchemaVersion, Mode: "sim", Verdict: results.Pass, WallSeconds: 2.75}
	for _, name := range scenarios {
		sc := results.Scenario{Name: name, Verdict: results.Pass, Clients: 3, LeaseMS: 30000}
		sc.Summary = "The work takes 45 s and outlives a lease of 30 s, with no fault at all."
		if name == "gc-pause" {
			sc.Summary = "A holder stops for longer than its lease while it works, then goes on."
			sc.Source = "Kleppmann 2016, How to do distributed locking"
			sc.Faults = []string{"pause: stops the whole process of any client for 40 s, 1 s to 10 s after every 3rd entry"}
		}
		for _, l := range ToyLocks {
			st := toyStrategy(t, dir, name, l)
			r.VirtualSeconds += st.VirtualSeconds
			sc.Strategies = append(sc.Strategies, st)
		}
		r.Scenarios = append(r.Scenarios, sc)
	}
	return r
}

func toyStrategy(t testing.TB, dir, scenario string, l ToyLock) results.Strategy {
	t.Helper()
	const runs = 100
	h, events := ToyHistory(scenario, l)
	rel := filepath.Join(scenario, l.Name, "history.jsonl")
	WriteHistory(t, filepath.Join(dir, rel), h, events)
	j := JudgeToy(h, events)
	s := results.Strategy{
		Name: l.Name, Verdict: results.Pass, Runs: runs, Sections: j.Sections * runs,
		RejectedWrites: j.Rejected * runs, Commands: 40 * runs,
		VirtualSeconds: float64(events[len(events)-1].At) / 1e9 * runs, WallSeconds: 0.25,
		Expected:   toyExpected[scenario][l.Name],
		Violations: map[string]results.Breach{},
		WaitCDF:    cdf(j.Waits),
		InsideMS:   float64(j.Inside) / 1e6 * runs,
		LostMS:     float64(j.Lost) / 1e6 * runs,
		History:    filepath.ToSlash(rel), HistorySeed: 1,
	}
	s.Wait = results.Quantiles{P50: s.WaitCDF[50], P99: s.WaitCDF[99], Max: s.WaitCDF[100]}
	for _, v := range j.Violations {
		b := s.Violations[v.Property]
		b.Count += runs
		b.Runs, b.FirstSeed = runs, 1
		if v.Property == "foreign-release" {
			b.Worst = max(b.Worst, v.Size)
		} else {
			b.WorstMS = max(b.WorstMS, float64(v.Size)/1e6)
		}
		s.Violations[v.Property] = b
	}
	if len(j.Violations) > 0 {
		v := slices.MinFunc(j.Violations, func(a, b check.Violation) int { return check.Compare(a.Property, b.Property) })
		s.FirstViolation = &results.FirstViolation{
			Seed: 1, Property: v.Property, Violation: v,
			Replay: fmt.Sprintf("simrun -scenario %s -strategy %s -seed 1", scenario, l.Name),
		}
	}
	s.JudgeGuarantee(true)
	s.Expectation = results.AsExpected
	return s
}

// JudgeToy judges a toy history by the three properties that the toy locks imitate.
func JudgeToy(h history.Header, events []history.Event) check.Report {
	r := evidence.Judge(h, events)
	r.Violations = slices.DeleteFunc(r.Violations, func(v check.Violation) bool {
		return v.Property != "overlap" && v.Property != "stale-write" && v.Property != "foreign-release"
	})
	return r
}

func cdf(waits []int64) []float64 {
	slices.Sort(waits)
	out := make([]float64, 101)
	for i := range out {
		out[i] = float64(waits[i*(len(waits)-1)/100]) / 1e6
	}
	return out
}

// TwoWorlds returns an agreement with a cell that agrees, one that varies and one that differs.
func TwoWorlds() results.Agreement {
	return results.Agreement{
		Setup:    &results.Setup{Redis: "redis-server 7.0.15", Toxiproxy: "2.12.0, embedded", Scale: 30, Worker: "python3 worker.py"},
		Verdicts: []results.Verdicts{{Scenario: "expiry", Strategy: "naive", Virtual: results.Fail, Live: results.Pass}},
		Cells: []results.AgreementCell{
			{Scenario: "expiry", Strategy: "naive", Property: "overlap", Virtual: 30, VirtualRuns: 30, Live: 1, LiveRuns: 1, Agree: true},
			{Scenario: "clock-jump", Strategy: "fenced", Property: "overlap", Virtual: 23, VirtualRuns: 30, Live: 1, LiveRuns: 1, Agree: true, Why: "not in every run"},
			{Scenario: "clock-jump", Strategy: "<fenced>", Property: "stuck", VirtualRuns: 30, Live: 2, LiveRuns: 10, Why: "never in virtual time", History: "live/clock-jump/fenced/history.jsonl"},
		},
	}
}

// OddMargin returns a margin with each kind of boundary, and a lock that did not run.
func OddMargin() results.Margin {
	at := func(v float64, broken int) results.MarginPoint {
		return results.MarginPoint{Values: []float64{v}, Runs: 4, BrokenRuns: broken, Harm: map[bool]string{true: "overlap"}[broken > 0]}
	}
	rises := []results.MarginPoint{at(0, 0), at(10_000, 4), at(20_000, 0)}
	return results.Margin{
		Scenario: "odd", Summary: "Odd things happen.", Runs: 4, Interrupted: true,
		Parameters: []results.MarginParameter{{Name: "pause.for", Means: "how long the pause lasts", Unit: "ms", To: 20_000}},
		Locks: []results.MarginLock{
			{Name: "dips", Points: rises, Boundaries: []results.Boundary{results.FindBoundary(rises, 4)}},
			{Name: "holds", Points: rises[:1], Boundaries: []results.Boundary{{Holds: new(20_000.0)}}},
			{Name: "holds-a-while", Points: rises[:1], Boundaries: []results.Boundary{{Holds: new(5_000.0)}}},
			{Name: "short", Points: rises[:2], Boundaries: []results.Boundary{{Holds: new(11_010.0), Breaks: new(11_000.0), Below: true, Harm: "panic"}}},
			{Name: "never-safe", Points: rises[1:2], Boundaries: []results.Boundary{{Breaks: new(0.0), Harm: "overlap", Replay: "simrun again"}}},
			{Name: "interrupted", Points: rises[:2], Boundaries: []results.Boundary{{Holds: new(8_000.0), Breaks: new(12_000.0), Harm: "overlap"}}},
			{Name: "thin", Points: []results.MarginPoint{{Values: []float64{0}, Runs: 1}}, Boundaries: []results.Boundary{{}}},
			{Name: "not-run"},
		},
	}
}

// WithMisfits returns results with unmet expectations, a panic and an unknown cell.
func WithMisfits(t testing.TB, dir string, scenarios ...string) results.Results {
	r := Results(t, dir, scenarios...)
	sc := &r.Scenarios[0]
	sc.Strategies[1].Verdict = results.Fail
	sc.Strategies[1].Mismatches = []results.Mismatch{{
		Property: "overlap", Want: "none", Got: "300 in 100 of 100 runs", Seed: 1,
		Replay: "simrun -scenario expiry -strategy token -seed 1",
	}}
	sc.Strategies[0].Mismatches = []results.Mismatch{{
		Property: "stuck", Want: "every", Got: "none in 100 runs", Seed: 3, Replay: "simrun -scenario expiry -strategy naive -seed 3",
		Text:   "naive: stuck is expected in every run, but seed 3 did not show it (0 of 100 runs showed it)",
		Reason: "stuck is expected in every run, but seed 3 did not show it (0 of 100 runs showed it)",
	}}
	sc.Strategies[2].Verdict = results.Fail
	sc.Strategies[2].Findings = []results.Finding{{
		Class: "panic", Seed: 7, Count: 2, Detail: "close of closed channel\x1b[31m",
		Stack: PanicStack, Replay: "simrun -scenario expiry -strategy watchdog -seed 7",
	}}
	sc.Strategies[3].Verdict = results.Unknown
	sc.Strategies[3].UnknownRuns = 100
	sc.Strategies[3].UnknownReason = "3 sections entered, 6 are the least"
	for i := range sc.Strategies {
		s := &sc.Strategies[i]
		s.JudgeGuarantee(s.Verdict != results.Unknown)
		switch s.Verdict {
		case results.Fail:
			s.Expectation = results.Changed
		case results.Unknown:
			s.Expectation = results.NotAsked
		}
	}
	sc.Verdict, r.Verdict = results.Fail, results.Fail
	return r
}

// Alone keeps one strategy of the first scenario.
func Alone(r results.Results, i int) results.Results {
	sc := r.Scenarios[0]
	sc.Strategies = sc.Strategies[i : i+1]
	r.Scenarios = []results.Scenario{sc}
	return r
}

// EndedEarly is a run that was interrupted in its first scenario.
func EndedEarly(t testing.TB, dir string) results.Results {
	r := Results(t, dir, "expiry")
	r.Interrupted, r.Verdict = true, results.Unknown
	r.Scenarios[0].Strategies = r.Scenarios[0].Strategies[2:4]
	for i := range r.Scenarios[0].Strategies {
		s := &r.Scenarios[0].Strategies[i]
		s.Runs, s.Verdict, s.Expectation, s.UnknownReason = 40*(1-i), results.Unknown, results.NotAsked, "not all seeds ran"
		s.JudgeGuarantee(false)
		for _, sc := range []string{"expiry", "gc-pause", "standby"} {
			n := results.NotRun{Scenario: sc, Strategy: s.Name, PlannedRuns: 100}
			if sc == "expiry" {
				n.Runs = s.Runs
			}
			r.NotRun = append(r.NotRun, n)
		}
	}
	r.Scenarios[0].Verdict = results.Unknown
	return r
}

// BySections returns results with a semaphore, for which some properties are not judged.
func BySections(t testing.TB, dir string) results.Results {
	r := Results(t, dir, "expiry")
	s := &r.Scenarios[0].Strategies[2]
	s.Name, s.NotJudged = "semaphore", check.Needing(check.KeyOwner|check.OneHolder)
	return r
}

// PanicStack is the stack of a lock that panics in Release.
const PanicStack = `panic in Release: close of closed channel

goroutine 18 [running, synctest bubble 1]:
runtime/debug.Stack()
	/usr/local/go/src/runtime/debug/stack.go:26 +0x5e
github.com/lockchaos/simrun/sim/internal/world/virtual.(*hands).run.func1()
	/src/simrun/sim/internal/world/virtual/hands.go:47 +0x65
panic({0x11ee4c0?, 0x13df100?})
	/usr/local/go/src/runtime/panic.go:860 +0x13a
shop/locks.(*lock).shut(...)
	/home/shop/locks/lock.go:86
sync.(*Once).Do(...)
	/usr/local/go/src/sync/once.go:78
main.(*lock).Release(0x31441049d4f0, {0x13eb730, 0x3144108711f0})
	/home/shop/main.go:78 +0x59
github.com/lockchaos/simrun/sim/internal/world/virtual.(*hands).Release(0x31441049d540)
	/src/simrun/sim/internal/world/virtual/hands.go:75 +0x94
created by github.com/lockchaos/simrun/sim/internal/world/virtual.(*world).run in goroutine 14
	/src/simrun/sim/internal/world/virtual/run.go:101 +0x70`
