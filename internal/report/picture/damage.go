package picture

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/internal/judge/explain"
	"github.com/lockchaos/simrun/internal/report/canvas"
	"github.com/lockchaos/simrun/internal/report/evidence"
	"github.com/lockchaos/simrun/internal/report/timeline"
	"github.com/lockchaos/simrun/internal/report/wording"
	"github.com/lockchaos/simrun/reports/results"
)

// Damage draws what a violation cost: the faults, the clients involved, and their reads
// and writes, over time. It returns nil for a run without a violation.
func Damage(sc results.Scenario, s results.Strategy, e *evidence.Run) *Picture {
	if e == nil || e.Violation == nil {
		return nil
	}
	w := newWindow(e)
	lock := ""
	if s.Summary != "" {
		lock = "The lock: " + sentence(s.Summary)
	}
	return &Picture{
		Title:    damageTitle(e),
		Subtitle: "Scenario " + sc.Name + ", lock " + s.Name + ". " + wording.ScenarioText(sc),
		Notes:    []string{lock, "Damage: " + sentence(e.Damage.Text), Advice(s)},
		Command:  e.Replay,
		draw:     w.draw,
	}
}

func damageTitle(e *evidence.Run) string { return cmp.Or(e.Damage.Title, e.Property) }

// damageChart draws a window at one width.
type damageChart struct {
	window
	c     *canvas.Canvas
	x     scale
	width float64
	drawn []key        // states that have a bar
	named map[key]bool // states that have a label in a bar
}

func (w window) draw(c *canvas.Canvas, width float64) float64 {
	left := 36.0
	for _, l := range w.lanes {
		left = max(left, min(nameStyle.Width(l.Name)+12, width/4))
	}
	d := damageChart{window: w, c: c, x: scale{float64(w.from), float64(w.to), left, width - 8}, width: width, named: map[key]bool{}}
	first := len(c.Shapes)
	const top = 22
	y := d.drawFaults(top + 4)
	for _, l := range w.lanes {
		y = d.drawLane(l, y) + 6
	}
	// The band lies behind the lanes, but its height is known only now.
	lanes := slices.Clone(c.Shapes[first:])
	c.Shapes = c.Shapes[:first]
	d.drawBand(top, y)
	c.Shapes = append(c.Shapes, lanes...)
	y = d.x.axis(c, y, unit{1e9, " s"})
	return legend(c, left, y, width, slices.DeleteFunc(d.drawn, func(k key) bool { return d.named[k] }))
}

func (d *damageChart) at(ns int64) float64 { return d.x.at(float64(ns)) }

func (d *damageChart) labels() labelRows { return labelRows{left: d.x.left - 6, right: d.width} }

// drawBand marks the time of the damage, or else the moment of the violation.
func (d *damageChart) drawBand(top, bottom float64) {
	from, to, label := d.at(d.Damage.From), d.at(d.Damage.Until), d.Damage.During
	if label == "" {
		from, to, label = d.at(d.Violation.At), d.at(d.Violation.At), d.Property
	}
	wide := max(to-from, 6)
	d.c.Rect((from+to-wide)/2, top, wide, bottom-top, canvas.HarmSoft)
	rows := d.labels()
	rows.add((from+to)/2, label, canvas.Bold(14, canvas.Harm))
	rows.draw(d.c, 0)
}

func (d *damageChart) drawFaults(y float64) float64 {
	style := canvas.Bold(13, canvas.Fault)
	for _, f := range d.faults {
		rows := d.labels()
		rows.add((d.at(f[0].From)+d.at(f[0].To))/2, faultLabel(f[0]), style)
		y = rows.draw(d.c, y)
		d.c.Text(0, y+2, "fault", noteStyle)
		for _, s := range f {
			if from, to := d.at(s.From), d.at(s.To); to-from < 6 {
				d.c.Circle(from, y+3, 3.5, canvas.Fault, canvas.Fault)
			} else {
				d.c.Rect(from, y, to-from, 6, canvas.Fault)
			}
		}
		y += 13
	}
	return y
}

