package picture

import (
	"slices"

	"github.com/lockchaos/simrun/internal/report/canvas"
	"github.com/lockchaos/simrun/internal/report/wording"
	"github.com/lockchaos/simrun/reports/results"
)

// Limits draws the longest fault that each lock of an experiment survives, and its costs. It returns nil for other curves.
func Limits(r results.Results) *Picture {
	if r.Curves.Experiment == nil {
		return nil
	}
	v := limitsView{Overview: wording.OverviewOf(*r.Curves), curves: r.Curves.Locks}
	v.paints = lockPaints(wording.Map(v.curves, func(l results.Curve) string { return l.Name }))
	return &Picture{
		Title: wording.OverviewTitle, Subtitle: v.Setup, Command: command(r.Made), minWidth: 1000, draw: v.draw,
		Notes: []string{wording.CapSentence(*r.Curves), wording.FencingSentence(*r.Curves), wording.OverviewNote},
	}
}

type limitsView struct {
	wording.Overview
	curves []results.Curve
	paints []canvas.Paint
}

const (
	barHeight = 12
	barLabel  = 52 // the room after the longest bar
	barStep   = 19 // from one bar of a lock to its next
)

func (v limitsView) draw(c *canvas.Canvas, width float64) (y float64) {
	if isNarrow := width < 600; isNarrow {
		for _, col := range v.Columns {
			y = v.table(c, y, 100, width, []wording.OverviewColumn{col}, false) + 18
		}
		for i, l := range v.curves {
			y = v.lock(c, i, y, width, wording.Describe(results.Strategy{Name: l.Name, Summary: l.Summary})) + 6
		}
		return y
	}
	return v.table(c, 0, 210, width, v.Columns, true)
}

// lock names the ith lock beside its colour, and returns the lower edge.
func (v limitsView) lock(c *canvas.Canvas, i int, top, width float64, description string) float64 {
	c.Rect(0, top+3, 12, 12, v.paints[i])
	return c.Paragraph(18, c.Paragraph(18, top, width-18, v.curves[i].Name, nameStyle), width-18, description, noteStyle)
}

// table draws some columns with a row for each lock, and returns the lower edge.
func (v limitsView) table(c *canvas.Canvas, top, names, width float64, columns []wording.OverviewColumn, describes bool) (y float64) {
	const barNames = 70
	left := names + barNames
	step := (width - left) / float64(len(columns))
	for i, col := range columns {
		x, room := left+step*float64(i), step-14
		if len(columns) == 1 {
			x, room = 0, width
		}
		y = max(y, c.Paragraph(x, c.Paragraph(x, top, room, col.Title, nameStyle), room, col.Meaning, noteStyle))
	}
	for i, l := range v.curves {
		c.Line(0, y+6, width, y+6, 1, canvas.Rule)
		description := ""
		if describes {
			description = wording.Describe(results.Strategy{Name: l.Name, Summary: l.Summary})
		}
		top := y + 12
		y = v.lock(c, i, top, names-8, description)
		for n, name := range columns[0].BarNames {
			c.Text(left-8, top+9+barStep*float64(n), name, noteStyle.Right())
		}
		for k, col := range columns {
			y = max(y, v.bars(c, col, i, canvas.Rect{X: left + step*float64(k), Y: top, W: step - 14}))
		}
	}
	if firstCost := slices.IndexFunc(columns, func(col wording.OverviewColumn) bool { return col.BarNames == nil }); firstCost > 0 {
		x := left + step*float64(firstCost) - 8
		c.Line(x, top, x, y, 1, canvas.Quiet)
	}
	return y
}

// bars draws those of the ith lock in a column, and returns their lower edge.
func (v limitsView) bars(c *canvas.Canvas, col wording.OverviewColumn, i int, area canvas.Rect) float64 {
	longest := 1.0
	for _, bar := range slices.Concat(col.Bars...) {
		longest = max(longest, bar.MS)
	}
	lengths := scale{0, longest, area.X, area.X + area.W - barLabel}
	for n, bar := range col.Bars[i] {
		y := area.Y + 9 + barStep*float64(n)
		c.Rect(area.X, y-barHeight/2, max(lengths.at(bar.MS)-area.X, 1), barHeight, v.paints[i])
		c.Text(lengths.at(bar.MS)+5, y, bar.Label, labelStyle)
	}
	return area.Y + barStep*float64(len(col.Bars[i]))
}
