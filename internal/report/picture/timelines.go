package picture

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/internal/judge/explain"
	"github.com/lockchaos/simrun/internal/report/canvas"
	"github.com/lockchaos/simrun/internal/report/evidence"
	"github.com/lockchaos/simrun/internal/report/timeline"
	"github.com/lockchaos/simrun/internal/report/wording"
	"github.com/lockchaos/simrun/reports/results"
)

// Timelines draws the recorded runs of a scenario's locks on one time axis. Each shows the part of its run
// with the worst harm, from the entry of the holder that a fault hits, so that like events stand one below the other.
// It returns nil if fewer than two runs have a holder, and among many scenarios, where it would cost too much time.
func Timelines(r results.Results, sc results.Scenario, runs evidence.Runs) *Picture {
	if len(sc.Strategies) < 2 || len(r.Scenarios) > results.FewScenarios {
		return nil
	}
	var chart timelines
	for _, s := range sc.Strategies {
		if x, found := newExcerpt(s.Name, runs.Of(sc, s)); found && s.Guarantee != results.NotApplicable {
			chart.excerpts, chart.length = append(chart.excerpts, x), max(chart.length, x.length)
		}
	}
	if len(chart.excerpts) < 2 {
		return nil
	}
	start := "a holder enters"
	if len(sc.Faults) > 0 {
		start = "a fault comes or, if it hits a holder, when that holder enters"
	}
	return &Picture{
		Title:    "One run of each lock in the scenario " + sc.Name,
		Subtitle: strings.TrimSpace(sentence(wording.ScenarioText(sc)) + " " + sentence(text.Capital(wording.Settings(sc)))),
		Notes:    []string{"A label sums up a whole run, and the lanes show where its worst harm first occurs. Time 0 is when " + start + ". Other runs may go differently."},
		Command:  command(r.Made),
		draw:     chart.draw,
	}
}

// excerpt is the part of a run in which one holder works and the next takes over.
type excerpt struct {
	*evidence.Run
	lock         string
	holder       string
	from, length int64
	violations   []check.Violation
}

// stay is the time that a client spends in one critical section.
type stay struct {
	client   string
	from, to int64
}

// staysOf lists the stays of all clients in the order of entry.
func staysOf(t timeline.Timeline) (all []stay) {
	for _, l := range t.Clients {
		inside := false
		for _, s := range l.Spans {
			was := inside
			inside = s.State == explain.Inside || s.State == explain.Lost || s.State == explain.Rollback
			if inside && was {
				all[len(all)-1].to = s.To
			} else if inside {
				all = append(all, stay{l.Name, s.From, s.To})
			}
		}
	}
	slices.SortStableFunc(all, func(a, b stay) int { return cmp.Compare(a.from, b.from) })
	return all
}

func newExcerpt(lock string, e *evidence.Run) (x excerpt, found bool) {
	if e == nil {
		return x, false
	}
	stays := staysOf(e.Lanes)
	if len(stays) == 0 {
		return x, false
	}
	violations := e.Violations()
	part := func(first int, from, end int64) excerpt {
		end = max(end, stays[first].to, stays[min(first+1, len(stays)-1)].to)
		return excerpt{e, lock, stays[first].client, from, max(end-from, 1), violations}
	}
	worst, hasHarm := firstOfWorstHarm(violations)
	showsWorst := func(x excerpt) bool { return !hasHarm || x.from <= worst.At && beginOf(worst) <= x.from+x.length }
	for _, fault := range e.Lanes.Faults {
		first, at := startAt(fault, stays)
		if x = part(first, at, fault.To); showsWorst(x) {
			return x, true
		}
	}
	for i, s := range stays {
		if x = part(i, s.from, 0); showsWorst(x) {
			break
		}
	}
	return x, true
}

func firstOfWorstHarm(violations []check.Violation) (_ check.Violation, found bool) {
	for _, property := range []string{results.LostUpdate, results.Overlap} {
		if i := slices.IndexFunc(violations, func(v check.Violation) bool { return v.Property == property }); i >= 0 {
			return violations[i], true
		}
	}
	return check.Violation{}, false
}

// startAt returns the stay that a fault hits, and its beginning. If the fault hits none, it returns
// the stay that ends next, or else the last, and the time of the fault.
func startAt(fault timeline.Span, stays []stay) (first int, from int64) {
	for i, s := range slices.Backward(stays) {
		if s.from <= fault.From && fault.From <= s.to && (fault.Client == "" || fault.Client == s.client) {
			return i, s.from
		}
	}
	if i := slices.IndexFunc(stays, func(s stay) bool { return s.to >= fault.From }); i >= 0 {
		return i, fault.From
	}
	return len(stays) - 1, fault.From
}

// timelines has a group of lanes for each lock.
type timelines struct {
	excerpts []excerpt
	length   int64 // of the longest excerpt
}

var (
	faultKey      = key{look{fill: canvas.Fault, text: canvas.Paper}, "fault"}
	twoHoldersKey = key{look{fill: canvas.TwoInside}, "two holders"}
	lostUpdateKey = key{look{fill: canvas.WrongData}, "lost update"}
)

func (t timelines) draw(c *canvas.Canvas, width float64) (y float64) {
	const left, slack = 44, 1.02 // the slack keeps the last write off the edge
	axis := scale{0, slack * float64(t.length), left, width - 8}
	var keys []key
	for _, x := range t.excerpts {
		d := excerptChart{excerpt: x, c: c, x: scale{float64(x.from), float64(x.from) + axis.to, axis.left, axis.right}}
		c.Line(0, y, width, y, 1, canvas.Rule)
		y = heading(c, wording.Remark{Names: []string{x.lock}, Text: d.caption()}, y+6, width)
		y = d.draw(y+3) + 8
		keys = append(keys, d.keys...)
	}
	return legend(c, left, axis.axis(c, y, unit{1e9, " s"}), width, keys)
}

