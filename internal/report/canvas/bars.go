package canvas

import (
	"cmp"
	"strings"
)

// Bars is a chart of horizontal bars on one scale. It keeps their values, so that package
// raster can hand them to gonum's plotter.
type Bars struct {
	X, Y, W, H float64 // the plotting area; a label may reach beyond its right edge
	Max        float64 // the value at the right edge; positive
	Thickness  float64
	Fill       Paint
	Above      bool // a label stands above the start of its bar, not after its end
	Bars       []Bar
}

// Bar is one value of [Bars].
type Bar struct {
	Y     float64 // its middle, from the top of the plotting area
	Value float64 // from 0 to Max
	Fill  Paint   // zero for the chart's
	Label string
	Style Style
}

// Bars adds a bar chart, unless it is empty.
func (c *Canvas) Bars(b Bars) {
	if len(b.Bars) > 0 {
		b.X, b.Y = c.Origin.X+b.X, c.Origin.Y+b.Y
		c.Shapes = append(c.Shapes, b)
	}
}

// Label returns the label of a bar in its place.
func (b Bars) Label(bar Bar) Text {
	if b.Above {
		return Text{b.X, b.Y + bar.Y - b.Thickness/2 - 2, bar.Label, bar.Style}
	}
	return Text{b.X + b.W*bar.Value/b.Max + 5, b.Y + bar.Y + 0.35*bar.Style.Size, bar.Label, bar.Style}
}

// FillOf returns the paint of a bar.
func (b Bars) FillOf(bar Bar) Paint { return cmp.Or(bar.Fill, b.Fill) }

func (b Bars) svg(out *strings.Builder) {
	for _, bar := range b.Bars {
		if bar.Value > 0 {
			Rect{b.X, b.Y + bar.Y - b.Thickness/2, b.W * bar.Value / b.Max, b.Thickness, b.FillOf(bar)}.svg(out)
		}
		b.Label(bar).svg(out)
	}
}
