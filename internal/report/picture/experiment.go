package picture

import (
	"slices"
	"strings"

	"github.com/lockchaos/simrun/internal/report/canvas"
	"github.com/lockchaos/simrun/internal/report/wording"
	"github.com/lockchaos/simrun/reports/results"
)

// experiment draws a row for each fault and work, and in it a panel for each harm with a line for each lock.
func experiment(r results.Results) *Picture {
	v := experimentView{Curves: *r.Curves}
	return &Picture{
		Title: wording.ExperimentTitle, Subtitle: wording.ExperimentSetup(v.Curves) + " Lower is better.",
		Notes: []string{wording.ExperimentNote, wording.LimitsCaveat(v.Curves)}, Command: command(r.Made), minWidth: 1000, draw: v.draw,
	}
}

type experimentView struct{ results.Curves }

// harmColumn is a harm, of which each row has a panel.
type harmColumn struct {
	title, meaning string
	share          *wording.CurveMeasure // nil for the lock-out
	limit          func(results.Curve) results.CurveLimit
}

var harmColumns = []harmColumn{
	{"Two holders", "share of the runs", &wording.CurveMeasures[0], func(l results.Curve) results.CurveLimit { return l.OneHolder }},
	{"A lost update", "share of the runs", &wording.CurveMeasures[1], func(l results.Curve) results.CurveLimit { return l.RightData }},
	{"Unfinished work", "share of the runs", &wording.CurveMeasures[2], func(l results.Curve) results.CurveLimit { return l.Finishes }},
	{"Lock-out", "wait beyond the work", nil, func(results.Curve) results.CurveLimit { return results.CurveLimit{} }},
}

// value returns what the column plots, in per cent or in seconds. Without enough evidence, none is not 0.
func (col harmColumn) value(p results.CurvePoint) (y float64, known bool) {
	if col.share == nil {
		return p.ExcessLockOutMS / 1000, !p.Unknown
	}
	runs := col.share.Runs(p)
	return 100 * float64(runs) / float64(max(p.Runs, 1)), runs > 0 || !p.Unknown
}

// line returns the look of the nth lock's line. Each is thinner than the one before, so equal lines all show.
func (v experimentView) line(nth int) canvas.Curve {
	const widest, widestStep = 8.5, 4.0
	last := float64(len(v.Locks) - 1)
	step := min((widest-canvas.CurveWidth)/max(last, 1), widestStep)
	paints := lockPaints(wording.Map(v.Locks, func(l results.Curve) string { return l.Name }))
	l := canvas.Curve{Stroke: paints[nth], Width: canvas.CurveWidth + step*(last-float64(nth))}
	if nth >= 3 && nth%2 == 1 {
		l.Dash, l.Width = 4, l.Width*0.7 // the line below shows beside the dashes too
	}
	return l
}

// The layout of the rows.
const (
	rowLabelWidth = 240 // beside the panels
	scaleWidth    = 40  // for the labels of a panel's scale
	panelHeight   = 66
)

func (v experimentView) draw(c *canvas.Canvas, width float64) (y float64) {
	left, perLine := float64(rowLabelWidth), len(harmColumns)
	isNarrow := width < 600
	if isNarrow {
		left, perLine = 0, 2
	}
	step := (width - left) / float64(perLine)
	y = v.legend(c, width)
	for _, g := range wording.ExperimentGroups(v.Curves) {
		c.Line(0, y+10, width, y+10, 1, canvas.Quiet)
		top := y + 16
		room := left - 12
		if isNarrow {
			room = width
		}
		y = c.Paragraph(0, top, room, g.Title, canvas.Bold(15, canvas.Ink))
		for i, col := range harmColumns {
			if !isNarrow {
				y = max(y, col.heading(c, left+step*float64(i)+scaleWidth, top, step-scaleWidth))
			}
		}
		for _, row := range g.Rows {
			beside := v.describe(c, row, y+8, room)
			if isNarrow {
				y = beside
			}
			for line := range slices.Chunk(harmColumns, perLine) {
				top := y + 12
				for i, col := range line {
					x, above := left+step*float64(i)+scaleWidth, top
					if isNarrow {
						above = col.heading(c, x, top-6, step-scaleWidth) + 8
					}
					y = v.panel(c, row, col, canvas.Rect{X: x, Y: above, W: step - scaleWidth - 14, H: panelHeight})
				}
			}
			y = max(y, beside)
		}
	}
	return y
}

func (col harmColumn) heading(c *canvas.Canvas, x, top, width float64) float64 {
	return c.Paragraph(x, c.Paragraph(x, top, width, col.title, nameStyle), width, col.meaning, noteStyle)
}

