//go:build ci

package reports

import (
	"context"
	_ "embed"
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"github.com/lockchaos/simrun/internal/dev/reporttest"
	"github.com/lockchaos/simrun/reports/results"
)

// lookScript lists what a reader could not see or name on a page: contrast, names,
// headings, overflow, the skip link.
//
//go:embed testdata/look.js
var lookScript string

// TestPagesAreAccessible looks at every kind of page, in light and dark, wide and
// narrow, with everything unfolded.
func TestPagesAreAccessible(t *testing.T) {
	root := t.TempDir()
	one, many := filepath.Join(root, "sim"), filepath.Join(root, "live")
	if _, err := Write(one, reporttest.WithMisfits(t, one, "gc-pause")); err != nil {
		t.Fatal(err)
	}
	r := reporttest.WithMisfits(t, many, "expiry", "gc-pause")
	r.Interrupted, r.Made = true, &results.Made{Simrun: "v1.2.3", Command: "simrun -scenario " + strings.Repeat("expiry,", 30), Date: "2026-12-03T11:05:00Z"}
	r.Scenarios[1].Story = "A stops."
	if _, err := Write(many, r); err != nil {
		t.Fatal(err)
	}
	if err := WriteAgreement(root, reporttest.TwoWorlds(), "sim", "live"); err != nil {
		t.Fatal(err)
	}
	swept := t.TempDir()
	swept = writeReport(t, swept, reporttest.Swept(t, swept, 2))
	for scheme, name := range []string{"dark", "light"} {
		browse(t, filepath.Join(one, ReportFile), 1400, func(ctx context.Context) {
			for _, page := range []string{filepath.Join(one, ReportFile), filepath.Join(many, ReportFile), filepath.Join(root, AgreementPage), swept} {
				for _, width := range []int64{1400, 400} {
					do(t, ctx, chromedp.EmulateViewport(width, 900), chromedp.Navigate("file://"+page), evaluate(`dispatchEvent(new Event("beforeprint"))`))
					until(t, ctx, `[...document.querySelectorAll(".timeline")].every((t) => t.querySelector("svg .ev"))`)
					do(t, ctx, chromedp.KeyEvent(kb.Tab)) // to the skip link
					if bad := get(t, ctx, chromedp.Evaluate[string](lookScript)); bad != "" {
						t.Errorf("%s, %d wide, %s:\n%s", page, width, name, bad)
					}
				}
			}
		}, chromedp.Flag("blink-settings", fmt.Sprintf("preferredColorScheme=%d", scheme)))
	}
}

// TestFilterInBrowser searches as a reader does, finds nothing, and finds the same
// again after a reload.
func TestFilterInBrowser(t *testing.T) {
	dir := t.TempDir()
	path := writeReport(t, dir, reporttest.WithMisfits(t, dir, "expiry", "gc-pause"))
	browse(t, path, 1400, func(ctx context.Context) {
		count := func(want string) {
			t.Helper()
			if got := get(t, ctx, chromedp.Text(".shown")); got != want {
				t.Errorf("%q, want %q", got, want)
			}
		}
		is := func(script string) {
			t.Helper()
			if !get(t, ctx, chromedp.Evaluate[bool](script)) {
				t.Errorf("not so: %s", script)
			}
		}
		write := func(text string) {
			t.Helper()
			do(t, ctx, evaluate(`document.querySelector("input[type=search]").focus() === undefined`), chromedp.KeyEvent(text))
		}
		press := func(selector string) {
			t.Helper()
			do(t, ctx, evaluate("document.querySelector(`"+selector+"`).click() === undefined"))
		}
		count("12 results")
		write("GC-pause foreign-rel")
		count("1 of 12 results")
		is(`document.querySelector("#expiry").hidden`)
		is(`document.querySelectorAll("#gc-pause .cell:not([hidden])").length === 1`)
		write("zzz")
		until(t, ctx, `!document.querySelector(".nothing").hidden`)
		count("0 of 12 results")
		press(".nothing button")
		until(t, ctx, `document.querySelector(".nothing").hidden`)
		count("12 results")
		is(`!document.querySelector("#gc-pause").open`)

		// By keyboard: from the search to the boxes.
		do(t, ctx, chromedp.KeyEvent(kb.Tab), chromedp.KeyEvent(kb.Tab), chromedp.KeyEvent(" "))
		count("1 of 12 results") // capped in expiry is unknown
		do(t, ctx, chromedp.Reload())
		count("1 of 12 results")
		is(`document.querySelector("[value=unknown]").checked && location.search === "?only=unknown"`)
		// A link to what is filtered out shows all again.
		do(t, ctx, evaluate(`(location.hash = "gc-pause--fenced") !== ""`))
		until(t, ctx, `document.querySelector("#gc-pause--fenced[open] .step") !== null`)
		count("12 results")
		press("[name=changed]")
		count("2 of 12 results")
	})
}

