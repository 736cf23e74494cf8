package reports

import (
	"bytes"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/reporttest"
	"github.com/lockchaos/simrun/reports/results"
)

// The diff lists worse cells first, quotes users' text as code, and notes other differences.
func TestDiffMarkdown(t *testing.T) {
	older, newer := reporttest.Results(t, t.TempDir(), "expiry", "gc-pause"), reporttest.WithMisfits(t, t.TempDir(), "expiry", "gc-pause")
	older.Made = &results.Made{Simrun: "v1.0.0"}
	sc := &newer.Scenarios[1]
	sc.Strategies[0].Violations = map[string]results.Breach{}
	sc.Strategies[0].JudgeGuarantee(true)
	sc.Strategies[1].Name = "a|b`@all"
	var out bytes.Buffer
	if err := DiffMarkdown(&out, results.Compare(older, newer)); err != nil {
		t.Fatal(err)
	}
	reporttest.Golden(t, "diff.md", out.Bytes())
}

func TestDiffSentence(t *testing.T) {
	r := reporttest.Results(t, t.TempDir(), "expiry")
	var out bytes.Buffer
	for _, d := range []results.Diff{results.Compare(r, r), {}} {
		if err := DiffMarkdown(&out, d); err != nil {
			t.Fatal(err)
		}
	}
	reporttest.Golden(t, "diff-sentences.md", out.Bytes())
}
