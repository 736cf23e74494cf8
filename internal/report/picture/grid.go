package picture

import (
	"slices"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/report/canvas"
	"github.com/lockchaos/simrun/internal/report/evidence"
	"github.com/lockchaos/simrun/internal/report/wording"
	"github.com/lockchaos/simrun/reports/results"
)

// Broken draws each lock's worst harm, and the share of the runs that showed it.
func Broken(r results.Results) *Picture {
	g := newGrid(r, measure{of: worstHarm, paint: harmPaint, kind: fraction})
	if len(r.Scenarios) > results.FewScenarios {
		g.omit(isHarmless, "no harm")
	}
	return &Picture{
		Title:    "The worst harm with each lock, and the share of runs that showed it",
		Subtitle: "Wrong data is the worst; then come two holders, a lock-out and other flaws. " + Basis(r),
		Notes:    g.notes, Command: command(r.Made), minWidth: g.minWidth(), draw: g.draw,
	}
}

func worstHarm(s results.Strategy) wording.Figure {
	switch {
	case wording.Idle(s):
		return wording.Figure{Value: 1, Text: "finishes nothing"}
	case s.Guarantee != results.Broken:
		return wording.Figure{Text: wording.HarmOf(s).String()}
	}
	runs := wording.HarmedRuns(s).Value
	return wording.Figure{Value: runs, Text: wording.HarmOf(s).String() + ", " + percent(runs)}
}

func harmPaint(s results.Strategy) canvas.Paint {
	if wording.Idle(s) {
		return canvas.Owner // as unfinished work
	}
	return harmLooks[wording.HarmOf(s)].fill
}

func isHarmless(_ results.Scenario, s results.Strategy) bool {
	return s.Guarantee != results.Unclear && worstHarm(s).Value == 0
}

// grid has a row for each scenario, and for each measure a column for each lock.
type grid struct {
	scenarios []results.Scenario
	locks     []string
	measures  []measure
	notes     []string
}

const (
	gridNames = 170 // the width of the scenarios' names
	gridGap   = 18  // between measures
	gridRow   = 22
	gridFont  = 12
)

func newGrid(r results.Results, measures ...measure) grid {
	g, drawn := grid{locks: wording.LeadNames(r), measures: measures}, evidence.Drawn(r)
	g.scenarios = slices.DeleteFunc(slices.Clone(r.Scenarios), func(sc results.Scenario) bool { return !drawn[sc.Name] })
	if len(g.scenarios) < len(r.Scenarios) {
		g.notes = []string{"Only " + wording.OutOf(len(g.scenarios), len(r.Scenarios)) + " scenarios have a row; results.json has all."}
	}
	return g
}

// omit replaces the rows in which every lock is dull by a note that says what they have.
func (g *grid) omit(dull func(results.Scenario, results.Strategy) bool, what string) {
	var names []string
	g.scenarios = slices.DeleteFunc(g.scenarios, func(sc results.Scenario) bool {
		if slices.ContainsFunc(sc.Strategies, func(s results.Strategy) bool { return !dull(sc, s) }) {
			return false
		}
		names = append(names, sc.Name)
		return true
	})
	if len(names) > 0 {
		g.notes = append(g.notes, "Left out, because they show "+what+", or do not apply: "+text.Some(names)+".")
	}
}

// column returns the bars of one lock.
func (g grid) column(m measure, lock string) (bars []canvas.Bar) {
	for i, sc := range g.scenarios {
		if s := wording.FindStrategy(sc, lock); s != nil {
			bars = append(bars, m.plainBar(sc, *s, float64(i+1)*gridRow-5, gridFont, true))
		}
	}
	return bars
}

// columnWidth returns the room that the labels and the title of a measure need for each lock.
func (g grid) columnWidth(m measure) float64 {
	width := 160 / float64(max(len(g.locks), 1))
	for _, lock := range g.locks {
		for _, b := range g.column(m, lock) {
			width = max(width, b.Style.Width(b.Label)+8, 30)
		}
	}
	return width
}

func (g grid) minWidth() float64 {
	width := float64(gridNames)
	for _, m := range g.measures {
		width += g.columnWidth(m)*float64(len(g.locks)) + gridGap
	}
	return width
}

func (g grid) draw(c *canvas.Canvas, width float64) float64 {
	if len(g.scenarios) == 0 {
		return 0
	}
	spare := (width - g.minWidth()) / float64(max(len(g.measures)*len(g.locks), 1))
	head, top, longest := labelStyle, 20.0, 0.0
	for _, lock := range g.locks {
		longest = max(longest, min(head.Width(lock), gridNames))
	}
	if slices.ContainsFunc(g.measures, func(m measure) bool { return g.columnWidth(m)+spare < longest+6 }) {
		head.Turn, top = -90, longest+8
	}
	if len(g.measures) > 1 {
		top += 26
	}
	for i, sc := range g.scenarios {
		y := top + float64(i)*gridRow
		if i%2 == 0 {
			c.Rect(0, y, width, gridRow, canvas.Soft)
		}
		c.Text(4, y+gridRow/2, labelStyle.Fit(sc.Name, gridNames-10), labelStyle)
	}
	x, height := float64(gridNames), float64(len(g.scenarios))*gridRow
	for _, m := range g.measures {
		c.Text(x, 10, m.title, nameStyle)
		b, step := m.panel(g.scenarios), g.columnWidth(m)+spare
		b.Y, b.W, b.H, b.Thickness, b.Above = top, step-5, height, 4, true
		for _, lock := range g.locks {
			b.X, b.Bars = x, g.column(m, lock)
			c.Bars(b)
			at := x
			if head.Turn != 0 {
				at += head.Size // turned text stands left of its baseline
			}
			c.Text(at, top-10, head.Fit(lock, gridNames), head)
			x += step
		}
		x += gridGap
	}
	return top + height
}
