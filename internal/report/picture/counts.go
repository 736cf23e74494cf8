package picture

import (
	"cmp"
	"slices"
	"strings"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/report/canvas"
	"github.com/lockchaos/simrun/internal/report/wording"
	"github.com/lockchaos/simrun/reports/results"
)

// footnote says how to read the bars of a few scenarios.
func footnote(r results.Results) string {
	said := "Counts are sums over a scenario's runs. A bar is full if its count equals the number of sections."
	for _, s := range wording.Cells(r) {
		if slices.ContainsFunc(measures, func(m measure) bool { _, found := m.faultFree(s); return found }) {
			return said + " In brackets: the count in the same runs without the fault."
		}
	}
	return said
}

// safeguardNotes explains the counts of 0 lost updates that may mislead, for a chart whose lessons do not.
func safeguardNotes(scenarios []results.Scenario) []string {
	return wording.Map(wording.Safeguards(scenarios), func(by wording.Safeguard) string { return savedLabel(by) + ": " + by.Note() + "." })
}

// workNotes says which results of a scenario follow from the length of its work alone.
func workNotes(sc results.Scenario) []string {
	notes := wording.WorkNotes(results.Results{Scenarios: []results.Scenario{sc}})
	return wording.Map(notes, func(note string) string { return sentence(text.Capital(note)) })
}

func hasCounts(r results.Results) bool {
	for _, s := range wording.Cells(r) {
		if s.Sections > 0 || len(s.Violations) > 0 {
			return true
		}
	}
	return false
}

// Counts draws each lock's violations, lost updates and cost in each of a few scenarios. It returns nil
// if they are many, or if nothing was counted.
func Counts(r results.Results) *Picture {
	if !hasCounts(r) || len(r.Scenarios) > results.FewScenarios {
		return nil
	}
	p := &Picture{Title: wording.CountsHeadline(r), Subtitle: "Shorter bars are better. " + Basis(r), Notes: append(uncountedNotes(r), footnote(r)), Command: command(r.Made)}
	if sc := r.Scenarios[0]; len(r.Scenarios) == 1 {
		p.Subtitle = sentence(text.Capital(wording.Settings(sc))) + " " + p.Subtitle
		p.Notes = slices.Concat(workNotes(sc), p.Notes, safeguardNotes(r.Scenarios))
		p.draw = comparison{scenarios: r.Scenarios}.draw
		return p
	}
	described := wording.Map(r.Scenarios, func(sc results.Scenario) results.Scenario {
		sc.Summary = strings.Join(slices.Insert(workNotes(sc), 0, sc.Summary), " ")
		return sc
	})
	p.minWidth, p.draw = 1060, stacked(lockLegend(wording.Locks(r)).draw, comparison{scenarios: described, explained: true, lesson: wording.Lesson}.draw)
	return p
}

// Violations is [Counts] for a file, which must stand alone. It has a row for each of many scenarios.
func Violations(r results.Results) *Picture {
	if !hasCounts(r) {
		return nil
	}
	p, legend := Counts(r), lockLegend(wording.Locks(r))
	if p == nil {
		g := newGrid(r, measures...)
		g.omit(isUneventful, "no two holders, lost update, unfinished work or lock-out of a tenth of the lease")
		p = &Picture{
			Title: wording.CountsHeadline(r), Subtitle: "Shorter bars are better. " + Basis(r), Notes: append(uncountedNotes(r), g.notes...), Command: command(r.Made),
			minWidth: g.minWidth(), draw: stacked(legend.draw, g.draw),
		}
	} else {
		p.Notes = append(p.Notes, unmeasuredCaveats(r)...)
	}
	if sc := r.Scenarios[0]; len(r.Scenarios) == 1 {
		p.Subtitle = strings.TrimSpace(sentence(wording.ScenarioText(sc)) + " " + p.Subtitle)
		p.Notes, p.draw = append(p.Notes, untestedNotes(sc)...), stacked(legend.draw, p.draw)
	} else if pointer := wording.ExperimentPointer(r); pointer != "" {
		p.Subtitle += " " + sentence(text.Capital(strings.ReplaceAll(pointer, "`", `"`)))
	}
	for sc, s := range wording.Cells(r) {
		if slices.ContainsFunc(measures, func(m measure) bool { return m.figure(sc, s).IsMissing() }) {
			p.Notes = append(p.Notes, missingNote)
			break
		}
	}
	return p
}

// stacked draws one part below the other.
func stacked(upper, lower func(*canvas.Canvas, float64) float64) func(*canvas.Canvas, float64) float64 {
	return func(c *canvas.Canvas, width float64) float64 {
		const gap = 16
		top := upper(c, width) + gap
		c.Origin.Y += top
		defer func() { c.Origin.Y -= top }()
		return top + lower(c, width)
	}
}

// untestedNotes says why the scenario does not apply to some locks.
func untestedNotes(sc results.Scenario) (notes []string) {
	for _, r := range wording.Remarks(sc, func(s results.Strategy) string { return s.NotApplicable }) {
		if r.First.Guarantee == results.NotApplicable {
			notes = append(notes, "The scenario does not apply to "+text.List(r.Names)+": "+sentence(r.Text))
		}
	}
	return notes
}

// isUneventful reports whether a lock's row in a scenario would have no bar worth a look.
func isUneventful(sc results.Scenario, s results.Strategy) bool {
	counted := wording.Overlaps(s).Value + wording.LostUpdates(s).Value + wording.Unfinished(s).Value
	return s.Guarantee != results.Unclear && counted == 0 && !hasUncountedHarm(s) && isBriefLockOut(sc, s)
}

