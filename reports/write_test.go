package reports

import (
	"bytes"
	"errors"
	"fmt"
	"image/png"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/lockchaos/simrun/internal/dev/reporttest"
	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/report"
	"github.com/lockchaos/simrun/internal/report/evidence"
	"github.com/lockchaos/simrun/reports/results"
)

// brokenAt reports whether the cell whose history is in a folder has a violation.
func brokenAt(r Results, dir string) bool {
	for _, sc := range r.Scenarios {
		for _, s := range sc.Strategies {
			if path.Dir(s.History) == dir {
				return s.FirstViolation != nil
			}
		}
	}
	return false
}

func TestWrite(t *testing.T) {
	dir := t.TempDir()
	r := reporttest.Results(t, dir, "expiry", "gc-pause")
	paths, err := Write(dir, r)
	if err != nil {
		t.Fatal(err)
	}
	var want []string
	for _, name := range Files(r) {
		if !strings.HasPrefix(path.Base(name), "spacetime.") || brokenAt(r, path.Dir(name)) {
			want = append(want, filepath.Join(dir, filepath.FromSlash(name)))
		}
	}
	if d := cmp.Diff(want, paths); d != "" {
		t.Errorf("the files written are not those of Files (-want +got):\n%s", d)
	}
	charts, traces := 0, 0
	for _, path := range paths {
		b, err := os.ReadFile(path)
		if err != nil || len(b) == 0 {
			t.Errorf("%s holds %d bytes: %v", path, len(b), err)
		}
		if filepath.Base(path) == "trace.json" {
			traces++
		}
		if filepath.Ext(path) != ".png" {
			continue
		}
		charts++
		if name := filepath.Base(path); name != ViolationsFile && (name == HeatMapFile || name == BrokenFile) != (filepath.Dir(path) == dir) {
			t.Errorf("%s is not in its scenario's folder", path)
		}
		c, err := png.DecodeConfig(bytes.NewReader(b))
		if err != nil || c.Width < 1200 || c.Width > 1600 || c.Height > 1400 || c.Height < 200 {
			t.Errorf("%s is %d × %d: %v", path, c.Width, c.Height, err)
		}
	}
	if charts != 21 || traces != 12 {
		t.Errorf("%d charts and %d traces, want 21 and 12", charts, traces)
	}
	if left, err := filepath.Glob(filepath.Join(dir, ".*")); err != nil || len(left) > 0 {
		t.Errorf("temporary files are left: %v %v", left, err)
	}
}