// drawLane draws a lane, with reads above it and other events below, and returns its lower edge.
func (d *damageChart) drawLane(l timeline.Lane, y float64) float64 {
	const high, thin = 36, 16
	above, below := d.labels(), d.labels()
	for _, m := range l.Marks {
		switch {
		case m.Kind == history.Read:
			above.add(d.at(m.At), m.Text, labelStyle)
		case m.Kind == history.Wrote && d.Damage.Harm == check.WrongData:
			below.add(d.at(m.At), m.Text, harmStyle)
		default:
			below.add(d.at(m.At), m.Text, labelStyle)
		}
	}
	y = above.draw(d.c, y)
	middle := y + high/2
	d.c.Text(0, middle, nameStyle.Fit(l.Name, d.x.left-10), nameStyle)
	d.c.Line(d.x.left, middle, d.x.right, middle, 1, canvas.Rule)
	for _, s := range l.Spans {
		k := stateKey(d.Header, s.State)
		from, wide, h := d.at(s.From), d.at(s.To)-d.at(s.From), float64(high)
		if s.State == explain.Waiting || s.State == explain.Releasing {
			h = thin
		}
		if k.label == "" || h == thin && wide < 4 || wide < 1 && (s.From < d.from || s.To > d.to) {
			continue
		}
		if s.State == timeline.Owned {
			wide-- // a gap between two owners
		}
		if k.bar(d.c, from, middle-h/2, max(wide, 1), h, d.spanLabels(s)...) {
			d.named[k] = true
		}
		if wide >= 3 {
			d.drawn = append(d.drawn, k)
		}
	}
	for _, m := range l.Marks {
		d.c.Circle(d.at(m.At), middle, 4.5, canvas.Paper, canvas.Ink)
	}
	return below.draw(d.c, y+high+1)
}

// window is the part of a run that shows its damage.
type window struct {
	*evidence.Run
	from, to int64
	faults   [][]timeline.Span // grouped by their label
	lanes    []timeline.Lane   // their marks have short texts
}

// A picture with more than this cannot be read at a glance. The page's timeline has everything.
const (
	maxLanes  = 6
	maxFaults = 4
	maxMarks  = 6 // in a lane
)

func newWindow(e *evidence.Run) window {
	w := window{Run: e, from: e.FirstProof(), to: max(e.Violation.At, e.Damage.At)}
	include := func(at int64) { w.from, w.to = min(w.from, at), max(w.to, at) }
	for _, seq := range e.Damage.Events {
		include(e.Event(seq).At)
	}
	if e.Damage.During != "" {
		include(e.Damage.From)
		include(e.Damage.Until)
	}
	for _, s := range e.Steps {
		if e.Event(s.Seq).Kind == history.Fired {
			include(s.At)
		}
	}
	const padding = int64(time.Millisecond)
	w.from, w.to = max(w.from-padding, 0), max(w.to, w.to+padding)
	if w.from < w.to/50 {
		w.from = 0 // so that the axis begins with a tick
	}

	clients := e.Damage.Clients
	for _, l := range e.Lanes.Clients {
		if (len(clients) == 0 || slices.Contains(clients, l.Name)) && len(w.lanes) < maxLanes {
			w.lanes = append(w.lanes, w.clip(l))
		}
	}
	slices.SortStableFunc(w.lanes, func(a, b timeline.Lane) int { return slices.Index(clients, a.Name) - slices.Index(clients, b.Name) })
	// Where two clients are inside, their bars already say who has the key.
	if redis := w.clip(e.Lanes.Redis); len(redis.Spans) > 0 && e.Damage.Harm.Compare(check.TwoInside) > 0 {
		w.lanes = append(w.lanes, redis)
	}
	w.faults = w.findFaults()
	return w
}

func (w window) hides(s timeline.Span) bool { return s.To < w.from || s.From > w.to }

