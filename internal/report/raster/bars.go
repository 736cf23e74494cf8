package raster

import (
	"gonum.org/v1/plot"
	"gonum.org/v1/plot/plotter"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/lockchaos/simrun/internal/report/canvas"
)

// bars plots a bar chart. It has no axes, because each bar is labelled with its value.
func (p painter) bars(b canvas.Bars) error {
	chart := plot.New()
	chart.BackgroundColor = nil
	chart.HideAxes()
	chart.X.Padding, chart.Y.Padding = 0, 0
	for _, bar := range b.Bars {
		p.text(b.Label(bar))
		// A plotter spaces its bars evenly, but groups of rows have gaps between them.
		if bar.Value > 0 {
			one, err := plotter.NewBarChart(plotter.Values{bar.Value}, vg.Length(b.Thickness))
			if err != nil {
				return err
			}
			one.Horizontal, one.XMin, one.Color, one.LineStyle.Width = true, -bar.Y, rgba(b.FillOf(bar)), 0
			chart.Add(one)
		}
	}
	chart.X.Min, chart.X.Max, chart.Y.Min, chart.Y.Max = 0, b.Max, -b.H, 0
	chart.Draw(draw.Canvas{Canvas: p.Canvas, Rectangle: vg.Rectangle{Min: p.at(b.X, b.Y+b.H), Max: p.at(b.X+b.W, b.Y)}})
	return nil
}
