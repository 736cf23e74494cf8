package results

import "testing"

// A whole is as bad as its worst part, and a verdict that nobody gave is unknown.
func TestWorse(t *testing.T) {
	order := []Verdict{Pass, Unknown, Fail}
	for i, v := range order {
		for j, w := range order {
			if got, want := v.Worse(w), order[max(i, j)]; got != want {
				t.Errorf("%s and %s make %s, want %s", v, w, got, want)
			}
		}
	}
	var none Verdict
	if none != Unknown {
		t.Errorf("the zero value is %s", none)
	}
}

func TestAnUntestedLockDoesNotPass(t *testing.T) {
	for _, tt := range []struct {
		ours, other Guarantee
		named       string
		want        Verdict
	}{
		{NotApplicable, NotApplicable, "", Unknown},
		{NotApplicable, Holds, "ours", Unknown},
		{Holds, NotApplicable, "ours", Pass},
	} {
		r := Results{Verdict: Pass, Scenarios: []Scenario{
			{Strategies: []Strategy{{Name: "ours", Verdict: Pass, Guarantee: NotApplicable}}},
			{Strategies: []Strategy{{Name: "ours", Verdict: Pass, Guarantee: tt.ours}, {Name: "token", Verdict: Pass, Guarantee: tt.other}}},
		}}
		r.RequireTested(tt.named)
		if cell := r.Scenarios[0].Strategies[0]; r.Verdict != tt.want || cell.Verdict != tt.want {
			t.Errorf("%v: the run is %s, its first cell %s", tt, r.Verdict, cell.Verdict)
		}
	}
}
