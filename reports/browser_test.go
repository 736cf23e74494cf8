//go:build ci

package reports

import (
	"context"
	"fmt"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"github.com/lockchaos/simrun/internal/dev/known"
	"github.com/lockchaos/simrun/internal/dev/reporttest"
	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/scenarios"
)

// patience ends a test that waits for something that never comes. A slow machine needs far less.
const patience = 8 * time.Minute

// browse opens a page in a browser without a network, runs steps, and fails on any
// console message. The page forbids all requests, so a request would cause one.
func browse(t *testing.T, path string, width int64, steps func(ctx context.Context), more ...chromedp.ExecAllocatorOption) {
	t.Helper()
	opts := append(chromedp.DefaultExecAllocatorOptions[:],
		chromedp.ExecPath(testneeds.Browser(t)),
		chromedp.NoSandbox, chromedp.WSURLReadTimeout(patience), chromedp.Flag("disable-component-update", true), chromedp.DisableGPU,
		chromedp.Flag("disable-background-networking", true),
		chromedp.Flag("host-resolver-rules", "MAP * ~NOTFOUND"),
	)
	opts = append(opts, more...)
	bound, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	alloc, cancel := chromedp.NewExecAllocator(bound, opts...)
	defer cancel()
	ctx, cancel := chromedp.NewContext(alloc)
	defer cancel()
	abs, err := filepath.Abs(path)
	if err != nil {
		t.Fatal(err)
	}
	said := chromedp.Console(ctx)
	do(t, ctx, chromedp.EmulateViewport(width, 900), chromedp.Navigate("file://"+abs))
	steps(ctx)
	const last = "the test is over"
	do(t, ctx, evaluate(fmt.Sprintf("console.log(%q) === undefined", last)))
	for m, err := range said {
		if err != nil {
			t.Fatal(err)
		}
		if m.Text == last {
			return
		}
		t.Errorf("the page says: %s", m)
	}
}

func do(t *testing.T, ctx context.Context, steps ...chromedp.Action[chromedp.Void]) {
	t.Helper()
	if err := chromedp.Do(ctx, steps...); err != nil {
		t.Fatal(err)
	}
}

func get[T any](t *testing.T, ctx context.Context, a chromedp.Action[T]) T {
	t.Helper()
	v, err := chromedp.Run(ctx, a)
	if err != nil {
		t.Fatal(err)
	}
	return v
}

// evaluate runs a script for its effect. The script must return a boolean.
func evaluate(script string) chromedp.Action[chromedp.Void] {
	return func(ctx context.Context, target *chromedp.Target) (chromedp.Void, error) {
		_, err := chromedp.Evaluate[bool](script)(ctx, target)
		return chromedp.Void{}, err
	}
}

// until waits for a condition, and fails if it does not come true.
func until(t *testing.T, ctx context.Context, condition string) {
	t.Helper()
	t.Log("waiting for", condition)
	for !get(t, ctx, chromedp.Evaluate[bool](condition)) {
		time.Sleep(100 * time.Millisecond)
	}
}

// press clicks an element of an SVG at its middle, as a pointer would.
func press(selector string) chromedp.Action[chromedp.Void] {
	return evaluate(fmt.Sprintf("(() => { const e = document.querySelector(`%s`), r = e.getBoundingClientRect();"+
		"return e.dispatchEvent(new MouseEvent('click', { bubbles: true, clientX: r.x + r.width / 2, clientY: r.y + r.height / 2 })); })()", selector))
}

// pageOfARun runs scenarios, and returns their page.
func pageOfARun(t *testing.T) string {
	dir := t.TempDir()
	// A page is laid out for many scenarios if it has more than results.FewScenarios.
	names := testneeds.Size("gc-pause,partition,expiry,crash,overrun,hung-holder,pause-before-write,failover,check-then-delete", "all")
	// Two seeds may miss an expected violation, so the exit code does not matter.
	out, err := exec.Command("go", "run", "../cmd/simrun", "-q", "-scenario", names, "-seeds", "2", "-out", dir).CombinedOutput()
	if _, missing := Read(dir); missing != nil {
		t.Fatalf("%v: %s", err, out)
	}
	return filepath.Join(dir, ReportFile)
}

// pageOfKnownResults writes the page of -scenario all from known results and toy histories, which costs little.
func pageOfKnownResults(t *testing.T) string {
	dir := t.TempDir()
	r := reporttest.Results(t, dir, "gc-pause")
	toys := r.Scenarios[0].Strategies
	r.Scenarios = nil
	for _, s := range scenarios.Builtin() {
		sc := results.Scenario{Name: s.Name, Summary: s.Summary}
		for _, cell := range toys {
			cell.Violations = map[string]results.Breach{}
			breached, _ := known.Violations(s.Name, cell.Name)
			for property := range breached {
				cell.Violations[property] = results.Breach{Count: 1, Runs: 1}
			}
			if cell.JudgeGuarantee(true); len(breached) == 0 {
				cell.FirstViolation, cell.History = nil, ""
			}
			sc.Strategies = append(sc.Strategies, cell)
		}
		r.Scenarios = append(r.Scenarios, sc)
	}
	return writeReport(t, dir, r)
}

// The page of all scenarios loads small, shows a violation first, and builds the rest on demand.
func TestAllScenariosInBrowser(t *testing.T) {
	t.Run("known results", func(t *testing.T) { checkPageOfScenarios(t, pageOfKnownResults(t)) })
	t.Run("a run", func(t *testing.T) { checkPageOfScenarios(t, pageOfARun(t)) })
}

func checkPageOfScenarios(t *testing.T, path string) {
	browse(t, path, 1400, func(ctx context.Context) {
		atMost := func(what string, most int, script string) {
			t.Helper()
			got := get(t, ctx, chromedp.Evaluate[int](script))
			if t.Logf("%s: %d", what, got); got <= 0 || got > most {
				t.Errorf("%s: %d, want at most %d", what, got, most)
			}
		}
		bottom := func(selector string) string {
			return fmt.Sprintf("Math.ceil(document.querySelector(%q).getBoundingClientRect().bottom)", selector)
		}
		atMost("nodes, with text nodes", 3000, `document.evaluate("count(//node())", document).numberValue`)
		atMost("end of the picture and first step at 1400 px", 900, bottom(".worst .damage ~ * .step"))
		do(t, ctx, chromedp.EmulateViewport(420, 900))
		atMost("end of the picture, steps and damage at 420 px", 1850, bottom(".worst .cost"))
		atMost("width at 420 px", 420, "document.documentElement.scrollWidth")

		do(t, ctx, chromedp.Focus("input[type=search]"), evaluate(`document.execCommand("insertText", false, "partition guarded")`))
		const shown = `[...document.querySelectorAll(".scenario:not([hidden]) .cell:not([hidden])")].map((c) => c.id).join()`
		if got := get(t, ctx, chromedp.Evaluate[string](shown)); got != "partition--guarded" {
			t.Errorf("the search finds %q", got)
		}
		do(t, ctx, evaluate(`(location.hash = "gc-pause--naive") !== ""`), chromedp.WaitVisible("#gc-pause--naive[open] .step"),
			press("#gc-pause--naive .step"), chromedp.WaitVisible("#gc-pause--naive .ev.is-selected"))
	})
}
