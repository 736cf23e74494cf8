package picture

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"
	"time"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/explain"
	"github.com/lockchaos/simrun/internal/report/canvas"
	"github.com/lockchaos/simrun/internal/report/evidence"
	"github.com/lockchaos/simrun/internal/report/timeline"
)

// The sizes of a space-time diagram.
const (
	timesWidth = 72
	laneWidth  = 86
	headHeight = 24  // for the names of the lanes
	stepGap    = 27  // from one step to the next
	messageGap = 13  // to an end of a message that is not a step
	idleGap    = 34  // a gap of time that is not drawn
	wordsWidth = 440 // for the steps in words
	lineHeight = 16  // from one line of a step to the next
	barWidth   = 14
)

// SpaceTime draws the steps of a violation as a space-time diagram: clients, Redis and
// the store as vertical lines, messages as arrows, and each step in words beside it.
// It returns nil if no client takes part in the steps.
func SpaceTime(e *evidence.Run) *Picture {
	if e == nil || !e.HasDiagram() {
		return nil
	}
	d := newDiagram(e, true)
	p := &Picture{
		Title:    damageTitle(e),
		Subtitle: fmt.Sprintf("Scenario %s, lock %s, seed %d: %s", e.Header.Scenario, e.Lock, e.Header.Seed, sentence(e.Violation.Text)),
		Notes:    []string{"Damage: " + sentence(e.Damage.Text)},
		Command:  e.Replay,
		minWidth: d.right() + wordsWidth, draw: d.draw,
	}
	for i, s := range e.Steps {
		p.description += fmt.Sprintf(" %d. %s: %s.", i+1, timeline.Clock(s.At), s.Text)
	}
	return p
}

// SpaceTimeChart is the diagram of [SpaceTime] without words, for a page that lists the steps.
func SpaceTimeChart(e *evidence.Run) *canvas.Canvas {
	if !e.HasDiagram() {
		return nil
	}
	d := newDiagram(e, false)
	return (&Picture{Title: "The steps as a space-time diagram", draw: d.draw}).Chart(d.right())
}

func (d *diagram) draw(c *canvas.Canvas, width float64) float64 {
	var keys []key
	for _, b := range d.shades() {
		states[b.state].bar(c, b.x, b.y, b.w, b.h)
		style := canvas.Bold(12, canvas.Fault).Centered()
		if style.Turn = -90; style.Width(b.text)+8 < b.h {
			c.Text(b.x+14, b.y+b.h/2-4, b.text, style)
		}
		keys = append(keys, stateKey(d.Header, b.state))
	}
	for _, name := range d.lanes {
		style := canvas.Bold(13, canvas.Ink).Centered()
		c.Text(d.x(name), 10, style.Fit(d.title(name), laneWidth-4), style)
		c.Line(d.x(name), headHeight, d.x(name), d.bottom, 1.5, canvas.Rule)
	}
	for _, b := range d.bars() {
		states[b.state].bar(c, b.x, b.y, b.w, b.h)
		if style := canvas.Bold(11, canvas.White).Centered(); b.h > 30 && style.Width(b.text) <= b.w {
			c.Text(b.x+b.w/2, b.y+18, b.text, style)
		}
		keys = append(keys, stateKey(d.Header, b.state))
	}
	for _, g := range d.gaps {
		c.Text(timesWidth-8, g.y, g.text, noteStyle.Right())
	}
	for _, m := range d.messages {
		d.drawArrow(c, m)
	}
	d.drawSteps(c)
	y := legend(c, 0, d.bottom+6, width, keys)
	return c.Paragraph(0, y+2, width, "Time runs down, not to scale. Filled steps prove the violation.", noteStyle)
}

func (d *diagram) drawSteps(c *canvas.Canvas) {
	last := ""
	for i, s := range d.Steps {
		x, y := d.x(d.laneOf(d.Event(s.Seq))), d.y[s.Seq]
		if at := timeline.Clock(s.At); at != last {
			c.Text(timesWidth-8, y, at, canvas.Sans(12, canvas.Ink).Right())
			last = at
		}
		fill, ink, outline := canvas.Paper, canvas.Ink, canvas.Ink
		if s.Key {
			fill, ink, outline = canvas.Lost, canvas.White, canvas.Paper
		}
		c.Circle(x, y, 9, fill, outline)
		c.Text(x, y, strconv.Itoa(i+1), canvas.Bold(11, ink).Centered())
		if d.wrapped == nil {
			continue
		}
		c.Text(d.right()+14, y, strconv.Itoa(i+1), noteStyle.Right())
		for n, line := range d.wrapped[i] {
			c.Text(d.right()+22, y+float64(n)*lineHeight, line, stepStyle(s))
		}
	}
}

