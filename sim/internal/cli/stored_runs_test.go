package cli

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/reporttest"
	"github.com/lockchaos/simrun/internal/report/store"
	"github.com/lockchaos/simrun/reports"
	"github.com/lockchaos/simrun/reports/results"
)

// The golden files of reports and of sim/internal/gotest are made from these runs, so update them afterwards.
func TestRecordStoredRuns(t *testing.T) {
	if !*reporttest.Update {
		t.Skip("runs with -update")
	}
	for _, run := range reporttest.StoredRuns {
		t.Run(run.Name, func(t *testing.T) {
			dir := t.TempDir()
			if out, code := outputOf(t, reporttest.StoredDir(), run.Args+" -q -no-png -out "+dir); code != run.Exit {
				t.Fatalf("exit code %d, want %d:\n%s", code, run.Exit, out)
			}
			r, err := reports.Read(dir)
			must(t, err)
			// Fixed times keep an unchanged run out of the diff.
			r.Made = &results.Made{Simrun: "v1.0.0", Command: "simrun " + run.Args, Date: "2026-01-02T03:04:05Z"}
			r.WallSeconds = 1
			must(t, os.RemoveAll(run.Dir()))
			must(t, os.MkdirAll(run.Dir(), 0o755))
			for _, sc := range r.Scenarios {
				for i := range sc.Strategies {
					cell := &sc.Strategies[i]
					cell.WallSeconds = 0
					if len(r.Scenarios) > 1 || cell.History == "" { // only the output of one scenario reads histories
						cell.History, cell.HistorySeed = "", 0
						continue
					}
					copyFile(t, filepath.Join(dir, cell.History), filepath.Join(run.Dir(), cell.History))
				}
			}
			must(t, store.WriteJSON(filepath.Join(run.Dir(), reports.ResultsFile), r))
		})
	}
}

func copyFile(t *testing.T, from, to string) {
	t.Helper()
	content, err := os.ReadFile(from)
	must(t, err)
	must(t, os.MkdirAll(filepath.Dir(to), 0o755))
	must(t, os.WriteFile(to, content, 0o644))
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