// TestTappedStepShowsItsMoment taps the steps of a violation on a telephone.
func TestTappedStepShowsItsMoment(t *testing.T) {
	dir := t.TempDir()
	path := writeReport(t, dir, reporttest.Results(t, dir, "expiry"))
	browse(t, path, 400, func(ctx context.Context) {
		const cell = "#expiry--naive "
		n := get(t, ctx, chromedp.Evaluate[int](`document.querySelectorAll("`+cell+`.step[data-shows]").length`))
		if n < 4 {
			t.Fatalf("%d steps", n)
		}
		for i := range n {
			step := fmt.Sprintf(`document.querySelectorAll("%s.step[data-shows]")[%d]`, cell, i)
			do(t, ctx, evaluate(step+".scrollIntoView() === undefined"), evaluate(step+".click() === undefined"), chromedp.WaitVisible(cell+".ev.is-selected"))
			if !get(t, ctx, chromedp.Evaluate[bool](`(() => {
				const e = document.querySelector("`+cell+`.ev.is-selected"), r = e.getBoundingClientRect(), box = e.closest(".tl-scroll").getBoundingClientRect();
				const names = document.querySelector("`+cell+`.tl-names").getBoundingClientRect();
				return +e.dataset.event === +`+step+`.dataset.shows && r.top >= 0 && r.bottom <= innerHeight && r.left >= names.right - 8 && r.right <= box.right + 8;
			})()`)) {
				t.Errorf("step %d does not show its moment", i+1)
			}
			do(t, ctx, chromedp.Click(cell+".tl-back"))
			if !get(t, ctx, chromedp.Evaluate[bool](fmt.Sprintf("document.activeElement === %s", step))) {
				t.Errorf("there is no way back to step %d", i+1)
			}
		}
	})
}

// TestPrintIsWhole prints, and then finds the page as it was.
func TestPrintIsWhole(t *testing.T) {
	dir := t.TempDir()
	path := writeReport(t, dir, reporttest.Results(t, dir, "expiry", "gc-pause"))
	browse(t, path, 1400, func(ctx context.Context) {
		const closed = `document.querySelectorAll("details:not([open])").length`
		const folded = `document.querySelectorAll(".scenario:not([open])").length`
		before := get(t, ctx, chromedp.Evaluate[int](folded))
		do(t, ctx, evaluate(`addEventListener("beforeprint", () => {
			window.atPrint = `+closed+` + [...document.querySelectorAll(".timeline")].filter((t) => !t.querySelector("svg .ev")).length;
		}) === undefined`))
		if pdf := get(t, ctx, chromedp.PrintToPDF()); len(pdf) < 10_000 {
			t.Errorf("the print has %d bytes", len(pdf))
		}
		if n := get(t, ctx, chromedp.Evaluate[int]("window.atPrint")); n != 0 {
			t.Errorf("%d folds or timelines are not printed", n)
		}
		// Paper narrows a timeline without a redraw. Its lanes must keep the height of their names.
		if scale := get(t, ctx, chromedp.Evaluate[float64](`(() => {
			const svg = document.querySelector(".worst .timeline svg");
			svg.closest("details").open = true;
			svg.style.width = "300px";
			return svg.getScreenCTM().d;
		})()`)); scale != 1 {
			t.Errorf("the lanes shrink to %v of their height", scale)
		}
		if after := get(t, ctx, chromedp.Evaluate[int](folded)); after != before || before == 0 {
			t.Errorf("%d folds are closed, %d were", after, before)
		}
	})
}

