//go:build ci

package reports

import (
	"path/filepath"
	"slices"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/reporttest"
	"github.com/lockchaos/simrun/internal/report"
)

func TestPageLeadsToEveryFile(t *testing.T) {
	for _, names := range [][]string{{"expiry"}, {"expiry", "gc-pause"}} {
		dir := t.TempDir()
		r := reporttest.Results(t, dir, names...)
		written, err := Write(dir, r)
		if err != nil {
			t.Fatal(err)
		}
		got := links(t, filepath.Join(dir, ReportFile))
		for _, path := range written {
			if rel, _ := filepath.Rel(dir, path); rel != ReportFile && rel != BrokenFile {
				mustLead(t, got, filepath.ToSlash(rel))
			}
		}
		mustLead(t, got, "expiry/naive/history.jsonl", "#main")
	}
}

func TestPagesOfBothModesLeadToEachOther(t *testing.T) {
	dir := t.TempDir()
	for _, name := range []string{"sim", "live"} {
		side := filepath.Join(dir, name)
		if _, err := report.Write(t.Context(), side, reporttest.Results(t, side, "expiry", "gc-pause"), report.Options{}); err != nil {
			t.Fatal(err)
		}
		if got := links(t, filepath.Join(side, ReportFile)); slices.Contains(got, "../agreement.html") {
			t.Error("a page leads up to what is not there yet")
		}
	}
	a := reporttest.TwoWorlds()
	a.Cells[2].History = "live/expiry/naive/history.jsonl"
	if err := WriteAgreement(dir, a, "sim", "live", "again"); err != nil {
		t.Fatal(err)
	}
	mustLead(t, links(t, filepath.Join(dir, AgreementPage)), "sim/report.html", "live/report.html", AgreementFile,
		"live/report.html#expiry--naive", "live/expiry/naive/history.jsonl")
	for _, name := range []string{"sim", "live"} {
		mustLead(t, links(t, filepath.Join(dir, name, ReportFile)), "../agreement.html", "results.json", "expiry/naive/history.jsonl")
	}
}
