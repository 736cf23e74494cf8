package reports

import (
	"bytes"
	"html"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/reporttest"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/reports/results"
)

var hrefOf = regexp.MustCompile(` href="([^"]*)"`)

// links returns the targets of a page's links, and fails if a target does not exist.
func links(t *testing.T, page string) []string {
	t.Helper()
	b, err := os.ReadFile(page)
	if err != nil {
		t.Fatal(err)
	}
	var out []string
	for _, m := range hrefOf.FindAllStringSubmatch(string(b), -1) {
		to := html.UnescapeString(m[1])
		if to == "data:," {
			continue
		}
		out = append(out, to)
		u, err := url.Parse(to)
		if err != nil || u.IsAbs() || strings.HasPrefix(u.Path, "/") {
			t.Errorf("%s is not relative: %v", to, err)
			continue
		}
		target := page
		if u.Path != "" {
			target = filepath.Join(filepath.Dir(page), filepath.FromSlash(u.Path))
		}
		text, err := os.ReadFile(target)
		switch {
		case err != nil:
			t.Errorf("%s leads to %s, which does not exist", filepath.Base(page), to)
		case u.Fragment != "" && !bytes.Contains(text, []byte(` id="`+html.EscapeString(u.Fragment)+`"`)):
			t.Errorf("%s leads to %s, and there is no such place", filepath.Base(page), to)
		}
	}
	return out
}

func mustLead(t *testing.T, got []string, want ...string) {
	t.Helper()
	for _, w := range want {
		if !slices.Contains(got, w) {
			t.Errorf("the page does not lead to %s", w)
		}
	}
}

// The page links neither to missing files nor to the files of an earlier run.
func TestPageLeadsNowhereElse(t *testing.T) {
	dir := t.TempDir()
	r := reporttest.Results(t, dir, "expiry")
	s := &r.Scenarios[0].Strategies[0]
	s.FirstViolation = nil
	if err := os.Rename(filepath.Join(dir, "expiry"), filepath.Join(dir, "a:b #1?")); err != nil {
		t.Fatal(err)
	}
	for i := range r.Scenarios[0].Strategies {
		s := &r.Scenarios[0].Strategies[i]
		s.History = strings.Replace(s.History, "expiry/", "a:b #1?/", 1)
	}
	if _, err := Write(dir, r); err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"waits.png", "a:b #1?/token/trace.json"} {
		if err := os.Remove(filepath.Join(dir, name)); err != nil {
			t.Fatal(err)
		}
	}
	for _, name := range []string{"other.png", "../" + AgreementPage} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(`<a href="other/report.html">`), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	got := links(t, writeReport(t, dir, r))
	mustLead(t, got, "./a:b%20%231%3F/token/history.jsonl")
	for _, to := range got {
		if strings.Contains(to, "other") || strings.Contains(to, "waits") || strings.Contains(to, "token/trace") || strings.Contains(to, "agreement") {
			t.Errorf("the page leads to %s", to)
		}
	}
}

func TestPageSaysWhatMadeIt(t *testing.T) {
	dir := t.TempDir()
	r := reporttest.Results(t, dir, "expiry", "gc-pause")
	r.Made = &results.Made{Simrun: "v1.2.3", Command: "simrun -scenario all", Date: "2026-12-03T11:05:00+01:00"}
	r.Scenarios[0].Story = "A works <b>too</b> long."
	page := readReport(t, dir, r)
	for _, want := range []string{
		"simrun v1.2.3", "3 December 2026, 10:05 UTC", "<code>simrun -scenario all</code>", "A works &lt;b&gt;too&lt;/b&gt; long.",
		"100 runs per scenario, in virtual time",
	} {
		if !strings.Contains(page, want) {
			t.Errorf("the page lacks %q", want)
		}
	}
	r.Made, r.Scenarios[0].Story = nil, ""
	if page := readReport(t, dir, r); strings.Contains(page, "Made by") || strings.Contains(page, `class="story"`) {
		t.Error("an old file says nothing of that, and the page makes it up")
	}
}