// TestTimelineInBrowser does what a reader does: opens the report, clicks the
// step that tells the violation, finds its event, goes back from an event to
// its step, and zooms.
func TestTimelineInBrowser(t *testing.T) {
	dir := t.TempDir()
	r := reporttest.Results(t, dir, "gc-pause")
	path := writeReport(t, dir, r)
	proof := r.Scenarios[0].Strategies[0].FirstViolation.Violation.Events
	first, last := proof[0], proof[len(proof)-1]
	const cell = `.cell[data-strategy="naive"][data-violation="stale-write"] `
	event := func(seq int) string { return fmt.Sprintf(`%s[data-event="%d"]`, cell, seq) }
	step := func(seq int) string { return fmt.Sprintf(`%s[data-shows="%d"]`, cell, seq) }

	browse(t, path, 1400, func(ctx context.Context) {
		if v := get(t, ctx, chromedp.AttributeValue("h1", "data-verdict")); v.Value != "pass" {
			t.Errorf("verdict is %q", v.Value)
		}
		do(t, ctx, chromedp.Click(cell+"> summary"), chromedp.Click(step(last)), chromedp.WaitVisible(event(last)+".is-selected"),
			chromedp.WaitVisible(step(last)+"[aria-current=true]"))
		if text := get(t, ctx, chromedp.Text(cell+".tl-readout")); text == "" {
			t.Error("the selected event is not told")
		}
		do(t, ctx, press(event(first)), chromedp.WaitVisible(event(first)+".is-selected"),
			chromedp.WaitVisible(step(first)+"[aria-current=true]"))
		// Far zoomed in, the first proof is out of view; the whole run shows it.
		in := chromedp.Click(cell + `[data-act="in"]`)
		do(t, ctx, chromedp.Click(step(last)), in, in, in, chromedp.WaitNotPresent(event(first)),
			chromedp.WaitVisible(event(last)),
			chromedp.Click(cell+`[data-act="reset"]`), chromedp.WaitVisible(event(first)))
	})
}

// TestReportOnTelephone goes from event to event with the arrow keys, in a
// report of many scenarios, and follows a link into a folded one.
func TestReportOnTelephone(t *testing.T) {
	dir := t.TempDir()
	path := writeReport(t, dir, reporttest.WithMisfits(t, dir, "expiry", "gc-pause"))
	browse(t, path, 400, func(ctx context.Context) {
		const cell = ".worst "
		do(t, ctx, chromedp.Click(cell+".look summary"), chromedp.WaitVisible(cell+".ev"))
		do(t, ctx, chromedp.Focus(cell+".timeline svg"), chromedp.KeyEvent(kb.ArrowRight),
			chromedp.WaitVisible(cell+".is-selected"))
		before := get(t, ctx, chromedp.Text(cell+".tl-readout"))
		do(t, ctx, chromedp.KeyEvent(kb.ArrowRight))
		if after := get(t, ctx, chromedp.Text(cell+".tl-readout")); before == after || after == "" {
			t.Errorf("the arrow key leads from %q to %q", before, after)
		}
		if get(t, ctx, chromedp.Evaluate[bool]("document.documentElement.scrollWidth > innerWidth")) {
			t.Error("the page is wider than the window")
		}
		do(t, ctx, press(`.matrix a[href="#gc-pause--fenced"]`),
			chromedp.WaitVisible("#gc-pause--fenced[open] .step"))
	})
}

func TestATelephoneScrollsToTheViolationAndKeepsTheNames(t *testing.T) {
	dir := t.TempDir()
	path := writeReport(t, dir, reporttest.WithMisfits(t, dir, "expiry", "gc-pause"))
	const cell = ".worst "
	const showsBoth = `(() => {
		const [box, names, mark] = [".tl-scroll", ".tl-names", ".tl-at"].map((part) => document.querySelector(".worst " + part)?.getBoundingClientRect());
		return Boolean(mark) && names.left >= box.left && names.right <= mark.left && mark.right <= box.right;
	})()`
	browse(t, path, 390, func(ctx context.Context) {
		do(t, ctx, chromedp.Click(cell+".look summary"), chromedp.WaitVisible(cell+".ev"))
		for _, left := range []int{0, 1000} {
			do(t, ctx, evaluate(fmt.Sprintf(`document.querySelector(".worst .tl-scroll").scrollTo(%d, 0), true`, left)), chromedp.Click(cell+`[data-act="violation"]`))
			until(t, ctx, showsBoth)
		}
		for _, act := range strings.Fields("reset in in in out violation out in in") {
			do(t, ctx, chromedp.Click(cell+`[data-act="`+act+`"]`), evaluate(`window.isDrawn = false, requestAnimationFrame(() => isDrawn = true) > 0`))
			until(t, ctx, "isDrawn")
			if !get(t, ctx, chromedp.Evaluate[bool](showsBoth)) {
				t.Fatalf("after the button %q, the violation is not on the screen", act)
			}
		}
	})
}

func TestATelephoneShowsTheLimitsOfAllLocks(t *testing.T) {
	r, err := Read("../sim/internal/cli/testdata/experiment")
	if err != nil {
		t.Fatal(err)
	}
	browse(t, writeReport(t, t.TempDir(), r), 390, func(ctx context.Context) {
		const rightEdge = `Math.ceil(Math.max(0, ...[...document.querySelectorAll(".limits td")].map((cell) => cell.getBoundingClientRect().right)))`
		if right := get(t, ctx, chromedp.Evaluate[int](rightEdge)); right == 0 || right > 390 {
			t.Errorf("the cells end at %d px", right)
		}
	})
}
