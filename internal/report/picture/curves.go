package picture

import (
	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/report/canvas"
	"github.com/lockchaos/simrun/internal/report/wording"
	"github.com/lockchaos/simrun/reports/results"
)

// Curves draws each lock's violations, lost updates and unfinished work as the work grows. Each
// lock has its own row, because lines at 0 would hide each other.
func Curves(r results.Results) *Picture {
	if r.Curves.Experiment != nil {
		return experiment(r)
	}
	v := curves{Curves: *r.Curves, longest: 1, most: float64(max(wording.MostSections(*r.Curves), 1))}
	for _, l := range v.Locks {
		for _, p := range l.Points {
			v.longest = max(v.longest, p.WorkMS)
			for _, m := range wording.CurveMeasures {
				v.most = max(v.most, m.At(p).Value)
			}
		}
	}
	return &Picture{
		Title: wording.CurvesTitle, Subtitle: "Lower is better. " + wording.CurvesSetup(v.Curves),
		Notes: []string{wording.CurvesNote(v.Curves)}, Command: command(r.Made), minWidth: 1000, draw: v.draw,
	}
}

// curves has a row for each lock, and a panel for each count. All panels have the same scales.
type curves struct {
	results.Curves
	longest float64 // work, in milliseconds
	most    float64 // the highest count
}

// panelGap leaves room for the last label of an axis.
const panelGap = 28

func (v curves) draw(c *canvas.Canvas, width float64) (y float64) {
	narrow := width < 600
	left, size, height := 0.22*width, 13.0, 96.0
	if narrow {
		left, size, height = 0, 11, 70
	}
	left += noteStyle.Width(text.Number(int(v.most))) + 8
	step := (width - left) / float64(len(wording.CurveMeasures))
	for i := range wording.CurveMeasures {
		y = max(y, measures[i].heading(c, left+step*float64(i), step-8, size))
	}
	for _, l := range v.Locks {
		c.Line(0, y+8, width, y+8, 1, canvas.Rule)
		top, beside := v.explain(c, l, y+14, left, width, narrow)
		_, marks := v.marks(l.Name, scale{0, v.longest, 0, step - panelGap})
		top += float64(len(marks.ends))*labelHeight + 9
		counts := scale{0, v.most, top + height, top}
		for _, t := range ticks(0, v.most, 3) {
			c.Text(left-7, counts.at(t.value), t.label, noteStyle.Right())
		}
		for i, m := range wording.CurveMeasures {
			panel := canvas.Curve{
				X: left + step*float64(i), Y: top, W: step - panelGap, H: height,
				Max: canvas.Point{X: v.longest, Y: v.most}, Stroke: measures[i].fill, Fill: canvas.Soft, Width: canvas.CurveWidth,
			}
			for _, p := range l.Points {
				if f := m.At(p); f.Value > 0 || !p.Unknown {
					panel.Values = append(panel.Values, canvas.Point{X: p.WorkMS, Y: f.Value})
				}
			}
			y = max(v.panel(c, l.Name, panel, counts), beside)
		}
	}
	c.Text(left+(width-left)/2, y+10, "length of the work in one critical section", labelStyle.Centered())
	return y + 22
}

// explain describes a lock left of its panels or above them, and says what its curves show. It
// returns where the panels begin and where the description ends.
func (v curves) explain(c *canvas.Canvas, l results.Curve, y, left, width float64, above bool) (panels, end float64) {
	room := left - 45
	if above {
		room, left = width, 0
	}
	end = c.Paragraph(0, y, room, l.Name, nameStyle)
	end = c.Paragraph(0, end+1, room, wording.Describe(results.Strategy{Name: l.Name, Summary: l.Summary}), noteStyle)
	if above {
		y = end
	}
	lesson := sentence(text.Capital(wording.CurveLesson(l)))
	return c.Paragraph(left, y, width-left, lesson, canvas.Bold(13, canvas.Ink)), end
}

// panel draws one curve with its axis, and marks the lease and a capped lock's cap. It returns its lower edge.
func (v curves) panel(c *canvas.Canvas, lock string, curve canvas.Curve, counts scale) float64 {
	work := scale{0, v.longest, curve.X, curve.X + curve.W}
	for _, t := range ticks(0, v.most, 3) {
		c.Line(work.left, counts.at(t.value), work.right, counts.at(t.value), 1, canvas.Rule)
	}
	bottom := work.axis(c, curve.Y+curve.H, unit{1000, " s"})
	places, labels := v.marks(lock, work)
	for _, x := range places {
		c.Line(x, curve.Y-2, x, curve.Y+curve.H, 1, canvas.Fault)
	}
	c.Curve(curve)
	labels.draw(c, curve.Y-float64(len(labels.ends))*labelHeight-3)
	return bottom
}

// marks places the lease and a capped lock's cap on the axis of the work.
func (v curves) marks(lock string, work scale) (places []float64, labels labelRows) {
	labels = labelRows{left: work.left, right: work.right}
	mark := func(ms float64, label string) {
		if ms <= v.longest {
			places = append(places, work.at(ms))
			labels.add(work.at(ms), label, canvas.Sans(12, canvas.Fault))
		}
	}
	mark(wording.LeaseOf(v.Curves, lock), "lease")
	if wording.TakesCap(lock) {
		mark(wording.CapMillis(v.Cap, v.RenewMS), "cap")
	}
	return places, labels
}
