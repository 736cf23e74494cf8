package wording

import (
	"slices"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/scenarios"
)

// cellWith returns a cell of 10 sections.
func cellWith(lock string, overlaps, lost, rolledBack int, lockOutMS float64) results.Strategy {
	s := results.Strategy{
		Name: lock, Verdict: results.Pass, Runs: 1, Sections: 10, Aborted: rolledBack, NoFencing: true, Violations: map[string]results.Breach{},
		Price: &results.Price{Finished: 10 - rolledBack, LockOutMS: lockOutMS + 15000, ExcessLockOutMS: &lockOutMS},
	}
	for property, n := range map[string]int{results.Overlap: overlaps, results.LostUpdate: lost} {
		if n > 0 {
			s.Violations[property] = results.Breach{Count: n, Runs: 1}
		}
	}
	s.JudgeGuarantee(true)
	return s
}

// threeLocks has a scenario in which watchdog and capped tie, and one in which they differ. The cap is 60 s.
func threeLocks() results.Results {
	scenario := func(name string, cells ...results.Strategy) results.Scenario {
		return results.Scenario{Name: name, LeaseMS: 30000, RenewMS: 10000, Cap: 5, LongestWorkMS: 15000, Faults: []string{"a fault"}, Strategies: cells}
	}
	return results.Results{Verdict: results.Pass, Scenarios: []results.Scenario{
		scenario("expiry", cellWith("naive", 8, 7, 0, 0), cellWith("watchdog", 0, 0, 0, 5), cellWith("capped", 0, 0, 0, 6)),
		scenario("hung-holder", cellWith("naive", 1, 1, 0, 15000), cellWith("watchdog", 0, 0, 0, 600000), cellWith("capped", 1, 0, 2, 65000)),
	}}
}

func TestOnlyAComparisonInCoreScenariosPointsToTheExperiment(t *testing.T) {
	for name, tt := range map[string]struct {
		change func(*results.Scenario)
		want   bool
	}{
		"core":     {func(*results.Scenario) {}, true},
		"a file":   {func(sc *results.Scenario) { sc.File = "mine.yaml" }, false},
		"one lock": {func(sc *results.Scenario) { sc.Strategies = sc.Strategies[:1] }, false},
		"own lock": {func(sc *results.Scenario) { sc.Strategies[0].Name = "ours" }, false},
	} {
		r := threeLocks()
		for i := range r.Scenarios {
			tt.change(&r.Scenarios[i])
		}
		if got := NextStep(r); strings.Contains(got, "simrun curves core") != tt.want {
			t.Errorf("%s: the next step is %q", name, got)
		}
	}
}

func TestALessonClaimsSafetyOnlyForItsRuns(t *testing.T) {
	for _, harmless := range []results.Strategy{cellWith("watchdog", 0, 0, 0, 0), cellWith("watchdog", 2, 0, 2, 0), cellWith("watchdog", 2, 0, 0, 0)} {
		lesson := Lesson(results.Scenario{Strategies: []results.Strategy{cellWith("naive", 2, 2, 0, 0), harmless}})
		clauses := strings.Split(lesson, "; ")
		i := slices.IndexFunc(clauses, func(clause string) bool { return strings.Contains(clause, "watchdog") })
		if i < 0 || !strings.Contains(clauses[i], "in these runs") {
			t.Errorf("%q does not limit its claim for watchdog", lesson)
		}
	}
}

func TestALockOutOfMillisecondsIsNone(t *testing.T) {
	for _, tt := range []struct {
		leaseMS, lockOutMS float64
		want               string
	}{{30000, 0, "none"}, {30000, 6.02, "none"}, {30000, 178, "none"}, {30000, 2000, "2.00 s"}, {500, 178, "178 ms"}} {
		if got := ShownLockOut(results.Scenario{LeaseMS: tt.leaseMS}, cellWith("watchdog", 0, 0, 0, tt.lockOutMS)); got.Text != tt.want {
			t.Errorf("%+v: got %q", tt, got.Text)
		}
	}
}

func TestFirstLineOfAComparison(t *testing.T) {
	r := threeLocks()
	r.Scenarios = r.Scenarios[1:]
	if _, got := VerdictLine(r); got != "Comparison: wrong data with naive, no violation with watchdog, two holders with capped" {
		t.Errorf("got %q", got)
	}
	for v, want := range map[results.Verdict]string{results.Pass: "", results.Fail: "✗", results.Unknown: "?"} {
		r.Verdict = v
		if mark, _ := VerdictLine(r); LeadSign(mark) != want {
			t.Errorf("%s has the mark %s", v, mark)
		}
	}
}

func TestRollbackIsCreditedIfItSavedTheData(t *testing.T) {
	for want, s := range map[Safeguard]results.Strategy{Rollback: cellWith("capped", 2, 0, 2, 0), Timing: cellWith("capped", 2, 0, 0, 0), "": cellWith("capped", 2, 1, 1, 0)} {
		if got := SavedBy(s); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestLockOutIncludesAWaitForALeftoverKey(t *testing.T) {
	for nobodyWaited, want := range []float64{9000, 6} {
		r := threeLocks()
		r.Scenarios = r.Scenarios[:1]
		s := r.Scenarios[0].Strategies[2]
		s.Violations["orphan"] = results.Breach{Count: 1, WorstMS: 9000, NobodyWaited: nobodyWaited}
		if got := LockOut(s).Value; got != want {
			t.Errorf("got %g, want %g", got, want)
		}
	}
}

func TestWorkNotes(t *testing.T) {
	for _, tt := range []struct {
		scenario   string
		workMS     float64
		rolledBack int
		want       string
	}{
		{"expiry", 70000, 10, "the cap is shorter than the work, so capped finishes nothing"},
		{"expiry", 60000, 10, "the cap is no longer than the work, so capped finishes nothing"},
		{"expiry", 70000, 9, ""},
		{"expiry", 45000, 10, ""},
		{"expiry", 50, 0, "the work no longer outlasts the lease"},
		{"gc-pause", 50, 0, ""},
	} {
		sc := threeLocks().Scenarios[0]
		sc.Name, sc.ChangedBy, sc.LongestWorkMS = tt.scenario, "-work", tt.workMS
		sc.Strategies = []results.Strategy{cellWith("capped", 0, 0, tt.rolledBack, 0)}
		if got := strings.Join(workNotesOf(sc), "; "); got != tt.want {
			t.Errorf("%+v: got %q", tt, got)
		}
	}
}

func TestHeadingSaysWhenEachFaultComesAndHowOften(t *testing.T) {
	for _, name := range scenarios.Core() {
		sc, err := scenarios.Parse(name+".yaml", scenarios.Text(name))
		if err != nil {
			t.Fatal(err)
		}
		for i := range sc.Faults {
			sc.Faults[i].After.Min /= 8                    // as a flag would
			want := sc.Faults[i].DescribeFor("the server") // no lock of Redis ran
			if got := FaultText(verdict.Scenario(sc)); !strings.Contains(got, want) {
				t.Errorf("%s: %q lacks %q", name, got, want)
			}
		}
	}
}
