package terminal

import (
	"slices"
	"strings"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/report/wording"
	"github.com/lockchaos/simrun/reports/results"
)

// curves writes each lock's counts at each length of work, and where they begin to rise.
func (t *printer) curves(c results.Curves) {
	if c.Experiment != nil {
		t.experiment(c)
		return
	}
	t.line(t.strong(wording.CurvesTitle))
	t.line(text.OneLine(wording.CurvesSetup(c)))
	t.gap()
	names := wording.Map(wording.CurveMeasures, func(m wording.CurveMeasure) string { return m.Name })
	t.line(t.dim("Numbers are " + strings.Join(names, "/") + "."))
	locks := wording.Map(c.Locks, func(l results.Curve) string { return l.Name })
	rows := [][]string{append(t.row(dim, "work"), t.row(strong, locks...)...)}
	for _, row := range wording.CurveRows(c) {
		line := row[:1:1]
		for counts := range slices.Chunk(row[1:], len(names)) {
			line = append(line, strings.Join(counts, "/"))
		}
		rows = append(rows, line)
	}
	t.table(table{rows: rows, fixed: 1, right: true})
	width := widest(locks, text.OneLine)
	for _, l := range c.Locks {
		t.hang(pad(t.strong(l.Name), width)+gap, text.OneLine(wording.CurveLesson(l)))
	}
	t.gap()
	if note := wording.CurvesNote(c); note != "" {
		t.hang(t.label("note"), note)
	}
}

// experiment writes the limits of each lock. The shares are in the picture.
func (t *printer) experiment(c results.Curves) {
	t.line(t.strong(wording.ExperimentTitle))
	t.hang("", text.OneLine(wording.ExperimentSetup(c)))
	t.gap()
	t.line(t.strong(wording.LimitsTitle))
	for _, limits := range wording.LimitTables(c) {
		t.line(t.dim(limits[0][0]))
		rows := [][]string{append([]string{""}, t.row(strong, limits[0][1:]...)...)}
		for _, row := range limits[1:] {
			rows = append(rows, append([]string{gap + row[0]}, row[1:]...))
		}
		t.table(table{rows: rows, fixed: 1, right: true})
	}
	t.hang("", wording.LimitsCaveat(c))
	t.gap()
	for _, sentence := range []string{wording.CapSentence(c), wording.FencingSentence(c)} {
		if sentence != "" {
			t.hang("", text.OneLine(sentence))
		}
	}
	t.gap()
	if len(wording.LimitReplays(c)) > 0 {
		t.hang(t.label("replay"), "the report has a command for each limit")
	}
}
