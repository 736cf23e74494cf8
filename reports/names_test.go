package reports

import (
	"errors"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/reporttest"
	"github.com/lockchaos/simrun/internal/report"
	"github.com/lockchaos/simrun/internal/report/store"
	"github.com/lockchaos/simrun/reports/results"
)

// textsOf writes a result folder. It returns the files by name, and the output as "terminal".
func textsOf(t *testing.T, dir string, r Results) map[string]string {
	t.Helper()
	var out strings.Builder
	files, err := report.Write(t.Context(), dir, r, report.Options{})
	if err := errors.Join(err, Terminal(&out, r, TerminalOptions{Dir: dir})); err != nil {
		t.Fatal(err)
	}
	texts := map[string]string{"terminal": out.String()}
	for _, file := range files {
		b, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		texts[filepath.Base(file)] = string(b)
	}
	return texts
}

func TestWorkerIsNotCalledByItsReferenceLock(t *testing.T) {
	both := t.TempDir()
	dir := filepath.Join(both, "live")
	r := reporttest.Alone(reporttest.WithMisfits(t, dir, "expiry"), 0)
	r.Setup = &results.Setup{Worker: "node worker.js"}
	r.Scenarios[0].Strategies[0].Summary = "SET NX PX, plain DEL"
	texts := textsOf(t, dir, r)
	if err := WriteAgreement(both, reporttest.TwoWorlds(), "live"); err != nil {
		t.Fatal(err)
	}
	page, err := os.ReadFile(filepath.Join(both, AgreementPage))
	if err != nil {
		t.Fatal(err)
	}
	texts[AgreementPage] = string(page)
	for name, wants := range map[string][]string{
		"terminal":      {"✗ worker (like naive) is broken", "! worker (like naive): stuck is expected", "-strategy naive -seed 1"},
		ReportFile:      {"worker (like naive) is broken", `id="expiry--worker-like-naive"`},
		AgreementPage:   {"live/report.html#expiry--worker-like-naive"},
		"timeline.svg":  {"lock worker (like naive).", "The lock: node worker.js."},
		"spacetime.svg": {"lock worker (like naive), seed 1"},
		JUnitFile:       {`<testcase name="naive"`, "worker (like naive): node worker.js", "[[ATTACHMENT|"},
		ResultsFile:     {`"name": "naive"`, `"text": "naive: stuck`},
	} {
		for _, want := range wants {
			if !strings.Contains(texts[name], want) {
				t.Errorf("%s lacks %q", name, want)
			}
		}
	}
}

func TestAdviceFitsALockWithItsOwnServer(t *testing.T) {
	dir := t.TempDir()
	r := reporttest.Alone(reporttest.Results(t, dir, "expiry"), 0)
	s := &r.Scenarios[0].Strategies[0]
	h, events := reporttest.ToyHistory("expiry", reporttest.ToyLocks[0])
	h.OwnServer = true
	reporttest.WriteHistory(t, filepath.Join(dir, s.History), h, events)
	for _, tc := range []struct{ cure, inherent, property, want string }{
		{"watchdog", "", "stuck", "a renewed lease avoids this"},
		{"", "inherent to leases, but watchdog keeps it to overlap", "overlap", "a renewed lease writes no wrong data"},
		{"watchdog", "", "no-lease", "only if the server has granted the key"},
	} {
		if tc.property == "no-lease" {
			s.Explained = []results.Explanation{{Property: tc.property, Causes: []results.Cause{{Name: "enters-without-grant", Kind: "defect"}}}}
		}
		s.AvoidableBy, s.Inherent, s.Violations[tc.property] = tc.cure, tc.inherent, results.Breach{Count: 1, Runs: 1}
		if err := store.WriteJSON(filepath.Join(dir, ResultsFile), r); err != nil {
			t.Fatal(err)
		}
		stored, err := Read(dir)
		if err != nil {
			t.Fatal(err)
		}
		texts := textsOf(t, dir, stored)
		delete(texts, ResultsFile)
		texts[ReportFile], _, _ = strings.Cut(texts[ReportFile], "<script>")
		for name, got := range texts {
			if wrong := regexp.MustCompile(`Redis|watchdog`).FindString(got); wrong != "" {
				t.Errorf("%s: %s mentions %s", tc.property, name, wrong)
			}
			if name != store.TraceFile && name != SARIFFile && !strings.Contains(got, tc.want) {
				t.Errorf("%s lacks %q", name, tc.want)
			}
		}
	}
}

func TestThePageKeepsTheSpellingOfALocksName(t *testing.T) {
	r, err := Read(reporttest.StoredRun{Name: "spec-fails"}.Dir())
	if err != nil {
		t.Fatal(err)
	}
	page := textsOf(t, t.TempDir(), r)["report.html"]
	if !strings.Contains(page, `class="outcome">plain.yaml `) || strings.Contains(page, "Plain.yaml") {
		t.Error("the page does not call the lock plain.yaml")
	}
}