// clip keeps the spans in the window, and the marks that prove violation or damage.
func (w window) clip(l timeline.Lane) timeline.Lane {
	out := timeline.Lane{Name: l.Name, Spans: slices.DeleteFunc(slices.Clone(l.Spans), w.hides)}
	for _, m := range l.Marks {
		if !slices.Contains(w.Damage.Events, m.Seq) && !slices.Contains(w.Violation.Events, m.Seq) {
			continue
		}
		if m.Text = markLabel(w.Event(m.Seq)); m.Text != "" && len(out.Marks) < maxMarks {
			out.Marks = append(out.Marks, m)
		}
	}
	return out
}

// findFaults returns the faults that hit Redis or a client shown, or that the steps name.
func (w window) findFaults() [][]timeline.Span {
	shown := slices.DeleteFunc(slices.Clone(w.Lanes.Faults), func(s timeline.Span) bool {
		hit := s.Client == "" || slices.ContainsFunc(w.lanes, func(l timeline.Lane) bool { return l.Name == s.Client })
		return w.hides(s) || !hit && !slices.Contains(w.Proof, s.Seq)
	})
	groups := wording.GroupBy(shown, faultLabel)
	return groups[:min(len(groups), maxFaults)]
}

func faultLabel(s timeline.Span) string {
	name := history.FaultName(s.Fault)
	if name == "message" {
		name = "message fault"
	}
	if s.Client != "" {
		name += " hits " + s.Client
	}
	return name
}

// markLabel names an event in a few words. It returns "" if the bars show the event.
func markLabel(x *history.Event) string {
	switch x.Kind {
	case history.Read:
		return fmt.Sprintf("%s reads stock %d", x.Client, x.Value)
	case history.Wrote:
		return fmt.Sprintf("%s writes %d", x.Client, x.Value)
	case history.Rejected:
		return x.Client + "'s write is refused"
	case history.Aborted:
		return x.Client + " rolls back"
	case history.Noticed:
		return x.Client + " sees the loss"
	case history.Refused:
		return "Acquire fails"
	case history.Released:
		if !x.Succeeded() {
			return "Release fails"
		}
		return "Release returns"
	case history.Closed:
		return x.Client + " closes its lock"
	case history.Renewed:
		return x.Client + " renews"
	case history.Expired:
		return "key expires"
	case history.Unlocked:
		return cmp.Or(x.Client, "a third party") + " deletes the key"
	}
	return ""
}

// spanLabels names a span, the longest name first.
func (w window) spanLabels(s timeline.Span) []string {
	switch cause := w.Event(s.Seq); {
	case s.State == timeline.Owned:
		return []string{"key belongs to " + s.Owner, s.Owner + "'s key", s.Owner}
	case s.State != explain.Lost:
		return []string{states[s.State].label}
	case cause.Kind == history.Expired && cause.Dur == 0:
		return []string{"in section, lock expired", "lock expired", "expired"}
	case cause.Kind == history.Unlocked && cause.Client != "":
		return []string{"in section, lock deleted by " + cause.Client, "deleted by " + cause.Client, "lock lost"}
	}
	return []string{states[s.State].label, "lock lost"}
}

// Featured picks the lock whose violation shows a scenario best: a failing lock, or the
// user's own, or else the strongest broken lock. A weaker lock often breaks before the
// scenario's fault matters. Without faults, the lock that violates most properties shows most.
func Featured(sc results.Scenario) (s results.Strategy, found bool) {
	alone := results.Results{Scenarios: []results.Scenario{sc}}
	worst, found := wording.Worst(alone)
	if !found || wording.Fails(worst.Cell) || wording.IsOwn(worst.Cell.Name) {
		return worst.Cell, found
	}
	for _, lock := range wording.LeadNames(alone) {
		next := wording.FindStrategy(sc, lock)
		if next.FirstViolation != nil && (len(sc.Faults) > 0 || len(next.Violations) >= len(s.Violations)) {
			s = *next
		}
	}
	return s, true
}