// unmeasuredCaveats returns the caveats of the results, without those that the bars show.
func unmeasuredCaveats(r results.Results) []string {
	r.Scenarios = slices.Clone(r.Scenarios)
	for i, sc := range r.Scenarios {
		r.Scenarios[i].ChangedBy, r.Scenarios[i].LeftOut = "", nil
		r.Scenarios[i].Strategies = wording.Map(sc.Strategies, func(s results.Strategy) results.Strategy {
			if s.FaultFree != nil {
				s.WithoutFaults = nil
			}
			return s
		})
	}
	return wording.Map(wording.Caveats(r), func(caveat string) string { return "Note: " + sentence(caveat) })
}

const missingNote = "? means too little evidence. – means that it does not apply or was not measured."

// lockLegend says what each lock does.
type lockLegend []results.Strategy

func (l lockLegend) draw(c *canvas.Canvas, width float64) (y float64) {
	for _, s := range l {
		if description := wording.Describe(s); description != "" {
			y = heading(c, wording.Remark{Names: []string{s.Name}, Text: description}, y, width)
		}
	}
	return y
}

// comparison has a group of rows for each scenario, a row for each lock, and a panel for each measure.
type comparison struct {
	scenarios []results.Scenario
	explained bool // each group has the scenario's name, summary and lesson
	lesson    func(results.Scenario) string
}

func (v comparison) draw(c *canvas.Canvas, width float64) (y float64) {
	narrow := width < 600
	names, rowHeight, size := 0.0, 19.0, 13.0 // names is where the locks' names begin
	if narrow {
		rowHeight, size = 23, 11
	} else if v.explained {
		names = 0.29 * width
	}
	left := names + v.nameColumn(width, size, narrow)
	step := (width - left) / float64(len(measures))
	headingWidth := step - 16
	if narrow { // or "unfinished" breaks beside a long name
		headingWidth = step - 4
	}
	var panels []canvas.Bars
	for i, m := range measures {
		b := m.panel(v.scenarios)
		b.X = left + step*float64(i)
		panels, y = append(panels, b), max(y, m.heading(c, b.X, headingWidth, size))
	}
	for _, sc := range v.scenarios {
		c.Line(0, y+6, width, y+6, 1, canvas.Rule)
		y += 12
		beside := y
		if v.explained {
			y, beside = v.describe(c, sc, y, names, width)
		}
		for _, s := range sc.Strategies {
			if left == names {
				y = c.Paragraph(names, y+2, width-names, s.Name, labelStyle)
			} else {
				c.Text(names, y+rowHeight/2, s.Name, labelStyle)
			}
			middle := y + rowHeight/2
			if narrow {
				middle += 8
			}
			for i, m := range measures {
				panels[i].Bars = append(panels[i].Bars, m.bar(sc, s, middle, size, narrow))
			}
			y += rowHeight
		}
		y = max(y, beside)
	}
	full := step - 16 // the same in all panels, so that equal counts have equal bars
	for _, b := range panels {
		full = min(full, besideLabels(b, step-16))
	}
	for _, b := range panels {
		b.W, b.H, b.Thickness, b.Above = step-10, y, 4, narrow
		if !narrow {
			b.W, b.Thickness = full, 14
		}
		c.Bars(b)
	}
	return y + 2
}

// nameColumn returns the width of the column of the locks' names. It returns 0 if that column
// would leave too little room for the labels, so that each name stands above its bars.
func (v comparison) nameColumn(width, size float64, narrow bool) float64 {
	var column, label float64
	for sc, s := range wording.Cells(results.Results{Scenarios: v.scenarios}) {
		column = max(column, labelStyle.Width(s.Name)+12)
		for _, m := range measures {
			b := m.bar(sc, s, 0, size, narrow)
			label = max(label, b.Style.Width(b.Label)+4)
		}
	}
	if column > width/5+12 || column+label*float64(len(measures)) > width {
		return 0
	}
	return column
}

// heading writes the title of a panel and returns its lower edge.
func (m measure) heading(c *canvas.Canvas, x, width, size float64) float64 {
	y := c.Paragraph(x, 0, width, m.title, canvas.Bold(size+1, canvas.Ink))
	return c.Paragraph(x, y, width, m.meaning, canvas.Sans(size-1, canvas.Quiet))
}

// describe describes a scenario left of its rows, or above them if left is 0. It returns where
// the rows begin and where the description ends.
func (v comparison) describe(c *canvas.Canvas, sc results.Scenario, y, left, width float64) (rows, end float64) {
	room := cmp.Or(left, width) - 18
	end = c.Paragraph(0, y, room, sc.Name, nameStyle)
	end = c.Paragraph(0, end+1, room, sc.Summary, noteStyle)
	end = c.Paragraph(0, end+2, room, wording.FaultText(sc), canvas.Sans(12, canvas.Ink))
	end = c.Paragraph(0, end, room, wording.Settings(sc), canvas.Sans(12, canvas.Ink))
	if left == 0 {
		y = end
	}
	return c.Paragraph(left, y, width-left, sentence(v.lesson(sc)), canvas.Bold(13, canvas.Ink)) + 2, end
}

// besideLabels returns the widest scale at which every bar and its label fit the room.
func besideLabels(b canvas.Bars, room float64) float64 {
	width := room
	for _, bar := range b.Bars {
		if bar.Value > 0 {
			width = min(width, (room-bar.Style.Width(bar.Label))*b.Max/bar.Value)
		}
	}
	return max(width, 10)
}
