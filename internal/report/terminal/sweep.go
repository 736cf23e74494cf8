package terminal

import (
	"os"
	"path/filepath"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/report/page"
	"github.com/lockchaos/simrun/internal/report/store"
	"github.com/lockchaos/simrun/internal/report/wording"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/reports/results"
)

// sweep writes results that are a sweep alone: its defects and its gaps.
func (t *printer) sweep(r results.Results, s results.Sweep) {
	t.gap()
	t.review(wording.ReviewOf(r, s.Strategy))
	if counts := wording.SweptCounts(wording.SweptRuns(s)); counts != "" && t.o.Details {
		t.hang(t.label("runs"), counts)
	}
	label := "gaps"
	for _, what := range wording.SweepGapsIn(r, s) {
		t.hang(t.label(label), text.OneLine(what))
		label = ""
	}
}

// charts names the main pictures. An interrupt leaves them out.
func (t *printer) charts(r results.Results) {
	label := "chart"
	names := append([]string{store.ViolationsFile}, page.SweepFiles(r)...)
	switch {
	case r.Choice != nil:
		names = []string{store.ChoiceFile}
	case r.Curves != nil:
		names = []string{store.LimitsFile, store.CurvesFile}
	case !t.showsCounts(r) && verdict.SweepAlone(r) == nil:
		return // the page has them
	}
	for _, name := range names {
		chart := filepath.Join(t.o.Dir, name)
		if _, err := os.Stat(chart); err == nil {
			t.hang(t.label(label), chart)
			label = ""
		}
	}
}