// drawArrow draws a message, with its text next to the client.
func (d *diagram) drawArrow(c *canvas.Canvas, m message) {
	const (
		flight = 10 // how much higher a message begins if the history does not say when it was sent
		dot    = 10 // room for a step's number
	)
	x1, x2, y2 := d.x(m.from), d.x(m.to), d.y[m.arrived]
	way := math.Copysign(1, x2-x1)
	x := x1 + way*laneWidth/2
	if !d.IsClient(m.from) {
		x = x2 - way*laneWidth/2
	}
	y1 := d.y[m.sent]
	if m.sent == 0 {
		y1 = y2 - flight
		c.Circle(x1, y1, 1.5, canvas.Ink, canvas.Ink)
	}
	x2 -= way * dot
	c.Arrow(x1, y1, x2, y2, canvas.Ink)

	style := canvas.Sans(12, canvas.Ink).Centered()
	if m.command {
		style = canvas.Mono(11, canvas.Ink).Centered()
	}
	slope, aside := (y2-y1)/(x2-x1), -9.0
	if m.from == redisLane {
		aside = 9 // the request may be above
	}
	style.Turn = math.Round(math.Atan(slope) * 180 / math.Pi)
	c.Text(x, y1+slope*(x-x1)+aside*math.Hypot(1, min(math.Abs(slope), 2)), style.Fit(m.text, laneWidth), style)
}

func stepStyle(s explain.Step) canvas.Style {
	if s.Key {
		return harmStyle
	}
	return labelStyle
}

// wrapWords breaks a step into lines. It leaves out the trace of a fault, which the history has.
func wrapWords(s explain.Step) []string {
	return stepStyle(s).Wrap(cmp.Or(s.WithoutTrace, s.Text), wordsWidth-22)
}

// diagram holds the positions of the lanes and moments of a space-time diagram.
type diagram struct {
	*evidence.Run
	lanes    []string
	messages []message
	moments  []*history.Event // steps, and the other ends of messages
	y        map[int]float64  // of each moment, by Seq
	wrapped  [][]string       // the lines of each step in words; nil if they are not shown
	gaps     []box
	bottom   float64
}

// box is a bar, a fault or a gap in time.
type box struct {
	x, y, w, h float64
	state      timeline.State
	text       string
}

func newDiagram(e *evidence.Run, words bool) *diagram {
	d := &diagram{Run: e, messages: findMessages(e), y: map[int]float64{}}
	stepNumber := map[int]int{}
	for i, s := range e.Steps {
		stepNumber[s.Seq] = i + 1
		if words {
			d.wrapped = append(d.wrapped, wrapWords(s))
		}
	}
	d.chooseLanes()
	d.messages = slices.DeleteFunc(d.messages, func(m message) bool { return !slices.Contains(d.lanes, m.from) || !slices.Contains(d.lanes, m.to) })
	ends := map[int]bool{}
	for _, m := range d.messages {
		ends[m.sent], ends[m.arrived] = true, true
	}
	for i := range e.Events {
		if x := &e.Events[i]; stepNumber[x.Seq] > 0 || ends[x.Seq] {
			d.moments = append(d.moments, x)
		}
	}
	d.place(stepNumber)
	return d
}

// chooseLanes puts Redis between the first client and the others, so that few arrows cross
// a line, and the store last.
func (d *diagram) chooseLanes() {
	var clients []string
	resource := false
	add := func(name string) {
		if d.IsClient(name) && !slices.Contains(clients, name) {
			clients = append(clients, name)
		}
	}
	for _, s := range d.Steps {
		x := d.Event(s.Seq)
		add(x.Client)
		add(x.Owner)
		resource = resource || d.laneOf(x) == resourceLane || x.Kind == history.Read
	}
	d.lanes = slices.Insert(clients, min(1, len(clients)), redisLane)
	if resource {
		d.lanes = append(d.lanes, resourceLane)
	}
}

// place sets the y of each moment. The distances fit the texts and are not to scale.
func (d *diagram) place(stepNumber map[int]int) {
	const idleShare = 25 // a gap longer than 1/25 of the whole is labelled
	first, last := d.moments[0], d.moments[len(d.moments)-1]
	y := headHeight + 22.0
	for i, x := range d.moments {
		if i > 0 {
			before := d.moments[i-1]
			y += d.room(stepNumber[before.Seq], stepNumber[x.Seq])
			if passed := x.At - before.At; passed > (last.At-first.At)/idleShare {
				d.gaps = append(d.gaps, box{y: y + 4, text: "+ " + text.Measured(time.Duration(passed))})
				y += idleGap
			}
		}
		d.y[x.Seq] = y
	}
	d.bottom = y + max(20, d.room(stepNumber[last.Seq], 0)-10)
}

