//go:build ci

package cli

import (
	"io/fs"
	"os"
	"path/filepath"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/lockchaos/simrun/internal/dev/reporttest"
	"github.com/lockchaos/simrun/internal/report/store"
	"github.com/lockchaos/simrun/reports"
	"github.com/lockchaos/simrun/reports/results"
)

// The golden files of reports and of sim/internal/gotest are made from these runs, so update them afterwards.
func TestStoredRunsAreCurrent(t *testing.T) {
	for _, run := range reporttest.StoredRuns {
		t.Run(run.Name, func(t *testing.T) { checkStoredRun(t, run, run.Dir()) })
	}
}

// checkStoredRun repeats a run, and compares it with a folder. With -update, it rewrites the folder.
func checkStoredRun(t *testing.T, run reporttest.StoredRun, stored string) {
	dir, now := t.TempDir(), t.TempDir()
	if out, code := outputOf(t, reporttest.StoredDir(), run.Args+" -q -no-png -out "+dir); code != run.Exit {
		t.Fatalf("exit code %d, want %d:\n%s", code, run.Exit, out)
	}
	r, err := reports.Read(dir)
	must(t, err)
	// Fixed times keep an unchanged run out of the diff.
	r.Made = &results.Made{Simrun: "v1.0.0", Command: "simrun " + run.Args, Date: "2026-01-02T03:04:05Z"}
	r.WallSeconds = 1
	for _, sc := range r.Scenarios {
		for i := range sc.Strategies {
			cell := &sc.Strategies[i]
			cell.WallSeconds = 0
			if len(r.Scenarios) > 1 || cell.History == "" { // only the output of one scenario reads histories
				cell.History, cell.HistorySeed = "", 0
				continue
			}
			copyFile(t, filepath.Join(dir, cell.History), filepath.Join(now, cell.History))
		}
	}
	must(t, store.WriteJSON(filepath.Join(now, reports.ResultsFile), r))
	if *reporttest.Update {
		must(t, os.RemoveAll(stored))
		must(t, os.CopyFS(stored, os.DirFS(now)))
	}
	if diff := cmp.Diff(maskedFiles(t, stored), maskedFiles(t, now)); diff != "" {
		t.Errorf("the stored run is stale; run make generate ARGS=output (-stored +now):\n%s", diff)
	}
}

// maskedFiles returns the text of each file below a folder, by its path.
func maskedFiles(t *testing.T, dir string) map[string]string {
	t.Helper()
	texts := map[string]string{}
	must(t, fs.WalkDir(os.DirFS(dir), ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		content, err := os.ReadFile(filepath.Join(dir, name))
		texts[name] = reporttest.Mask(string(content))
		return err
	}))
	return texts
}

func copyFile(t *testing.T, from, to string) {
	t.Helper()
	content, err := os.ReadFile(from)
	must(t, err)
	must(t, os.MkdirAll(filepath.Dir(to), 0o755))
	must(t, os.WriteFile(to, content, 0o644))
}
