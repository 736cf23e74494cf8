package report

import (
	"html"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/reporttest"
	"github.com/lockchaos/simrun/internal/guarantee"
	"github.com/lockchaos/simrun/internal/report/store"
	"github.com/lockchaos/simrun/reports/results"
)

func toyGuarantee(lock string) results.LockGuarantee {
	cell := func(name string, overlaps int) results.Strategy {
		return results.Strategy{
			Name: name, Verdict: results.Pass, Guarantee: results.Holds, Expectation: results.NotAsked, Runs: 2, Sections: 4,
			Violations: map[string]results.Breach{results.Overlap: {Count: overlaps}},
		}
	}
	return results.LockGuarantee{
		Strategy: lock, Headline: "passes, with a lease of 30 s", LeaseMS: 30_000,
		Lines:   []results.GuaranteeLine{{Label: "one holder", Text: "unless <b> pauses"}, {Label: "measured", Text: "in 9 runs; -v prints more"}},
		Columns: []string{"two holders", "others wait"},
		Rows:    []results.GuaranteeRow{{Fault: results.Pause, TwoHolders: results.Beyond, LimitMS: 27_000, Through: []string{"<i>"}}},
		Limits: []results.Limit{
			{Kind: guarantee.Work, SafeMS: 29_000},
			{Kind: guarantee.Pause, SafeMS: 27_000, Replay: "simrun -scenario the-pause"},
		},
		Comparison: &results.LockComparison{Answer: "Renewals would help.", WorkMS: 29_000, Cases: []results.Scenario{{
			Name: "limit-pause19s-at28s-work29s-lease30s", Verdict: results.Pass, LeaseMS: 30_000,
			Strategies: []results.Strategy{cell(lock, 2), cell("watchdog", 0)},
		}}},
	}
}

// redrawn stores the results, and returns the files that are drawn from results.json.
func redrawn(t *testing.T, dir string, r results.Results) map[string]string {
	t.Helper()
	if err := store.WriteJSON(filepath.Join(dir, store.ResultsFile), r); err != nil {
		t.Fatal(err)
	}
	stored, err := store.Read(dir)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := Write(t.Context(), dir, stored, Options{}); err != nil {
		t.Fatal(err)
	}
	files := map[string]string{}
	for _, name := range []string{store.ReportFile, store.JUnitFile, store.SARIFFile} {
		data, err := os.ReadFile(filepath.Join(dir, name))
		if err != nil {
			t.Fatal(err)
		}
		files[name] = string(data)
	}
	return files
}

func TestThePageBeginsWithTheGuaranteeAndItsComparison(t *testing.T) {
	dir := t.TempDir()
	r := reporttest.Results(t, dir, "expiry", "gc-pause")
	lock := r.Scenarios[0].Strategies[0].Name
	r.Guarantees = []results.LockGuarantee{toyGuarantee(lock)}
	with := redrawn(t, dir, r)
	rest := with[store.ReportFile]
	for _, want := range []string{
		lock + " passes, with a lease of 30 s", "process pause", html.EscapeString("beyond 27\u00a0s (<i>)"), "one holder", html.EscapeString("unless <b> pauses"), "in 9 runs</dd>",
		"one holder at 27 s", `data-copy="simrun -scenario the-pause"`,
		"Renewals would help.", "with a lease of 30 s and work of 29 s", "You declared no work, so these runs use 29 s, the longest",
		"pause of 19 s", lock + " allows two holders; watchdog keeps one holder", `id="_scenarios"`,
	} {
		var found bool
		if _, rest, found = strings.Cut(rest, want); !found {
			t.Fatalf("the page lacks %q, or has it too early", want)
		}
	}

	r.Guarantees[0].Comparison = nil
	without := redrawn(t, dir, r)
	if page := without[store.ReportFile]; !strings.Contains(page, "one holder at 27 s") || strings.Contains(page, "_renewals") {
		t.Error("without a comparison, the page must have the guarantee alone")
	}
	for _, name := range []string{store.JUnitFile, store.SARIFFile} {
		if with[name] != without[name] {
			t.Errorf("the comparison changes %s", name)
		}
	}
}
