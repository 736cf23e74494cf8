package reports

import (
	"bytes"
	"fmt"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/reporttest"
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
