package picture

import (
	"fmt"
	"slices"
	"strings"

	"github.com/lockchaos/simrun/internal/report/canvas"
	"github.com/lockchaos/simrun/internal/report/evidence"
	"github.com/lockchaos/simrun/internal/report/wording"
	"github.com/lockchaos/simrun/reports/results"
)

// Broken draws the share of the runs in which each lock broke.
func Broken(r results.Results) *Picture {
	g := newGrid(r, measure{fill: canvas.Lost, of: brokenShare, share: true})
	return &Picture{
		Title: "The share of runs in which each lock broke", Subtitle: "Any violation or misbehaviour breaks a run. " + Basis(r),
		Notes: append(g.notes, missingNote), Command: command(r.Made), minWidth: g.minWidth(), draw: g.draw,
	}
}

func brokenShare(s results.Strategy) wording.Figure {
	if s.Guarantee == results.Unclear || s.Guarantee == results.NotApplicable {
		return wording.Figure{Text: wording.Sign(s.Guarantee)}
	}
	return wording.Figure{Value: float64(s.Broke()) / float64(max(s.Runs, 1)), Text: wording.OutOf(s.Broke(), s.Runs)}
}

// percent shortens a share. It rounds neither to none nor to all.
func percent(f wording.Figure) wording.Figure {
	switch {
	case !strings.Contains(f.Text, " of "): // not known
	case f.Value > 0 && f.Value < 0.01:
		f.Text = "< 1 %"
	case f.Value > 0.99 && f.Value < 1:
		f.Text = "> 99 %"
	default:
		f.Text = fmt.Sprintf("%.0f %%", 100*f.Value)
	}
	return f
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

// column returns the bars of one lock.
func (g grid) column(m measure, lock string) (bars []canvas.Bar) {
	for i, sc := range g.scenarios {
		if s := wording.FindStrategy(sc, lock); s != nil {
			f := m.of(*s)
			if m.share {
				f = percent(f)
			}
			bars = append(bars, bar(float64(i+1)*gridRow-5, f, gridFont))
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
