package verdict

import (
	"slices"
	"testing"

	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/reports/results"
)

func scenarioWith(name string, workMS float64, v check.Violation) results.Scenario {
	v.Text = name
	cell := results.Strategy{Name: "mine", MaxWorkMS: 200, WorkMS: workMS, Explained: []results.Explanation{Rule(v, Terms{})}}
	return results.Scenario{Name: name, SeveralKeys: name == "two keys", Strategies: []results.Strategy{cell}}
}

func TestTheProofIsTheRunThatAUserBelieves(t *testing.T) {
	causes := []check.Attribution{{Name: "unchecked-release"}}
	bestFirst := []results.Scenario{
		scenarioWith("common fault", 100, check.Violation{Property: "overlap", Causes: causes, Faults: []string{"crash"}}),
		scenarioWith("rare fault", 100, check.Violation{Property: "lost-update", Causes: causes, Faults: []string{"message"}}),
		scenarioWith("long work", 6000, check.Violation{Property: "lost-update", Causes: causes}),
		scenarioWith("no damage", 100, check.Violation{Property: "foreign-release", Causes: causes, NoDamage: true}),
		scenarioWith("two keys", 100, check.Violation{Property: "lost-update", Causes: causes}),
	}
	for i, want := range bestFirst {
		r := results.Results{Scenarios: slices.Clone(bestFirst[i:])}
		slices.Reverse(r.Scenarios)
		if got := Defects(r)[0].Proof.Text; got != want.Name {
			t.Errorf("got the proof with %s, want that with %s", got, want.Name)
		}
	}
}

func TestEqualObservationsAtOneLineAreOneFinding(t *testing.T) {
	var r results.Results
	for _, seen := range [][3]string{{"a", "a DEL", "x.go:1"}, {"b", "a DEL", "x.go:1"}, {"c", "a DEL", "x.go:2"}, {"d", "a SET", "x.go:1"}} {
		why := check.Attribution{Name: "unexplained", Observed: seen[1], Source: seen[2], Invariant: "keep it"}
		r.Scenarios = append(r.Scenarios, scenarioWith(seen[0], 100, check.Violation{Property: "overlap", Causes: []check.Attribution{why}}))
	}
	got := Defects(r)
	if len(got) != 3 || !slices.Equal(got[0].Scenarios, []string{"a", "b"}) || !got[0].Fails || got[0].Repair != "keep it" {
		t.Errorf("got %+v", got)
	}
}
