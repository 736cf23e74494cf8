package reports

import (
	"bytes"
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/lockchaos/simrun/internal/dev/reporttest"
	"github.com/lockchaos/simrun/internal/report/store"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/reports/results"
)

func TestTerminalOfStoredRuns(t *testing.T) {
	for _, run := range reporttest.StoredRuns {
		t.Run(run.Name, func(t *testing.T) {
			dir := run.Dir()
			r, err := Read(dir)
			if err != nil {
				t.Fatal(err)
			}
			for suffix, details := range map[string]bool{".txt": false, "-v.txt": true} {
				var out bytes.Buffer
				if err := Terminal(&out, r, TerminalOptions{Dir: dir, Exit: true, Details: details}); err != nil {
					t.Fatal(err)
				}
				reporttest.Golden(t, "stored/"+run.Name+suffix, bytes.ReplaceAll(out.Bytes(), []byte(dir), []byte("results")))
			}
		})
	}
}

// The file to commit must give each comparison the result that the whole results give.
func TestABaselineHasAllThatAComparisonReads(t *testing.T) {
	var all []results.Results
	for _, run := range reporttest.StoredRuns {
		r, err := Read(run.Dir())
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, r)
	}
	for i, whole := range all {
		if whole.Version != results.SchemaVersion {
			continue
		}
		var file bytes.Buffer
		if err := store.EncodeBaseline(&file, whole); err != nil {
			t.Fatal(err)
		}
		if bytes.Contains(file.Bytes(), []byte("simrun -")) {
			t.Errorf("the baseline of %s has a command", reporttest.StoredRuns[i].Name)
		}
		short, err := store.Decode(&file)
		if err != nil {
			t.Fatal(err)
		}
		short.Interrupted = whole.Interrupted // such results never become a baseline
		for j, later := range all {
			want, got := verdict.AgainstBaseline(later, verdict.Baseline{Results: whole}), verdict.AgainstBaseline(later, verdict.Baseline{Results: short})
			if diff := cmp.Diff(want.Checks, got.Checks) + cmp.Diff(want.Baseline, got.Baseline); diff != "" {
				t.Errorf("%s against %s (-whole +baseline):\n%s", reporttest.StoredRuns[j].Name, reporttest.StoredRuns[i].Name, diff)
			}
		}
	}
}

func TestManyUnknownResultsAreNoDefect(t *testing.T) {
	r, err := Read(reporttest.StoredRun{Name: "unknown"}.Dir())
	if err != nil {
		t.Fatal(err)
	}
	r.Scenarios[0].Strategies[0].Name = "lock.py"
	for i := range 30 {
		sc := r.Scenarios[0]
		sc.Name = fmt.Sprint("scenario", i)
		r.Scenarios = append(r.Scenarios, sc)
	}
	var out strings.Builder
	if err := Terminal(&out, r, TerminalOptions{}); err != nil {
		t.Fatal(err)
	}
	if got := out.String(); strings.Contains(got, "first defect") || !strings.Contains(got, "test again") {
		t.Errorf("want advice that names no defect, got:\n%s", got)
	}
}
