package wording

import (
	"fmt"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/reporttest"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/reports/results"
)

// resultsOf makes a scenario of each row, such as "naive=overlap fenced=holds".
func resultsOf(rows ...string) (r results.Results) {
	for i, row := range rows {
		sc := results.Scenario{Name: fmt.Sprint("s", i+1)}
		for field := range strings.FieldsSeq(row) {
			lock, result, _ := strings.Cut(field, "=")
			s := results.Strategy{Name: lock, Guarantee: results.Guarantee(result), Verdict: results.Pass}
			if _, violated := check.Lookup(result); violated {
				s.Guarantee, s.Harm = results.Broken, result
			}
			sc.Strategies = append(sc.Strategies, s)
		}
		r.Scenarios = append(r.Scenarios, sc)
	}
	return r
}

func TestHeadline(t *testing.T) {
	var sentences strings.Builder
	for _, tt := range []struct {
		want results.Guarantee
		rows []string
	}{
		{results.Broken, []string{"naive=stale-write fenced=holds", "naive=holds fenced=holds redlock=overlap"}},
		{results.Broken, []string{"naive=overlap capped=holds fenced=holds", "naive=holds capped=holds fenced=holds"}},
		{results.Broken, []string{"naive=stale-write fenced=unknown", "naive=holds fenced=holds"}},
		{results.Broken, []string{"naive=overlap token=overlap redlock=holds"}},
		{results.Broken, []string{"naive=does-not-apply redlock=overlap", "naive=holds redlock=holds"}},
		{results.Broken, []string{"naive=holds ours=orphan"}},
		{results.Holds, []string{"naive=overlap ours=holds"}},
		{results.Holds, []string{"ours=holds", "ours=does-not-apply"}},
		{results.Unclear, []string{"ours=holds", "ours=unknown"}},
		{results.NotApplicable, []string{"ours=does-not-apply"}},
	} {
		g, sentence := Headline(resultsOf(tt.rows...))
		if g != tt.want {
			t.Errorf("%q: got %s, want %s", tt.rows, g, tt.want)
		}
		fmt.Fprintf(&sentences, "%q\n\t%s %s\n", tt.rows, Sign(g), sentence)
	}
	reporttest.Golden(t, "headlines.txt", []byte(sentences.String()))
}

func TestPatternsGroupScenariosByHarm(t *testing.T) {
	r := resultsOf("naive=stale-write fenced=overlap", "naive=stuck fenced=holds", "naive=orphan fenced=holds redlock=holds")
	common, rare := Columns(r)
	got := fmt.Sprint(Patterns(r, common), rare)
	if want := "[{[s2 s3] [locked out ok]} {[s1] [wrong data two holders]}] [redlock]"; got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}

func TestExtentClaimsNoMoreThanWasCounted(t *testing.T) {
	s := results.Strategy{Guarantee: results.Broken, Runs: 10, Violations: map[string]results.Breach{
		"stuck": {Count: 3, Runs: 3}, "orphan": {Count: 4, Runs: 4}, "zombie": {Count: 1, Runs: 1},
	}}
	for broken, want := range map[int]string{4: "locked out in 4 of 10 runs", 6: "locked out in at least 4 of 10 runs"} {
		if s.BrokenRuns = broken; Result(s) != want {
			t.Errorf("got %q, want %q", Result(s), want)
		}
	}
}

func TestMissingEvidenceIsNotDisagreement(t *testing.T) {
	unusable := results.AgreementCell{VirtualRuns: 3}
	agrees := results.AgreementCell{VirtualRuns: 3, LiveRuns: 1, Agree: true}
	differs := results.AgreementCell{VirtualRuns: 3, LiveRuns: 1, Live: 1}
	for want, cells := range map[string][]results.AgreementCell{
		"unknown: No live run could be used":                            {unusable},
		"unknown: Virtual and live runs agree where both have evidence": {unusable, agrees},
		"fail: Virtual and live runs do not fully agree":                {unusable, differs},
	} {
		v, sentence := AgreementHeadline(results.Agreement{Cells: cells, Verdicts: []results.Verdicts{{Virtual: results.Pass}}})
		if got := v.String() + ": " + sentence; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
