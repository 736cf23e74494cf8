package verdict

import (
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/internal/judge/required"
	"github.com/lockchaos/simrun/internal/lockinfo"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/scenarios"
)

func TestACellHoldsOnlyIfItsStoryHappened(t *testing.T) {
	sc, err := scenarios.Load("expiry")
	if err != nil {
		t.Fatal(err)
	}
	missing := check.Report{Story: required.Outcome{Missing: "nobody waited"}}
	cannot := check.Report{Story: required.Outcome{NotApplicable: "it never renews"}}
	broken := check.Report{Story: cannot.Story, Violations: []check.Violation{{Property: "overlap"}}}
	for _, tt := range []struct {
		runs      []check.Report
		guarantee results.Guarantee
		verdict   results.Verdict
		reason    string
	}{
		{[]check.Report{missing, {}}, results.Holds, results.Pass, ""},
		{[]check.Report{missing, missing}, results.Unclear, results.Unknown, "nobody waited"},
		{[]check.Report{cannot, cannot}, results.NotApplicable, results.Pass, "it never renews"},
		{[]check.Report{cannot, broken}, results.Broken, results.Fail, ""},
	} {
		c := newCell(sc, "own", len(tt.runs))
		for i, run := range tt.runs {
			shard := NewSum()
			shard.Add(NewRun(uint64(i+1), run))
			c.Merge(&shard)
		}
		r := c.Judge()
		if reason := r.UnknownReason + r.NotApplicable; r.Guarantee != tt.guarantee || r.Verdict != tt.verdict || !strings.Contains(reason, tt.reason) {
			t.Errorf("%s, %s, %q; want %s, %s, %q", r.Guarantee, r.Verdict, reason, tt.guarantee, tt.verdict, tt.reason)
		}
	}
}

func TestOneServerPassesNoScenarioAboutAQuorum(t *testing.T) {
	broken := check.Report{Violations: []check.Violation{{Property: "overlap"}}}
	for _, tt := range []struct {
		lock      string
		quorum    bool
		run       check.Report
		guarantee results.Guarantee
		verdict   results.Verdict
	}{
		{lock: "naive", guarantee: results.NotApplicable, verdict: results.Pass},
		{lock: "own", guarantee: results.NotApplicable, verdict: results.Unknown},
		{lock: "own", quorum: true, guarantee: results.Holds, verdict: results.Pass},
		{lock: "naive", run: broken, guarantee: results.Broken, verdict: results.Fail},
	} {
		sc := &scenarios.Scenario{Servers: 5, Expect: map[string]expectations{"naive": {"overlap": scenarios.None}}}
		c := newCell(sc, tt.lock, 1)
		c.Strategy.Quorum = tt.quorum
		c.Add(NewRun(1, tt.run))
		alone := Decide(Facts{Finished: true, Scenarios: []ScenarioFacts{{Scenario: sc, Cells: []*Cell{c}}}}, nil)
		if r := alone.Scenarios[0].Strategies[0]; r.Guarantee != tt.guarantee || r.Verdict != tt.verdict {
			t.Errorf("%+v: got %s, %s", tt, r.Guarantee, r.Verdict)
		}
	}
}

func TestAnUntestedLockDoesNotPass(t *testing.T) {
	skipped := check.Report{Story: required.Outcome{NotApplicable: "it never renews"}}
	for _, tt := range []struct {
		lock          string
		second, other check.Report // the lock's run in a second scenario, and another lock's
		want          results.Verdict
	}{
		{lock: "guarded", second: skipped, other: skipped, want: results.Unknown},
		{lock: "guarded", second: skipped, want: results.Pass},
		{lock: "ours", second: skipped, want: results.Unknown},
		{lock: "ours", other: skipped, want: results.Pass},
	} {
		sc := &scenarios.Scenario{}
		ran := func(lock string, run check.Report) *Cell {
			c := newCell(sc, lock, 1)
			c.Add(NewRun(1, run))
			return c
		}
		r := Decide(Facts{Finished: true, Scenarios: []ScenarioFacts{
			{Scenario: sc, Cells: []*Cell{ran(tt.lock, skipped)}},
			{Scenario: sc, Cells: []*Cell{ran(tt.lock, tt.second), ran("token", tt.other)}},
		}}, nil)
		if cell := r.Scenarios[0].Strategies[0]; r.Verdict != tt.want || cell.Verdict != tt.want {
			t.Errorf("%+v: the test is %s, its first cell %s", tt, r.Verdict, cell.Verdict)
		}
	}
}

func TestFirstViolationIsTheOneThatMattersMost(t *testing.T) {
	build := func(expect expectations) results.Strategy {
		sc := &scenarios.Scenario{Expect: map[string]expectations{"x": expect}}
		c := newCell(sc, "x", 3)
		c.Add(NewRun(1, check.Report{Violations: []check.Violation{{Property: "leak"}}}))
		c.Add(NewRun(2, check.Report{Violations: []check.Violation{{Property: "overlap"}}}))
		c.Add(NewRun(3, check.Report{Violations: []check.Violation{{Property: "stale-write"}}}))
		return c.Judge()
	}
	for _, tt := range []struct {
		name     string
		expect   expectations
		property string
		seed     uint64
	}{
		{"the worst harm", nil, "stale-write", 3},
		{"one that breaks an expectation", expectations{"leak": scenarios.None}, "leak", 1},
		{"the worst of several that do", expectations{"leak": scenarios.None, "overlap": scenarios.None}, "overlap", 2},
		{"an expectation of every run is not broken by a violation", expectations{"leak": scenarios.Every}, "stale-write", 3},
	} {
		t.Run(tt.name, func(t *testing.T) {
			v := build(tt.expect).FirstViolation
			if v.Property != tt.property || v.Seed != tt.seed {
				t.Errorf("%s with seed %d, want %s with seed %d", v.Property, v.Seed, tt.property, tt.seed)
			}
		})
	}
}

type expectations = map[string]scenarios.Expectation

func newCell(sc *scenarios.Scenario, name string, planned int) *Cell {
	return &Cell{Scenario: sc, Strategy: lockinfo.Lock{Name: name}, Planned: planned, Sum: NewSum(), Replay: func(string, uint64) string { return "" }}
}
