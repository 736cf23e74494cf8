package raster

import (
	"gonum.org/v1/plot"
	"gonum.org/v1/plot/plotter"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/lockchaos/simrun/internal/report/canvas"
)

// curve plots a curve. The picture draws its axes, so that the page has the same ones.
func (p painter) curve(c canvas.Curve) error {
	var values plotter.XYs
	for _, v := range c.Values {
		values = append(values, plotter.XY(v))
	}
	line, dots, err := plotter.NewLinePoints(values)
	if err != nil {
		return err
	}
	line.Color, line.Width = rgba(c.Stroke), vg.Length(c.Width)
	if c.Dash > 0 {
		line.Dashes = []vg.Length{vg.Length(c.Dash), vg.Length(c.Dash)}
		defer p.SetLineDash(nil, 0) // the plotter leaves its dashes set
	}
	if c.IsFilled() {
		line.FillColor = rgba(c.Fill)
	}
	dots.GlyphStyle = draw.GlyphStyle{Color: rgba(c.Stroke), Radius: canvas.DotRadius, Shape: draw.CircleGlyph{}}
	scales := plot.New()
	scales.X.Min, scales.X.Max, scales.Y.Min, scales.Y.Max = 0, c.Max.X, 0, c.Max.Y
	// Plot.Draw would shrink the area to make room for the dots.
	area := draw.Canvas{Canvas: p.Canvas, Rectangle: vg.Rectangle{Min: p.at(c.X, c.Y+c.H), Max: p.at(c.X+c.W, c.Y)}}
	line.Plot(area, scales)
	if c.IsFilled() {
		dots.Plot(area, scales)
	}
	return nil
}