// excerptChart draws one excerpt.
type excerptChart struct {
	excerpt
	c    *canvas.Canvas
	x    scale
	keys []key // of what it has drawn
}

func (d *excerptChart) at(ns int64) float64 { return d.x.at(float64(ns)) }

func (d *excerptChart) shows(from, to int64) bool { return to >= d.from && float64(from) <= d.x.to }

// shown returns the violations of a property that the excerpt shows.
func (d *excerptChart) shown(property string) []check.Violation {
	return slices.DeleteFunc(slices.Clone(d.violations), func(v check.Violation) bool {
		return v.Property != property || !d.shows(beginOf(v), v.At)
	})
}

// beginOf returns when two holders met, or else the moment of a violation.
func beginOf(v check.Violation) int64 {
	if v.Property == results.Overlap {
		return v.At - v.Size
	}
	return v.At
}

// caption says what happens in the whole run.
func (d *excerptChart) caption() string {
	counts, isLockedOut := map[string]int{}, false
	for _, v := range d.violations {
		counts[v.Property]++
		isLockedOut = isLockedOut || check.HarmOf(v.Property) == check.LockedOut && !v.NobodyWaited
	}
	harms := []string{"mutual exclusion holds"}
	if counts[results.Overlap] > 0 {
		harms = []string{"two holders"}
	}
	if n := counts[results.LostUpdate]; n > 0 {
		harms = append(harms, text.Count(n, "lost update"))
	}
	if isLockedOut {
		harms = append(harms, "others are locked out")
	}
	rollsBack := func(m timeline.Mark) bool { return m.Kind == history.Aborted }
	if slices.ContainsFunc(d.Lanes.Clients, func(l timeline.Lane) bool { return slices.ContainsFunc(l.Marks, rollsBack) }) {
		stopped := "each holder"
		if slices.ContainsFunc(d.Events, func(e history.Event) bool { return e.Kind == history.Checked }) {
			stopped = "a holder"
		}
		harms = append(harms, "the lock stops "+stopped)
	}
	return fmt.Sprintf("%s (seed %d)", strings.Join(harms, ", "), d.Header.Seed)
}

// lanes returns the holder's lane, and those of the clients that enter after it.
func (d *excerptChart) lanes() []timeline.Lane {
	const most = 4
	order := []string{d.holder}
	for _, s := range staysOf(d.Lanes) {
		if d.shows(s.from, s.to) && !slices.Contains(order, s.client) {
			order = append(order, s.client)
		}
	}
	for _, l := range d.Lanes.Clients {
		if !slices.Contains(order, l.Name) {
			order = append(order, l.Name)
		}
	}
	return wording.Map(order[:min(len(order), most)], func(name string) timeline.Lane {
		return d.Lanes.Clients[slices.IndexFunc(d.Lanes.Clients, func(l timeline.Lane) bool { return l.Name == name })]
	})
}

// draw draws the faults, the lanes and the times with two holders, and returns the lower edge.
func (d *excerptChart) draw(y float64) float64 {
	const high, strip = 20, 6
	if len(d.Lanes.Faults) > 0 {
		d.c.Text(0, y+high/2-2, "fault", noteStyle)
		for _, f := range d.Lanes.Faults {
			if d.shows(f.From, f.To) {
				d.span(faultKey, f.From, f.To, y, high-4, faultLabel(f))
			}
		}
		y += high
	}
	for _, l := range d.lanes() {
		d.drawLane(l, y, high-2)
		y += high
	}
	for _, v := range d.shown(results.Overlap) {
		d.span(twoHoldersKey, beginOf(v), v.At, y+1, strip)
	}
	return y + strip
}

func (d *excerptChart) drawLane(l timeline.Lane, y, high float64) {
	d.c.Text(0, y+high/2, labelStyle.Fit(l.Name, d.x.left-6), labelStyle)
	for _, s := range l.Spans {
		k := stateKey(d.Header, s.State)
		isBrief := d.at(s.To)-d.at(s.From) < markWidth
		switch {
		case k.label == "" || s.State == explain.Releasing || !d.shows(s.From, s.To):
		case s.State == explain.Waiting:
			if !isBrief {
				d.span(k, s.From, s.To, y+high/2-2, 4)
			}
		case s.State == explain.Rollback && isBrief:
			d.mark(k, s.From, y, high)
		case d.at(s.To)-d.at(s.From) >= 1 || s.State == explain.Inside:
			d.span(k, s.From, s.To, y, high)
		}
	}
	for _, v := range d.shown(results.LostUpdate) {
		if len(v.Clients) > 0 && v.Clients[0] == l.Name {
			d.mark(lostUpdateKey, v.At, y, high)
		}
	}
}

const markWidth = 6

// mark draws a moment, set off from the bars beside it.
func (d *excerptChart) mark(k key, at int64, y, high float64) {
	d.c.Rect(d.at(at)-1.5, y, markWidth+3, high, canvas.Paper)
	k.bar(d.c, d.at(at), y-1, markWidth, high+2)
	d.keys = append(d.keys, k)
}

// span draws a bar that is wide enough to see, even for an instant.
func (d *excerptChart) span(k key, from, to int64, y, high float64, labels ...string) {
	k.bar(d.c, d.at(from), y, max(d.at(to)-d.at(from), 3), high, labels...)
	d.keys = append(d.keys, k)
}
