package picture

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/internal/report/canvas"
	"github.com/lockchaos/simrun/internal/report/wording"
	"github.com/lockchaos/simrun/reports/results"
)

// Margin draws at which values each lock is ok: a bar for one parameter, a map for two.
func Margin(m results.Margin) *Picture {
	groups := marginGroups(m)
	p := &Picture{
		Subtitle: strings.TrimSpace("Scenario " + m.Scenario + ". " + sentence(m.Summary) + " " + wording.MomentsText(m) + " " + sentence(wording.NumbersText(m.Numbers))),
		Notes:    []string{"At least " + text.Count(m.Runs, "run") + " of each lock at each value, in virtual time. The colour shows the worst harm in any run."},
		Command:  command(m.Made),
	}
	if m.Interrupted {
		p.Notes = append(p.Notes, "The search was interrupted, so the boundaries are less exact.")
	}
	if len(m.Parameters) == 2 {
		p.Notes = append(p.Notes, "Rare failures begin earlier than a map shows. Vary one parameter to get a safe value.")
		p.Title = "Where failures were seen, by " + m.Parameters[0].Name + " and " + m.Parameters[1].Name
		p.draw = func(c *canvas.Canvas, width float64) float64 { return drawMaps(c, width, m, groups) }
	} else {
		p.Notes = append(p.Notes, sentence(text.Capital(wording.SafeCaveat(m))))
		p.Title = barsTitle(m.Parameters[0], groups)
		p.draw = func(c *canvas.Canvas, width float64) float64 { return drawBars(c, width, m.Parameters[0], groups) }
	}
	return p
}

// barsTitle names the last locks that have a boundary, or else those that are always ok.
func barsTitle(p results.MarginParameter, groups []marginGroup) string {
	title := "No lock is known to be ok at any value of " + p.Name
	for _, g := range slices.Backward(groups) {
		if i := slices.IndexFunc(g.rows[0], valueRange.ok); i >= 0 {
			title = finding(p, g.names, g.rows[0][i])
			if len(g.rows[0]) > 1 {
				break
			}
		}
	}
	return title
}

// finding says in which range of a parameter the locks are ok.
func finding(p results.MarginParameter, locks []string, ok valueRange) string {
	fault, lasts := strings.CutSuffix(p.Name, ".for")
	switch {
	case ok.confirmed && lasts && ok.from <= p.From:
		return wording.Subject(locks, "survives ", "survive ") + wording.ValueText(p, ok.to) + " of " + fault
	case ok.confirmed || ok.from <= p.From && ok.to >= p.To:
		return p.Name + ": " + wording.Subject(locks, "is ", "are ") + ok.label(p)
	}
	return p.Name + " with " + text.List(locks) + ": " + ok.label(p)
}

// parameterScale begins at 0 if the smallest value is too near 0 to tell apart.
func parameterScale(p results.MarginParameter, left, right float64) scale {
	if p.From > 0 && p.From < p.To/500 {
		p.From = 0
	}
	return scale{p.From, p.To, left, right}
}

func parameterAxis(c *canvas.Canvas, x scale, y float64, p results.MarginParameter) float64 {
	u := unit{size: 1}
	if p.Unit == "ms" {
		u = unit{1000, " s"}
	}
	return c.Paragraph((x.left+x.right)/2, x.axis(c, y, u), x.right-x.left, cmp.Or(p.Means, p.Name), noteStyle.Centered())
}

func drawBars(c *canvas.Canvas, width float64, p results.MarginParameter, groups []marginGroup) (y float64) {
	const names = 150
	x := parameterScale(p, names+12, width)
	var keys []key
	for _, g := range groups {
		name := strings.Join(g.names, ", ")
		lines := float64(len(nameStyle.Wrap(name, names))) * nameStyle.LineHeight()
		high := max(42, lines)
		c.Paragraph(names, y+(high-lines)/2, names, name, nameStyle.Right())
		below := labelRows{left: x.left, right: x.right}
		for _, r := range g.rows[0] {
			from, wide := x.at(r.from), max(x.at(r.to)-x.at(r.from), 2)
			switch {
			case r.key().bar(c, from, y, wide, high, r.label(p)):
			case r.ok():
				below.add(from+wide/2, r.label(p), labelStyle)
			default:
				r.key().bar(c, from, y, wide, high, r.harm.String())
				keys = append(keys, r.key())
			}
		}
		y = below.draw(c, y+high) + 8
	}
	return legend(c, x.left, parameterAxis(c, x, y, p)+4, width, keys)
}

// drawMaps draws a panel for each group, with a bar for each value of the second parameter.
func drawMaps(c *canvas.Canvas, width float64, m results.Margin, groups []marginGroup) (bottom float64) {
	const high, gutter, gap = 20, 58, 28
	first, second, values := m.Parameters[0], m.Parameters[1], secondValues(m)
	panel := (width + gap) / float64(min(max(len(groups), 1), 2))
	var keys []key
	for pair := range slices.Chunk(groups, 2) {
		top := bottom
		for i, g := range pair {
			left := float64(i) * panel
			x := parameterScale(first, left+gutter, left+panel-gap)
			y := c.Paragraph(left, top, panel-gap, strings.Join(g.names, ", "), nameStyle)
			y = c.Paragraph(left, y+2, panel-gap, cmp.Or(second.Means, second.Name), noteStyle) + 3
			for j, row := range slices.Backward(g.rows) {
				c.Text(x.left-6, y+high/2, noteStyle.Fit(wording.ValueText(second, values[j]), gutter), noteStyle.Right())
				for _, r := range row {
					r.key().bar(c, x.at(r.from), y, max(x.at(r.to)-x.at(r.from), 2), high, cmp.Or(r.harm.String(), "unknown"))
					keys = append(keys, r.key())
				}
				y += high + 2
			}
			bottom = max(bottom, parameterAxis(c, x, y+2, first)+12)
		}
	}
	return legend(c, 0, bottom-6, width, keys)
}

