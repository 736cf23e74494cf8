// Package picture lays out the pictures of a report on a canvas. Each picture has its
// finding as title and ends with the command that makes it, so it can be pasted alone.
package picture

import (
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/lockchaos/simrun/internal/base/limits"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/internal/judge/explain"
	"github.com/lockchaos/simrun/internal/report/canvas"
	"github.com/lockchaos/simrun/internal/report/timeline"
	"github.com/lockchaos/simrun/internal/report/wording"
	"github.com/lockchaos/simrun/reports/results"
)

// Picture is a chart with its captions.
type Picture struct {
	Title    string // the finding
	Subtitle string
	Notes    []string // below the chart
	Command  string

	description string  // for screen readers
	minWidth    float64 // of the chart in a file
	// draw draws the chart, with its top left corner at 0, 0, and returns its height.
	draw func(c *canvas.Canvas, width float64) float64
}

const (
	fileWidth = 860 // without the border
	border    = 28
)

var (
	nameStyle  = canvas.Bold(14, canvas.Ink)
	labelStyle = canvas.Sans(13, canvas.Ink)
	noteStyle  = canvas.Sans(12, canvas.Quiet)
	harmStyle  = canvas.Bold(13, canvas.Harm)
)

// File draws the whole picture.
func (p *Picture) File() *canvas.Canvas {
	width := max(p.minWidth, fileWidth)
	c := &canvas.Canvas{Width: width + 2*border, Title: p.Title, Description: p.Subtitle + p.description}
	y := c.Paragraph(border, 20, width, p.Title, canvas.Bold(22, canvas.Ink))
	y = c.Paragraph(border, y+3, width, p.Subtitle, canvas.Sans(14, canvas.Quiet))
	c.Origin = canvas.Point{X: border, Y: y + 14}
	y = p.draw(c, width) + 8
	for _, note := range p.Notes {
		if note != "" {
			y = c.Paragraph(0, y+3, width, note, labelStyle)
		}
	}
	y = c.Paragraph(0, y+6, width, p.Command, canvas.Mono(13, canvas.Quiet))
	c.Height = math.Ceil(c.Origin.Y + y + 18)
	return c
}

// Chart draws the chart alone, for a page that sets the captions as text.
func (p *Picture) Chart(width float64) *canvas.Canvas {
	c := &canvas.Canvas{Width: width, Title: p.Title}
	c.Height = math.Ceil(p.draw(c, width))
	return c
}

// sentence ends a text with a full stop. It adds no capital, as the text may begin with a name.
func sentence(s string) string {
	if s == "" {
		return ""
	}
	return strings.TrimSuffix(s, ".") + "."
}

// maxCommand is the longest command below a picture, in bytes. A command may name thousands of files.
const maxCommand = 400

func command(m *results.Made) string {
	if m == nil {
		return ""
	}
	return limits.Cut(m.Command, maxCommand)
}

// look is the style of a bar.
type look struct {
	fill, text canvas.Paint
	hatch      canvas.Paint // zero for a plain bar
}

var harmLooks = map[check.Harm]look{
	check.WrongData: {fill: canvas.WrongData, text: canvas.White},
	check.TwoInside: {fill: canvas.TwoInside, text: canvas.Black},
	check.LockedOut: {fill: canvas.LockedOut, text: canvas.Black},
	check.OtherFlaw: {fill: canvas.OtherFlaw, text: canvas.Ink},
	check.OK:        {fill: canvas.OK, text: canvas.Ink},
	wording.Unknown: {fill: canvas.Soft, text: canvas.Ink, hatch: canvas.Rule},
}

// key is an entry of a legend.
type key struct {
	look
	label string
}

var states = map[timeline.State]key{
	explain.Waiting:   {look{fill: canvas.Rule, text: canvas.Ink}, "waits"},
	explain.Releasing: {look{fill: canvas.Rule, text: canvas.Ink}, "releases"},
	explain.Inside:    {look{fill: canvas.Held, text: canvas.White}, "has the lock"},
	explain.Lost:      {look{canvas.Lost, canvas.White, canvas.LostHatch}, "in section, lock lost"},
	explain.Rollback:  {look{fill: canvas.Rollback, text: canvas.White}, "rolls back"},
	explain.Dead:      {look{fill: canvas.Ink, text: canvas.Paper}, "crashed"},
	timeline.Owned:    {look{fill: canvas.Owner, text: canvas.White}, "key in Redis"},
	timeline.Fault:    {look{fill: canvas.FaultSoft, text: canvas.Fault}, "fault"},
}

