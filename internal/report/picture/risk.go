package picture

import (
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/internal/report/canvas"
	"github.com/lockchaos/simrun/internal/report/wording"
	"github.com/lockchaos/simrun/reports/results"
)

// Risk draws a grid of pauses and leases. Each bar shows the share of pauses that let a second client in.
func Risk(r results.Risk, made *results.Made) *Picture {
	const names, column, high, gap = 210, 170, 28, 14
	p := &Picture{
		Title:    wording.RiskHeadline(r),
		Subtitle: "Bars: the share of pauses that let a second client in. Below each: how many times a year that happens.",
		Notes:    []string{wording.RiskBasis(r)},
		Command:  command(made),
		minWidth: float64(names + column*len(r.Leases)),
	}
	p.draw = func(c *canvas.Canvas, width float64) (y float64) {
		step := (width - names + gap) / float64(len(r.Leases))
		label := func(x, room float64, l results.RiskLabel) {
			c.Text(x, y+10, nameStyle.Fit(l.Name, room), nameStyle)
			c.Text(x, y+28, noteStyle.Fit(l.Detail, room), noteStyle)
		}
		for i, l := range r.Leases {
			label(names+float64(i)*step, step-gap, l)
		}
		y += 44
		for j, row := range r.Cells {
			label(0, names-4, r.Pauses[j])
			for i, cell := range row {
				x, wide := names+float64(i)*step, step-gap
				if cell.Unknown != "" {
					harmLooks[wording.Unknown].bar(c, x, y, wide, high, "unknown")
					continue
				}
				broken := wide * float64(cell.Overlaps) / float64(cell.Runs)
				harmLooks[check.TwoInside].bar(c, x, y, broken, high, check.TwoInside.String())
				harmLooks[check.OK].bar(c, x+broken, y, wide-broken, high, check.OK.String())
				c.Text(x+wide/2, y+high+11, wording.RiskText(cell), labelStyle.Centered())
			}
			y += high + 30
		}
		return y
	}
	return p
}