// outcome is what the runs of a lock showed at a value.
type outcome struct {
	harm check.Harm // "" if there is too little evidence
	some bool       // not every run broke
}

func outcomeAt(p results.MarginPoint, planned int) outcome {
	switch p.Guarantee(planned) {
	case results.Holds:
		return outcome{harm: check.OK}
	case results.Broken:
		return outcome{check.HarmOf(p.Harm), p.BrokenRuns < p.Runs}
	}
	return outcome{}
}

func (o outcome) ok() bool { return o.harm == check.OK }

// key names the outcome. The harm is the worst of the broken runs, not that of each.
func (o outcome) key() key {
	l := harmLooks[o.harm]
	switch {
	case o.harm == "":
		return key{harmLooks[wording.Unknown], "unknown"}
	case o.ok():
		return key{l, "ok"}
	case o.some:
		l.hatch = canvas.Paper
		return key{l, o.harm.String() + "; some runs break"}
	}
	return key{l, o.harm.String() + "; every run breaks"}
}

// valueRange is a range of the first parameter with one outcome.
type valueRange struct {
	outcome
	from, to  float64
	confirmed bool // it ends at the lock's safe value
}

// valueRanges divides the first parameter's range by outcome. The gap between two measured
// values goes to the worse harm, so the picture never flatters a lock.
func valueRanges(m results.Margin, points []results.MarginPoint) []valueRange {
	p := m.Parameters[0]
	all := []valueRange{{from: p.From, to: p.From}}
	for _, point := range points {
		last, v := &all[len(all)-1], point.Values[0]
		next := valueRange{outcome: outcomeAt(point, m.Runs), from: v, to: v}
		switch {
		case last.outcome == next.outcome:
			last.to = v
			continue
		case last.harm == "":
			last.to = v
		case next.harm == "":
			next.from = last.to
		case (last.ok() || next.ok()) && wording.Wide(p, last.to, v):
			all = append(all, valueRange{from: last.to, to: v})
		case next.harm.Compare(last.harm) < 0:
			next.from = last.to
		default:
			last.to = v
		}
		all = append(all, next)
	}
	if last := &all[len(all)-1]; last.harm == "" {
		last.to = p.To
	} else {
		all = append(all, valueRange{from: last.to, to: p.To})
	}
	return slices.DeleteFunc(all, func(r valueRange) bool { return r.harm == "" && r.to <= r.from })
}

// lockRanges is [valueRanges] for one parameter. The lock is ok only as far as its safe value.
func lockRanges(m results.Margin, l results.MarginLock) []valueRange {
	if len(l.Boundaries) == 0 || l.Boundaries[0].Safe == nil || l.Boundaries[0].Breaks == nil {
		return valueRanges(m, l.Points)
	}
	safe, breaks := *l.Boundaries[0].Safe, *l.Boundaries[0].Breaks
	tooClose := func(p results.MarginPoint) bool {
		return min(safe, breaks) < p.Values[0] && p.Values[0] < max(safe, breaks)
	}
	all := valueRanges(m, slices.DeleteFunc(slices.Clone(l.Points), tooClose))
	for i, r := range all {
		all[i].confirmed = r.ok() && (r.from == safe || r.to == safe)
	}
	return all
}

// label says in words what a range shows.
func (r valueRange) label(p results.MarginParameter) string {
	from, to := wording.ValueText(p, r.from), wording.ValueText(p, r.to)
	claim := "no failure seen"
	if r.confirmed {
		claim = "safe"
	}
	switch {
	case !r.ok():
		return r.key().label
	case r.from <= p.From && r.to >= p.To:
		return "ok at every value tried"
	case r.from == r.to:
		return claim + " at " + to
	case r.from <= p.From:
		return claim + " up to " + to
	}
	return claim + " from " + from + " to " + to
}

// marginGroup holds the locks whose pictures would look the same.
type marginGroup struct {
	names []string
	rows  [][]valueRange // one for each value of the second parameter
}

// secondValues lists the measured values of the second parameter in order.
func secondValues(m results.Margin) (all []float64) {
	for _, l := range m.Locks {
		for _, p := range l.Points {
			all = append(all, p.Values[1])
		}
	}
	slices.Sort(all)
	return slices.Compact(all)
}

func marginGroups(m results.Margin) (groups []marginGroup) {
	p, isMap := m.Parameters[0], len(m.Parameters) == 2
	alike := func(a, b []valueRange) bool {
		return slices.EqualFunc(a, b, func(a, b valueRange) bool {
			return a.outcome == b.outcome && math.Abs(a.to-b.to) <= (p.To-p.From)/100 && (isMap || a.label(p) == b.label(p))
		})
	}
	for _, l := range m.Locks {
		var rows [][]valueRange
		if isMap {
			for _, v := range secondValues(m) {
				rows = append(rows, valueRanges(m, slices.DeleteFunc(slices.Clone(l.Points), func(p results.MarginPoint) bool { return p.Values[1] != v })))
			}
		} else {
			rows = append(rows, lockRanges(m, l))
		}
		i := slices.IndexFunc(groups, func(g marginGroup) bool { return slices.EqualFunc(g.rows, rows, alike) })
		if i < 0 {
			i, groups = len(groups), append(groups, marginGroup{rows: rows})
		}
		groups[i].names = append(groups[i].names, l.Name)
	}
	return groups
}