// The same results must give the same bytes, in every file.
func TestWriteIsDeterministic(t *testing.T) {
	files := func() map[string]string {
		dir := t.TempDir()
		if _, err := Write(dir, reporttest.WithMisfits(t, dir, "gc-pause")); err != nil {
			t.Fatal(err)
		}
		out := map[string]string{}
		err := filepath.WalkDir(dir, func(path string, d os.DirEntry, err error) error {
			if err != nil || d.IsDir() {
				return err
			}
			b, err := os.ReadFile(path)
			out[strings.TrimPrefix(path, dir)] = strings.ReplaceAll(string(b), dir, "") // junit.xml names it
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
		return out
	}
	first, second := files(), files()
	for name, text := range first {
		if second[name] != text {
			t.Errorf("%s differs between two writings", name)
		}
	}
}

// A missing or truncated history does not hide the other runs.
func TestWriteWithDamagedHistories(t *testing.T) {
	dir := t.TempDir()
	r := reporttest.Results(t, dir, "expiry")
	if err := os.Remove(filepath.Join(dir, "expiry", "token", "history.jsonl")); err != nil {
		t.Fatal(err)
	}
	h, events := reporttest.ToyHistory("expiry", reporttest.ToyLocks[0])
	reporttest.WriteHistory(t, filepath.Join(dir, "expiry", "naive", "history.jsonl"), h, events[:60])
	_, err := report.Write(t.Context(), dir, r, report.Options{})
	if !errors.Is(err, os.ErrNotExist) || !errors.Is(err, history.ErrTruncated) {
		t.Errorf("got %v", err)
	}
	b, err := os.ReadFile(filepath.Join(dir, ReportFile))
	if err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{`data-strategy="token"`, `data-strategy="fenced"`, `data-violation="stale-write"`} {
		if !bytes.Contains(b, []byte(want)) {
			t.Errorf("the report lacks %s", want)
		}
	}
}

// If many files fail, the error stays short and the other files are written.
func TestWriteSaysBrieflyWhatItCannot(t *testing.T) {
	dir := t.TempDir()
	r := reporttest.Results(t, dir, "expiry")
	for _, name := range []string{ResultsFile, JUnitFile, "timeline.png", "time.png", "waits.png"} {
		if err := os.Mkdir(filepath.Join(dir, name), 0o755); err != nil {
			t.Fatal(err)
		}
	}
	paths, err := Write(dir, r)
	if err == nil || strings.Contains(err.Error(), "\n") || !strings.Contains(err.Error(), ResultsFile) || !strings.HasSuffix(err.Error(), "; and 2 more such errors") {
		t.Errorf("error %v", err)
	}
	if !slices.Contains(paths, filepath.Join(dir, ReportFile)) || slices.Contains(paths, filepath.Join(dir, ResultsFile)) {
		t.Errorf("wrote %v", paths)
	}
}

func TestLoadRefusesPathsOutside(t *testing.T) {
	r := results.Results{Version: 1, Scenarios: []results.Scenario{{Name: "x", Strategies: []results.Strategy{{Name: "y", History: "../../etc/passwd"}}}}}
	if _, err := evidence.Load(t.TempDir(), r); !errors.Is(err, ErrResults) {
		t.Errorf("got %v, want ErrResults", err)
	}
}

func TestWriteToAFolderThatCannotBe(t *testing.T) {
	file := filepath.Join(t.TempDir(), "file")
	if err := os.WriteFile(file, nil, 0o644); err != nil {
		t.Fatal(err)
	}
	if _, err := Write(filepath.Join(file, "dir"), results.Results{}); err == nil {
		t.Error("no error")
	}
}

// Texts come from scenario files and from the lock under test: none of them
// may become markup or script.
func TestHTMLEscapesEveryText(t *testing.T) {
	const evil = `</noscript></svg></script><script>alert(1)</script><img src=x onerror=alert(1)>"'&`
	dir := t.TempDir()
	r := reporttest.WithMisfits(t, dir, "gc-pause", "expiry")
	sc := &r.Scenarios[0]
	h, events := reporttest.ToyHistory("gc-pause", reporttest.ToyLocks[0])
	for i := range events {
		events[i].Detail = evil
	}
	reporttest.WriteHistory(t, filepath.Join(dir, "gc-pause", "naive", "history.jsonl"), h, events)
	sc.Name, sc.Summary, sc.Source, sc.Faults, sc.File = evil, evil, evil, []string{evil}, evil
	s := &sc.Strategies[0]
	s.Name, s.Summary, s.UnknownReason = evil, evil, evil
	s.UnknownRuns = 1
	s.FirstViolation.Property, s.FirstViolation.Replay = evil, evil
	s.FirstViolation.Violation.Text = evil
	s.Mismatches = []results.Mismatch{{Property: evil, Want: evil, Got: evil, Replay: evil}}
	s.Findings = []results.Finding{{Class: evil, Detail: evil, Stack: evil, Replay: evil}}
	var out bytes.Buffer
	if err := HTML(&out, dir, r); err != nil {
		t.Fatal(err)
	}
	for _, bad := range []string{"<script>alert", "<img src=x", "ZgotmplZ"} {
		if strings.Contains(out.String(), bad) {
			t.Errorf("the report contains %q", bad)
		}
	}
}

// The page makes no network request.
func TestHTMLIsSelfContained(t *testing.T) {
	dir := t.TempDir()
	var out bytes.Buffer
	if err := HTML(&out, dir, reporttest.Results(t, dir, "expiry")); err != nil {
		t.Fatal(err)
	}
	text := strings.ReplaceAll(out.String(), "http://www.w3.org/2000/svg", "")
	for _, bad := range []string{"http://", "https://", "@import", " src=", "url(//"} {
		if i := strings.Index(text, bad); i >= 0 {
			t.Errorf("the report contains %q: …%s", bad, text[i:min(len(text), i+60)])
		}
	}
}

// busyHistory is a long run: commands, renewals and sections without end.
func busyHistory(scenario, strategy string, events int) (history.Header, []history.Event) {
	h, all := reporttest.ToyHistory(scenario, reporttest.ToyLock{Name: strategy})
	all = all[:len(all)-1]
	round := all
	for len(all) < events {
		last := all[len(all)-1].At
		for _, e := range round {
			e.At += last
			e.Seq = len(all) + 1
			all = append(all, e)
		}
	}
	all = all[:events-1]
	return h, append(all, history.Event{Seq: events, At: all[events-2].At, Kind: history.End})
}

func TestReportSize(t *testing.T) {
	for _, tc := range []struct {
		name              string
		scenarios, events int
		most              int
	}{
		{"expiry", 1, 1500, 1 << 20},
		{"one with long runs", 1, 6000, 1 << 20},
		{"all", testneeds.Size(3, 14), 1500, testneeds.Size(3*(400<<10), 5<<20)}, // only a few scenarios have the locks' timeline
	} {
		t.Run(tc.name, func(t *testing.T) {
			if tc.name != "expiry" {
				testneeds.OnlyAtNight(t)
			}
			dir := t.TempDir()
			var names []string
			for i := range tc.scenarios {
				names = append(names, fmt.Sprintf("scenario-%d", i))
			}
			r := reporttest.Results(t, dir, names...)
			for _, sc := range r.Scenarios {
				for i := range sc.Strategies {
					s := &sc.Strategies[i]
					h, events := busyHistory(sc.Name, s.Name, tc.events)
					reporttest.WriteHistory(t, filepath.Join(dir, s.History), h, events)
					s.FirstViolation = &results.FirstViolation{Seed: 1, Property: "stale-write", Violation: reporttest.JudgeToy(h, events).Violations[1]}
				}
			}
			var out bytes.Buffer
			if err := HTML(&out, dir, r); err != nil {
				t.Fatal(err)
			}
			t.Logf("%d bytes", out.Len())
			if out.Len() > tc.most {
				t.Errorf("%d bytes, want at most %d", out.Len(), tc.most)
			}
		})
	}
}

// The page of a run that ended early says at its top what was not run.
func TestHTMLNamesWhatWasNotRun(t *testing.T) {
	dir := t.TempDir()
	var out bytes.Buffer
	if err := HTML(&out, dir, reporttest.EndedEarly(t, dir)); err != nil {
		t.Fatal(err)
	}
	top, _, _ := strings.Cut(out.String(), "</header>")
	for _, want := range []string{"Not started: gc-pause, standby", "Incomplete: expiry (watchdog 40 of 100, capped 0 of 100)", `data-guarantee="unknown"`} {
		if !strings.Contains(top, want) {
			t.Errorf("the head of the page lacks %q", want)
		}
	}
}

// A chart that would be empty is not drawn, neither as a picture nor on the page,
// and an earlier run's file of that name is removed.
func TestEmptyChartsAreNotWritten(t *testing.T) {
	dir := t.TempDir()
	old := filepath.Join(dir, "timeline.png")
	if err := os.WriteFile(old, nil, 0o644); err != nil {
		t.Fatal(err)
	}
	r := Results{Version: 1, Scenarios: []results.Scenario{{Name: "x", Strategies: []results.Strategy{
		{Name: "a", Runs: 3, Guarantee: results.Holds, InsideMS: 70, WaitCDF: make([]float64, 101)},
	}}}}
	paths, err := Write(dir, r)
	if err != nil {
		t.Fatal(err)
	}
	for _, p := range paths {
		if filepath.Ext(p) == ".png" {
			t.Errorf("%s is written", p)
		}
	}
	if _, err := os.Stat(old); !os.IsNotExist(err) {
		t.Errorf("a chart of an earlier run is left: %v", err)
	}
	page, err := os.ReadFile(filepath.Join(dir, ReportFile))
	if err != nil || bytes.Contains(page, []byte("<figure")) {
		t.Errorf("the page has an empty figure: %v", err)
	}
	for _, name := range []string{"waits.png", "time.png", "timeline.png"} {
		if !slices.Contains(Files(r), name) {
			t.Errorf("Files does not list %s, which may be written", name)
		}
	}
}
