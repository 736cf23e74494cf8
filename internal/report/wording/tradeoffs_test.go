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
		scenario("expiry", cellWith("naive", 8, 7, 0, 0), cellWith(watchdog, 0, 0, 0, 5), cellWith(Capped, 0, 0, 0, 6)),
		scenario(hungHolder, cellWith("naive", 1, 1, 0, 15000), cellWith(watchdog, 0, 0, 0, 600000), cellWith(Capped, 1, 0, 2, 65000)),
	}}
}

func TestTradeOffsFollowTheCounts(t *testing.T) {
	r := threeLocks()
	want := []TradeOff{
		{"naive", "Finishes 20 of 20 sections, with a lock-out of at most 15.0 s.", "Cost: 8 lost updates; 9 mutual-exclusion violations."},
		{watchdog, "Gain over naive: 0 lost updates instead of 8; 0 mutual-exclusion violations instead of 9.", "Cost: a lock-out of 10.0 min instead of 15.0 s in hung-holder."},
		{Capped, "Gain over watchdog: a lock-out of 65.0 s instead of 10.0 min in hung-holder.",
			"Cost: 1 mutual-exclusion violation instead of 0 (due to hung-holder); 2 unfinished sections instead of 0 (due to hung-holder)."},
	}
	if got := TradeOffsOf(r).Locks; !slices.Equal(got, want) {
		t.Errorf("got  %q\nwant %q", got, want)
	}
	r.Scenarios[0].Strategies[2].UnknownRuns = 1
	if got := TradeOffsOf(r); got != nil {
		t.Errorf("unknown runs were compared: %q", got)
	}
}

func TestCappedIsAdvisedOnlyIfItsCapHelps(t *testing.T) {
	for want, change := range map[string]func(*results.Scenario){
		"60 s, and waiting for a hung holder is worse than a second holder": func(*results.Scenario) {},
		"must not block":    func(sc *results.Scenario) { sc.Strategies[2] = cellWith(Capped, 0, 0, 2, 65000) },
		"saves little":      func(sc *results.Scenario) { sc.Strategies[2] = cellWith(Capped, 0, 0, 2, 599000) },
		"stops normal work": func(sc *results.Scenario) { sc.LongestWorkMS = 70000 },
	} {
		r := threeLocks()
		change(&r.Scenarios[1])
		if got := TradeOffsOf(r).Choice; !strings.Contains(got, want) {
			t.Errorf("%q lacks %q", got, want)
		}
	}
}

func TestOnlyATiePointsToOtherScenarios(t *testing.T) {
	r := threeLocks()
	if got := NextStep(r); got != "" {
		t.Errorf("the locks differ, but the next step is %q", got)
	}
	r.Scenarios = r.Scenarios[:1]
	if got := NextStep(r); !strings.Contains(got, "overrun and hung-holder: try -scenario core") {
		t.Errorf("the locks tie, but the next step is %q", got)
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
	for want, s := range map[Safeguard]results.Strategy{Rollback: cellWith(Capped, 2, 0, 2, 0), Timing: cellWith(Capped, 2, 0, 0, 0), "": cellWith(Capped, 2, 1, 1, 0)} {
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
		if got, sum := LockOut(s).Value, LockOut(total(r, Capped)).Value; got != want || sum != want {
			t.Errorf("got %g and a total of %g, want %g", got, sum, want)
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
		sc.Strategies = []results.Strategy{cellWith(Capped, 0, 0, tt.rolledBack, 0)}
		if got := strings.Join(workNotesOf(sc), "; "); got != tt.want {
			t.Errorf("%+v: got %q", tt, got)
		}
	}
}

func TestHeadingStatesTheFaultThatRan(t *testing.T) {
	sc, err := scenarios.Parse("gc-pause.yaml", scenarios.Text("gc-pause"))
	if err != nil {
		t.Fatal(err)
	}
	sc.Faults[0].For.Min /= 8
	if got := FaultText(verdict.Scenario(sc)); got != "A fault stops the whole process of a client for 5–40 s." {
		t.Errorf("got %q", got)
	}
}
