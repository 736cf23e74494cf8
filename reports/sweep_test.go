package reports

import (
	"bytes"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/reporttest"
	"github.com/lockchaos/simrun/internal/report/wording"
	"github.com/lockchaos/simrun/reports/results"
)

func TestTerminalOfASweep(t *testing.T) {
	var out bytes.Buffer
	if err := Terminal(&out, reporttest.Swept(t, t.TempDir(), 2), TerminalOptions{Width: 100, Exit: true}); err != nil {
		t.Fatal(err)
	}
	reporttest.Golden(t, "terminal-sweep.txt", out.Bytes())
}

func TestFolderOfASweep(t *testing.T) {
	dir := t.TempDir()
	r := reporttest.Swept(t, dir, 1)
	r.Scenarios[1].Strategies[0].History = ""
	written, err := Write(dir, r)
	if err != nil {
		t.Fatal(err)
	}
	mustLead(t, links(t, filepath.Join(dir, ReportFile)), SweepFile)
	for _, path := range written {
		name, _ := filepath.Rel(dir, path)
		if strings.HasPrefix(name, "sweep-keys") || slices.Contains([]string{HeatMapFile, BrokenFile, ViolationsFile}, name) {
			t.Errorf("a sweep alone has %s", name)
		}
	}
}

func TestEachSweptLockHasAPicture(t *testing.T) {
	r := Results{Sweeps: []results.Sweep{{Strategy: "token"}, {Strategy: "../locks/Mine.yaml"}, {Strategy: "locks/mine.yml"}, {Strategy: "锁"}}}
	got := slices.DeleteFunc(Files(r), func(name string) bool { return !strings.HasPrefix(name, "sweep") })
	if want := []string{"sweep-token.png", "sweep-locks-mine.png", "sweep-locks-mine-2.png", "sweep-lock.png"}; !slices.Equal(got, want) {
		t.Errorf("the pictures are %q, want %q", got, want)
	}
}

func TestPageHasTheSweepBesideAnyScenarios(t *testing.T) {
	for _, names := range [][]string{nil, {"expiry"}, {"expiry", "gc-pause"}} {
		dir := t.TempDir()
		r := reporttest.Results(t, dir, names...)
		r.Sweeps = reporttest.Swept(t, t.TempDir(), 1).Sweeps
		page := readReport(t, dir, r)
		if strings.Count(page, `<section class="sweep"`) != 1 || !strings.Contains(page, wording.SweepBound(r.Sweeps[0])) {
			t.Errorf("beside %q, the page does not have the sweep once, with its bound", names)
		}
		if strings.Contains(page, "<img") {
			t.Errorf("beside %q, a step has become markup", names)
		}
		links(t, filepath.Join(dir, ReportFile))
	}
}

func TestSeedsAddLittleToThePage(t *testing.T) {
	size := func(seeds uint64) int {
		dir := t.TempDir()
		return len(readReport(t, dir, reporttest.Swept(t, dir, seeds)))
	}
	if each := (size(102) - size(2)) / 100; each > 300 {
		t.Errorf("a seed whose runs are like those of the others takes %d bytes", each)
	}
}

// The headline and the JUnit case of a sweep never look better than the verdict.
func TestSweepFollowsTheVerdict(t *testing.T) {
	for _, tt := range []struct {
		name     string
		change   func(*Results)
		headline results.Guarantee
		junit    string
	}{
		{"defect", func(*Results) {}, results.Broken, "<failure"},
		{"sound", func(r *Results) { r.Verdict, r.Scenarios, r.Sweeps[0].Defects = results.Pass, nil, nil }, results.Holds, "<system-out"},
		{"unknown", func(r *Results) { r.Verdict, r.Scenarios, r.Sweeps[0].Defects = results.Unknown, nil, nil }, results.Unclear, "<error"},
		{"nothing tried", func(r *Results) { *r = Results{Verdict: results.Pass, Sweeps: []results.Sweep{{Strategy: "token"}}} }, results.Unclear, "<skipped"},
		{"defect of another seed", func(r *Results) { r.Sweeps[0].Defects, r.Sweeps[0].Workloads = nil, r.Sweeps[0].Workloads[:1] }, results.Broken, "<system-out"},
	} {
		r := reporttest.Swept(t, t.TempDir(), 2)
		tt.change(&r)
		if g, said := wording.Headline(r); g != tt.headline {
			t.Errorf("%s: the headline %q is %s, want %s", tt.name, said, g, tt.headline)
		}
		var out bytes.Buffer
		if err := JUnit(&out, r); err != nil {
			t.Fatal(err)
		}
		_, body, _ := strings.Cut(out.String(), `<testcase name="token" classname="sweep" time="0.000">`)
		if !strings.HasPrefix(strings.TrimSpace(body), tt.junit) || !strings.Contains(body, wording.SweepBound(r.Sweeps[0])) {
			t.Errorf("%s: the case of the sweep is %q, want %s and the bound", tt.name, body, tt.junit)
		}
	}
}