// sample draws a piece of the nth lock's line, and returns where its label begins.
func (v experimentView) sample(c *canvas.Canvas, nth int, x, y float64) float64 {
	l := v.line(nth)
	l.X, l.Y, l.W, l.H = x, y-8, 20, 16
	l.Max, l.Values = canvas.Point{X: 1, Y: 2}, []canvas.Point{{X: 0, Y: 1}, {X: 1, Y: 1}}
	c.Curve(l)
	return x + l.W + 7
}

// legend describes each lock, and returns its lower edge.
func (v experimentView) legend(c *canvas.Canvas, width float64) (y float64) {
	names := 0.0
	for _, l := range v.Locks {
		names = min(max(names, nameStyle.Width(l.Name)), width/4)
	}
	for i, l := range v.Locks {
		x := v.sample(c, i, 0, y+9)
		c.Text(x, y+9, nameStyle.Fit(l.Name, names), nameStyle)
		x += names + 20 // a browser may use a wider font
		y = max(y+18, c.Paragraph(x, y+1, width-x, wording.Describe(results.Strategy{Name: l.Name, Summary: l.Summary}), labelStyle)) + 2
	}
	return y
}

// describe names what a row varies, and gives each lock's limit. It returns its lower edge.
func (v experimentView) describe(c *canvas.Canvas, row wording.ExperimentRow, top, width float64) float64 {
	y := c.Paragraph(0, top, width, "Length of the "+row.Name, canvas.Bold(13, canvas.Ink))
	y = c.Paragraph(0, y, width, row.Meaning, noteStyle)
	for _, limit := range row.Limits() {
		y = c.Paragraph(0, y+2, width, "Longest with "+limit.Name+":", noteStyle)
		length := func(l results.Curve) string { return wording.CurveLimitText(limit.Of(l)) }
		for _, same := range wording.GroupBy(row.Locks, length) {
			names := wording.Map(same, func(l results.Curve) string { return l.Name })
			y = c.Paragraph(0, y, width, length(same[0])+": "+strings.Join(names, ", "), canvas.Sans(12, canvas.Ink))
		}
	}
	return y
}

// panel draws one harm of a row with its axes, and returns its lower edge.
func (v experimentView) panel(c *canvas.Canvas, row wording.ExperimentRow, col harmColumn, area canvas.Rect) float64 {
	most, suffix := canvas.Point{X: 1, Y: 100}, " %"
	if col.share == nil {
		most.Y, suffix = v.LeaseMS/1000, " s"
	}
	for _, l := range row.Locks {
		for _, p := range l.Points {
			y, _ := col.value(p)
			most = canvas.Point{X: max(most.X, p.LengthMS()), Y: max(most.Y, y)}
		}
	}
	lengths, values := scale{0, most.X, area.X, area.X + area.W}, scale{0, most.Y, area.Y + area.H, area.Y}
	for _, t := range ticks(0, most.Y, 3) {
		c.Line(lengths.left, values.at(t.value), lengths.right, values.at(t.value), 1, canvas.Rule)
		c.Text(area.X-6, values.at(t.value), t.label+suffix, canvas.Sans(11, canvas.Quiet).Right())
	}
	bottom := area.Y + area.H
	for _, t := range ticks(0, most.X/1000, area.W/34) {
		x := lengths.at(t.value * 1000)
		c.Line(x, area.Y, x, bottom+7, 1, canvas.Rule)
		c.Text(x, bottom+15, t.label+" s", canvas.Sans(11, canvas.Quiet).Centered())
	}
	var rings []canvas.Circle
	for _, l := range row.Locks {
		line := v.line(max(slices.IndexFunc(v.Locks, func(other results.Curve) bool { return other.Name == l.Name }), 0))
		line.X, line.Y, line.W, line.H, line.Max = area.X, area.Y, area.W, area.H, most
		for _, p := range l.Points {
			if y, known := col.value(p); known {
				line.Values = append(line.Values, canvas.Point{X: p.LengthMS(), Y: y})
			}
		}
		c.Curve(line)
		if limit := col.limit(l); limit.Harm == results.HarmBeyond || limit.Harm == results.HarmAtAny {
			rings = append(rings, canvas.Circle{X: lengths.at(limit.UpToMS), R: line.Width/2 + 2.5, Stroke: line.Stroke})
		}
	}
	for _, ring := range rings {
		c.Circle(ring.X, bottom, ring.R, canvas.Paper, ring.Stroke)
	}
	return bottom + 22
}
