package canvas

import (
	"fmt"
	"strings"
)

// Curve is a line through measured values. Like [Bars], it keeps its values for gonum's plotter.
type Curve struct {
	X, Y, W, H float64 // the plotting area
	Max        Point   // the values at its top right corner; both are positive, and begin at 0
	Values     []Point // from left to right
	Stroke     Paint
	Width      float64
	Dash       float64 // the length of its dashes and gaps; 0 for a solid line
	// Fill fills the area below the line, and puts a dot at each value. Curves that share an area leave it zero.
	Fill Paint
}

// IsFilled reports whether the curve has its area and its dots.
func (v Curve) IsFilled() bool { return v.Fill != Paint{} }

// The size of a filled curve's line, and of the dot at each value.
const (
	CurveWidth = 2.0
	DotRadius  = 2.5
)

// Curve adds a curve, unless it is empty.
func (c *Canvas) Curve(v Curve) {
	if len(v.Values) > 0 {
		v.X, v.Y = c.Origin.X+v.X, c.Origin.Y+v.Y
		c.Shapes = append(c.Shapes, v)
	}
}

// At returns the position of a value.
func (v Curve) At(value Point) Point {
	return Point{v.X + v.W*value.X/v.Max.X, v.Y + v.H*(1-value.Y/v.Max.Y)}
}

func (v Curve) svg(out *strings.Builder) {
	area := Polygon{[]Point{v.At(Point{X: v.Values[0].X})}, v.Fill}
	var line []string
	for _, value := range v.Values {
		area.Points, line = append(area.Points, v.At(value)), append(line, v.At(value).coordinates())
	}
	area.Points = append(area.Points, v.At(Point{X: v.Values[len(v.Values)-1].X}))
	dashes := ""
	if v.Dash > 0 {
		dashes = ` stroke-dasharray="` + num(v.Dash) + `"`
	}
	polyline := fmt.Sprintf(`<polyline points="%s" fill="none" stroke="%s" stroke-width="%s" stroke-linejoin="round"%s/>`, strings.Join(line, " "), v.Stroke.Light, num(v.Width), dashes)
	if !v.IsFilled() {
		out.WriteString(polyline)
		return
	}
	area.svg(out)
	out.WriteString(polyline)
	for _, value := range v.Values {
		at := v.At(value)
		fmt.Fprintf(out, `<circle cx="%s" cy="%s" r="%s" fill="%s"/>`, num(at.X), num(at.Y), num(DotRadius), v.Stroke.Light)
	}
}
