//go:build ci

package compare

import (
	"fmt"
	"testing"

	"github.com/lockchaos/simrun/reports/results"
)

func resultsOf(cell results.Strategy) results.Results {
	return results.Results{Scenarios: []results.Scenario{{Name: "crash", Strategies: []results.Strategy{cell}}}}
}

func finding(c results.Cause) results.Results {
	r := resultsOf(results.Strategy{Verdict: results.Pass, Explained: []results.Explanation{{Causes: []results.Cause{c}}}})
	if c.Fails {
		r.Scenarios[0].Strategies[0].Verdict = results.Fail
	}
	r.Defects = []results.Defect{{Cause: c}}
	return r
}

func side(first, withMoreSeeds results.Results) Side {
	return Side{Results: first, Again: func(string) (results.Results, error) { return withMoreSeeds, nil }}
}

func always(r results.Results) Side { return side(r, r) }

func TestDifferences(t *testing.T) {
	const name = "acquire-leaves-key"
	var (
		pass      = resultsOf(results.Strategy{Verdict: results.Pass})
		unknown   = resultsOf(results.Strategy{Verdict: results.Unknown})
		nameless  = resultsOf(results.Strategy{Verdict: results.Fail})
		skipped   = resultsOf(results.Strategy{Verdict: results.Pass, NotApplicable: "it never renews"})
		defect    = finding(results.Cause{Name: name, Source: "a/lock.go:1", Fails: true})
		copied    = finding(results.Cause{Name: name, Source: "b/lock.go:1", Fails: true})
		otherLine = finding(results.Cause{Name: name, Source: "a/lock.go:2", Fails: true})
		severe    = finding(results.Cause{Name: name, Source: "a/lock.go:1", Fails: true, Severe: true})
		accepted  = finding(results.Cause{Name: name, Source: "a/lock.go:1"})
	)
	for what, c := range map[string]struct {
		bare, withHabit Side
		want            string
	}{
		"another folder":     {always(defect), always(copied), "[]"},
		"a defect by luck":   {side(pass, defect), always(defect), "[]"},
		"unknown by luck":    {always(pass), side(unknown, pass), "[]"},
		"a new defect":       {always(skipped), always(defect), "[gains acquire-leaves-key in crash]"},
		"a hidden defect":    {always(defect), always(pass), "[loses acquire-leaves-key in crash]"},
		"no longer accepted": {always(accepted), always(defect), "[gains acquire-leaves-key in crash]"},
		"no longer minor":    {always(defect), always(severe), "[gains acquire-leaves-key (severe) in crash]"},
		"another line":       {always(defect), side(otherLine, defect), "[gains acquire-leaves-key (lock.go:2) in crash]"},
		"unknown":            {always(pass), always(unknown), "[gains unknown in crash]"},
		"a nameless failure": {always(pass), always(nameless), "[gains failure in crash]"},
		"a skipped scenario": {always(pass), always(skipped), "[gains does-not-apply in crash]"},
	} {
		if got, err := Differences(c.bare, c.withHabit); fmt.Sprint(got) != c.want || err != nil {
			t.Errorf("%s: got %v (%v), want %s", what, got, err, c.want)
		}
	}
}
