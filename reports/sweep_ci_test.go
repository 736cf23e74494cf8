//go:build ci

package reports

import (
	"context"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"github.com/lockchaos/simrun/internal/dev/reporttest"
)

// A cell leads to its steps, by a click and by the keyboard, also on a phone.
func TestSweepInBrowser(t *testing.T) {
	dir := t.TempDir()
	browse(t, writeReport(t, dir, reporttest.Swept(t, dir, 1)), 375, func(ctx context.Context) {
		shows := func(wants ...string) {
			t.Helper()
			got := get(t, ctx, chromedp.Evaluate[string](`document.querySelector(".run").textContent`))
			for _, want := range wants {
				if !strings.Contains(got, want) {
					t.Errorf("the chosen run lacks %q: %s", want, got)
				}
			}
		}
		do(t, ctx, press("td.o-limit"))
		shows("At SET 1 of A, the client is paused", "known risk", "./sweep-tiny -scenario sweep-tiny-a-set1-pause -strategy token -seed 1")
		do(t, ctx, chromedp.KeyEvent(kb.ArrowRight+kb.ArrowRight))
		shows("At SET 1, Redis evicts the key.", "-scenario sweep-tiny-set1-evict ")
		do(t, ctx, press("td.o-defect"))
		shows(append(reporttest.SweptSteps, "call 2 inside the script fails", "release-not-retried", "call 3 inside the script fails")...)
		if width := get(t, ctx, chromedp.Evaluate[int]("document.documentElement.scrollWidth")); width > 375 {
			t.Errorf("the page is %d px wide", width)
		}
		do(t, ctx, press(".run a"), chromedp.WaitVisible("#"+reporttest.SweptProof+"--token[open] .step"))
	})
}