// An unknown count is not shown as 0, and no count of a broken lock is green.
func TestPageNeverPraisesWhatIsNotKnown(t *testing.T) {
	dir := t.TempDir()
	r := reporttest.Results(t, dir, "expiry")
	r.Scenarios[0].Strategies = r.Scenarios[0].Strategies[1:3]
	broken, unclear := &r.Scenarios[0].Strategies[0], &r.Scenarios[0].Strategies[1]
	*unclear = results.Strategy{
		Name: "watchdog", Verdict: results.Unknown, Guarantee: results.Unclear, Runs: 100, UnknownRuns: 100,
		Expected: map[string]string{"overlap": "none", "aborted": "none"},
	}
	broken.JudgeGuarantee(true)
	page := readReport(t, dir, r)
	column := func(i int) (all string) {
		_, table, _ := strings.Cut(page, `<table class="compare">`)
		table, _, _ = strings.Cut(table, "</table>")
		for row := range strings.SplitSeq(table, "</tr>") {
			if cells := strings.Split(row, "<td"); len(cells) > i {
				all += cells[i]
			}
		}
		return all
	}
	if text := column(2); strings.Contains(strings.Replace(text, ">0 sections", "", 1), ">0") || strings.Contains(text, "safe") || strings.Contains(text, "as expected") || !strings.Contains(text, ">?") {
		t.Errorf("an unknown lock is shown as %s", text)
	}
	if text := column(1); strings.Contains(text, " safe") || strings.Contains(text, "✓") {
		t.Errorf("a broken lock is shown as %s", text)
	}
	if strings.Contains(page, "watchdog: ok") || !strings.Contains(page, "watchdog: unknown") {
		t.Error("an unknown lock is not shown as unknown")
	}
}

func readReport(t *testing.T, dir string, r Results) string {
	t.Helper()
	b, err := os.ReadFile(writeReport(t, dir, r))
	if err != nil {
		t.Fatal(err)
	}
	return string(b)
}

// A property that is not judged is shown neither as 0 nor as unknown.
func TestNotJudgedIsNoPraise(t *testing.T) {
	dir := t.TempDir()
	var page bytes.Buffer
	if err := HTML(&page, dir, reporttest.BySections(t, dir)); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{
		`<td class="num">–<span class="hidden"> not judged</span></td>`,
		"Not judged: stale-write, lost-update,",
	} {
		if !strings.Contains(page.String(), want) {
			t.Errorf("the page lacks %q", want)
		}
	}
}

// A violation about which the scenario has no expectation is not shown as expected.
func TestCellWithoutExpectation(t *testing.T) {
	dir := t.TempDir()
	var out bytes.Buffer
	if err := HTML(&out, dir, reporttest.Results(t, dir, "expiry")); err != nil {
		t.Fatal(err)
	}
	for strategy, want := range map[string]string{"naive": "expected", "token": "no expectation"} {
		_, cell, _ := strings.Cut(out.String(), `<details class="cell" id="expiry--`+strategy+`"`)
		cell, _, _ = strings.Cut(cell, "</details>")
		if tag := `<span class="asked">` + want + `</span>`; !strings.Contains(cell, tag) {
			t.Errorf("the cell of %s lacks %s: %s", strategy, tag, cell)
		}
	}
}

func TestPageExplainsResultsWithoutHarm(t *testing.T) {
	dir := t.TempDir()
	r := reporttest.Results(t, dir, "expiry")
	locks := r.Scenarios[0].Strategies
	locks[2].Guarantee, locks[2].NotApplicable = results.NotApplicable, "the lock never subscribes"
	locks[3].Guarantee, locks[3].Verdict, locks[3].UnknownReason = results.Unclear, results.Unknown, "no client had to wait"
	varies := []results.Finding{{Class: check.NotDeterministic, Count: 1}}
	locks[4].Findings, locks[5].Findings = varies, varies
	got := readReport(t, dir, r)
	for _, want := range []string{"watchdog: does not apply", "the lock never subscribes", "capped: unknown", "no client had to wait", "fenced: ok", results.Repeatable} {
		if n := strings.Count(got, want); n != 1 {
			t.Errorf("the page has %q %d times, want once", want, n)
		}
	}
}