// stateKey returns the key of a state in a run, whose server may not be Redis.
func stateKey(h history.Header, s timeline.State) key {
	if s == timeline.Owned {
		return key{states[s].look, "key in " + h.ServerName()}
	}
	return states[s]
}

// bar draws a bar with the first label that fits, and reports whether one did.
func (l look) bar(c *canvas.Canvas, x, y, w, h float64, labels ...string) bool {
	c.Rect(x, y, w, h, l.fill)
	hatched := l.hatch != canvas.Paint{}
	if hatched {
		c.Hatch(x, y, w, h, l.hatch)
	}
	style := canvas.Bold(13, l.text).Centered()
	if h < 24 {
		style = canvas.Sans(12, l.text).Centered()
	}
	for _, label := range labels {
		if wide := style.Width(label); wide > 0 && wide+12 <= w {
			if hatched {
				c.Rect(x+(w-wide)/2-3, y+h/2-8, wide+6, 16, l.fill)
			}
			c.Text(x+w/2, y+h/2, label, style)
			return true
		}
	}
	return false
}

// legend draws each distinct key below top and returns the lower edge.
func legend(c *canvas.Canvas, left, top, right float64, keys []key) float64 {
	x := left
	for i, k := range keys {
		if slices.Contains(keys[:i], k) {
			continue
		}
		wide := 24 + noteStyle.Width(k.label)
		if i == 0 || x+wide > right {
			x, top = left, top+20
		}
		k.bar(c, x, top-14, 18, 12)
		c.Text(x+24, top-8, k.label, noteStyle)
		x += wide + 16
	}
	return top
}

// scale maps values to horizontal positions.
type scale struct{ from, to, left, right float64 }

// at returns the position of a value, or of the nearer end if it is outside.
func (s scale) at(v float64) float64 {
	share := (v - s.from) / (s.to - s.from)
	if math.IsNaN(share) {
		return s.left
	}
	return s.left + min(max(share, 0), 1)*(s.right-s.left)
}

// axis draws the scale at y and returns its lower edge. Values are shown in a unit.
func (s scale) axis(c *canvas.Canvas, y float64, u unit) float64 {
	c.Line(s.left, y, s.right, y, 1, canvas.Quiet)
	for _, t := range ticks(s.from/u.size, s.to/u.size, min((s.right-s.left)/60, 9)) {
		x, label := s.at(t.value*u.size), t.label+u.suffix
		c.Line(x, y, x, y+5, 1, canvas.Quiet)
		c.Text(min(x, c.Width-c.Origin.X-noteStyle.Width(label)/2), y+15, label, noteStyle.Centered())
	}
	return y + 24
}

// unit converts the values of a scale for display.
type unit struct {
	size   float64
	suffix string
}

type tick struct {
	value float64
	label string
}

// ticks returns round values that divide a range into at most n parts.
func ticks(from, to, n float64) (all []tick) {
	step := math.Pow(10, math.Floor(math.Log10((to-from)/n)))
	if !(step > 0) || math.IsInf(step, 0) {
		return nil
	}
	for _, f := range []float64{1, 2, 5, 10} {
		if (to-from)/(step*f) <= n {
			step *= f
			break
		}
	}
	decimals := max(0, -int(math.Floor(math.Log10(step)+1e-9)))
	for i := range int(n) + 1 {
		if v := (math.Ceil(from/step) + float64(i)) * step; v <= to+step/1e6 {
			all = append(all, tick{v, strconv.FormatFloat(v, 'f', decimals, 64)})
		}
	}
	return all
}

// labelRows places labels, from left to right, in as many rows as keep them apart.
type labelRows struct {
	left, right float64
	ends        []float64 // of the last label in each row
	labels      []canvas.Text
}

const labelHeight = 17

// add centres a label at x, as far as the edges allow.
func (r *labelRows) add(x float64, label string, s canvas.Style) {
	label = s.Fit(label, r.right-r.left)
	wide := s.Width(label)
	x = max(r.left, min(x-wide/2, r.right-wide))
	row := slices.IndexFunc(r.ends, func(end float64) bool { return end+10 < x })
	if row < 0 {
		row, r.ends = len(r.ends), append(r.ends, 0)
	}
	r.ends[row] = x + wide
	r.labels = append(r.labels, canvas.Text{X: x, Y: (float64(row)+0.5)*labelHeight + 1, Text: label, Style: s})
}

// draw draws the labels below top and returns the lower edge.
func (r *labelRows) draw(c *canvas.Canvas, top float64) float64 {
	for _, l := range r.labels {
		c.Text(l.X, top+l.Y, l.Text, l.Style)
	}
	return top + float64(len(r.ends))*labelHeight + 2
}