// room returns the distance between two moments. Each is given by its step number, or 0.
func (d *diagram) room(before, next int) float64 {
	switch {
	case before == 0:
		return messageGap
	case len(d.wrapped) > 0:
		return max(stepGap, float64(len(d.wrapped[before-1]))*lineHeight+10)
	case next == 0:
		return messageGap
	}
	return stepGap
}

// right is the right edge of the lanes.
func (d *diagram) right() float64 { return timesWidth + float64(len(d.lanes))*laneWidth }

func (d *diagram) x(lane string) float64 {
	return timesWidth + float64(max(0, slices.Index(d.lanes, lane)))*laneWidth + laneWidth/2
}

func (d *diagram) title(lane string) string {
	switch {
	case lane == redisLane && d.Header.Servers > 1:
		return fmt.Sprintf("%d × Redis", d.Header.Servers)
	case lane == redisLane:
		return d.Header.ServerName()
	case lane == resourceLane:
		return lane
	}
	return "client " + lane
}

// laneOf returns the lane in which an event happens.
func (d *diagram) laneOf(x *history.Event) string {
	switch x.Kind {
	case history.Wrote, history.Rejected:
		return resourceLane
	case history.Command, history.Locked, history.Renewed, history.Joined, history.Unlocked, history.Expired, history.Voted,
		history.Shortened, history.Changed, history.Errored:
		return redisLane
	}
	return cmp.Or(x.Client, redisLane)
}

// height returns the y of any event, interpolated between the moments around it.
func (d *diagram) height(seq int, at int64) float64 {
	if y, known := d.y[seq]; known {
		return y
	}
	next := slices.IndexFunc(d.moments, func(x *history.Event) bool { return x.Seq > seq })
	switch next {
	case 0:
		return headHeight
	case -1:
		return d.bottom
	}
	a, b := d.moments[next-1], d.moments[next]
	share := 0.5
	if b.At > a.At {
		share = float64(at-a.At) / float64(b.At-a.At)
	}
	return d.y[a.Seq] + math.Round(min(max(share, 0), 1)*(d.y[b.Seq]-d.y[a.Seq]))
}

// bars show what each client does, and who owns the key.
func (d *diagram) bars() (all []box) {
	server := d.Lanes.Redis
	server.Name = redisLane
	for _, lane := range append(slices.Clone(d.Lanes.Clients), server) {
		if !slices.Contains(d.lanes, lane.Name) {
			continue
		}
		for i, s := range lane.Spans {
			end := d.SeqAt(s.To)
			if i+1 < len(lane.Spans) && lane.Spans[i+1].From == s.To {
				end = lane.Spans[i+1].Seq
			}
			// Several steps may share the instant at which the key goes.
			if j := slices.IndexFunc(lane.Marks, func(m timeline.Mark) bool {
				return m.At == s.To && m.Seq > s.Seq && (m.Kind == history.Expired || m.Kind == history.Unlocked)
			}); j >= 0 {
				end = lane.Marks[j].Seq
			}
			if b := d.box(lane.Name, s, end, barWidth); s.State != explain.Waiting && s.State != explain.Releasing && b.h > 0 {
				all = append(all, b)
			}
		}
	}
	return all
}

// shades returns a box for each lasting fault, to be drawn behind its target.
func (d *diagram) shades() (all []box) {
	for _, s := range d.Lanes.Faults {
		lane := cmp.Or(s.Client, redisLane)
		if s.To == s.From || !slices.Contains(d.lanes, lane) {
			continue
		}
		b := d.box(lane, s, d.SeqAt(s.To), laneWidth-12)
		b.text = history.FaultName(s.Fault)
		// Overlapping faults share a box, or one would cover the name of the other.
		if i := slices.IndexFunc(all, func(a box) bool { return a.x == b.x && b.y < a.y+a.h }); i >= 0 {
			a := &all[i]
			if a.h = max(a.h, b.y+b.h-a.y); a.text != b.text {
				a.text = "faults"
			}
		} else if b.h > 0 {
			all = append(all, b)
		}
	}
	return all
}

func (d *diagram) box(lane string, s timeline.Span, end int, width float64) box {
	from, to := d.height(s.Seq, s.From), d.height(end, s.To)
	return box{d.x(lane) - width/2, from, width, to - from, s.State, s.Owner}
}
