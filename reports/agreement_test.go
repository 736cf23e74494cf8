package reports

import (
	"bytes"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/lockchaos/simrun/internal/dev/reporttest"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/internal/report/page"
	"github.com/lockchaos/simrun/internal/report/store"
	"github.com/lockchaos/simrun/reports/results"
)

func TestAgreementPage(t *testing.T) {
	dir := t.TempDir()
	err := WriteAgreement(dir, reporttest.TwoWorlds(), "sim", "live")
	if err != nil {
		t.Fatal(err)
	}
	if _, err := os.Stat(filepath.Join(dir, AgreementFile)); err != nil {
		t.Error(err)
	}
	b, err := os.ReadFile(filepath.Join(dir, AgreementPage))
	if err != nil {
		t.Fatal(err)
	}
	a, err := ReadAgreement(dir)
	if err != nil {
		t.Fatal(err)
	}
	if d := cmp.Diff(reporttest.TwoWorlds(), a); d != "" {
		t.Errorf("it comes back otherwise than it was written:\n%s", d)
	}
	for _, want := range []string{
		"Virtual and live runs do not fully agree", "66.7 % of 3 cells agree (in 1 of them, runs differ)", "the verdict is fail in virtual time and pass live", "python3 worker.py",
		"23 of 30", "never in virtual time", "&lt;fenced&gt;", "history: live/clock-jump/fenced/history.jsonl",
	} {
		if !strings.Contains(string(b), want) {
			t.Errorf("the page lacks %q", want)
		}
	}
	if strings.Contains(string(b), "<fenced>") {
		t.Error("a name is not escaped")
	}
}

func TestAgreementOfNothing(t *testing.T) {
	var out bytes.Buffer
	if err := page.Agreement(&out, t.TempDir(), results.Agreement{}, nil); err != nil {
		t.Fatal(err)
	}
	if !strings.Contains(out.String(), "There is nothing to compare") {
		t.Error("nothing compared reads as an agreement")
	}
}

func TestReadAgreementIsStrict(t *testing.T) {
	for text, want := range map[string]error{
		"":                        ErrResults,
		"[]":                      ErrResults,
		`{"cells":[]}}`:           ErrResults,
		`{"cells":[],"more":1}`:   ErrResults,
		`{"cells":[{}]}`:          ErrResults,
		`{"version":99}`:          ErrVersion,
		`{"version":1,"cells":0}`: ErrResults,
		`{"cells":[{"scenario":"a","strategy":"b","property":"c","history":"../x"}]}`: ErrResults,
	} {
		dir := t.TempDir()
		if err := os.WriteFile(filepath.Join(dir, AgreementFile), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		if _, err := ReadAgreement(dir); !errors.Is(err, want) {
			t.Errorf("%q: got %v, want %v", text, err, want)
		}
	}
}

// The page and the table can show every file that the decoder accepts.
func FuzzReadAgreement(f *testing.F) {
	var seed bytes.Buffer
	if err := store.Encode(&seed, reporttest.TwoWorlds()); err != nil {
		f.Fatal(err)
	}
	f.Add(seed.Bytes())
	f.Fuzz(func(t *testing.T, b []byte) {
		a, err := store.DecodeAgreement(bytes.NewReader(b))
		if err != nil {
			if !errors.Is(err, ErrResults) && !errors.Is(err, ErrVersion) {
				t.Fatalf("an error of no known sort: %v", err)
			}
			return
		}
		if err := page.Agreement(io.Discard, t.TempDir(), a, nil); err != nil {
			t.Errorf("page: %v", err)
		}
		if err := TerminalAgreement(io.Discard, "results", a); err != nil {
			t.Errorf("table: %v", err)
		}
	})
}

func TestNoLiveEvidenceIsNoDisagreement(t *testing.T) {
	dir := t.TempDir()
	virtual, live := reporttest.Results(t, t.TempDir(), "expiry"), reporttest.Results(t, t.TempDir(), "expiry")
	for i, s := range live.Scenarios[0].Strategies {
		live.Scenarios[0].Strategies[i] = results.Strategy{
			Name: s.Name, Verdict: results.Unknown, Guarantee: results.Unclear, Expectation: results.NotAsked, Runs: 1, UnknownRuns: 1,
			UnknownReason: "the machine stood still for 410 ms", Findings: []results.Finding{{Class: check.Standstill, Count: 1}},
		}
	}
	if _, err := Write(filepath.Join(dir, "live"), live); err != nil {
		t.Fatal(err)
	}
	var out strings.Builder
	if err := page.Agreement(&out, dir, results.Agree(virtual, results.Side{Results: live}), []string{"live"}); err != nil {
		t.Fatal(err)
	}
	for words, want := range map[string]bool{"No live run could be used": true, "410 ms": true, "quieter": true, "do not": false, "that differ": false} {
		if strings.Contains(out.String(), words) != want {
			t.Errorf("the page has %q: %v, want %v", words, !want, want)
		}
	}
}
