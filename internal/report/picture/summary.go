package picture

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/internal/report/canvas"
	"github.com/lockchaos/simrun/internal/report/wording"
	"github.com/lockchaos/simrun/reports/results"
)

// Summary draws the results of several scenarios: the defects if they are about one
// lock, or else a table in which scenarios with the same results share a row.
func Summary(r results.Results) *Picture {
	p := &Picture{Command: command(r.Made)}
	_, p.Title = wording.Headline(r)
	if subjects := wording.Subjects(r); len(subjects) == 1 {
		p.Subtitle = Basis(r)
		p.draw = func(c *canvas.Canvas, width float64) float64 {
			return drawReview(c, width, wording.ReviewOf(r, subjects[0]))
		}
		return p
	}
	locks, rare := wording.Columns(r)
	t := table{r, locks, wording.Patterns(r, locks)}
	p.Subtitle = "The worst harm with each lock. " + Basis(r)
	p.minWidth, p.draw = 284+column*float64(len(locks)), t.draw
	for _, lock := range rare {
		var parts []string
		for _, g := range slices.Backward(wording.Patterns(r, []string{lock})) {
			parts = append(parts, g.Harms[0].String()+" in "+text.List(g.Scenarios))
		}
		p.Notes = append(p.Notes, lock+": "+strings.Join(parts, "; ")+".")
	}
	return p
}

// Basis says how many runs stand behind each result.
func Basis(r results.Results) string {
	least, most := math.MaxInt, 0
	for _, s := range wording.Cells(r) {
		least, most = min(least, s.Runs), max(most, s.Runs)
	}
	out := text.Count(most, "run") + " per scenario, "
	if least < most {
		out = text.Number(least) + " to " + out
	}
	if r.Mode == "live" {
		out += "live."
	} else {
		out += "in virtual time."
	}
	if r.Interrupted {
		out += " Interrupted: some runs are missing."
	}
	return out
}

// Advice says what to do about a broken lock; "" if that is not known.
func Advice(s results.Strategy) string {
	if s.AvoidableBy != "" {
		return "Fix: " + sentence(wording.BriefRemedyText(s))
	}
	if len(s.Explained) > 0 { // it begins with the name of a cause
		return sentence(wording.RemedyText(s))
	}
	return sentence(text.Capital(wording.RemedyText(s)))
}

const column = 96

// drawHarm draws a cell of the summary.
func drawHarm(c *canvas.Canvas, x, y, high float64, h check.Harm, mark string) {
	l := cmp.Or(harmLooks[h], look{fill: canvas.Soft, text: canvas.Quiet})
	l.bar(c, x, y, column-3, high)
	c.Text(x+(column-3)/2.0, y+high/2, cmp.Or(h.String(), "not run")+mark, canvas.Sans(13, l.text).Centered())
}

type table struct {
	results.Results
	locks []string
	rows  []wording.Pattern
}

func (t table) draw(c *canvas.Canvas, width float64) (y float64) {
	left := width - column*float64(len(t.locks))
	x := func(i int) float64 { return left + column*float64(i) }
	for i, lock := range t.locks {
		y = max(y, c.Paragraph(x(i)+column/2, 0, column-6, nameStyle.Fit(lock, 2.5*column), nameStyle.Centered()))
	}
	y = t.drawCounts(c, x, y+4) + 10
	var sound []string
	note := ""
	for _, row := range t.rows {
		if len(t.rows) > 1 && !slices.ContainsFunc(row.Harms, func(h check.Harm) bool { return h != check.OK }) {
			sound = row.Scenarios
			continue
		}
		high := c.Paragraph(0, y+4, left-12, text.Some(row.Scenarios), labelStyle) + 4 - y
		c.Line(0, y-1.5, left-8, y-1.5, 1, canvas.Soft)
		for i, h := range row.Harms {
			mark := ""
			if t.sometimes(row.Scenarios, t.locks[i]) {
				mark, note = " *", "* Not every run broke."
			}
			drawHarm(c, x(i), y, high, h, mark)
		}
		y += high + 3
	}
	y = c.Paragraph(width, y, width, note, noteStyle.Right())
	if len(sound) > 0 {
		y = c.Paragraph(0, y+8, width, fmt.Sprintf("These locks are all ok in %d more: %s.", len(sound), text.Some(sound)), labelStyle) - 6
	}
	return y
}

// drawCounts draws in how many scenarios each lock has the table's worst harm.
func (t table) drawCounts(c *canvas.Canvas, x func(int) float64, y float64) float64 {
	for _, h := range check.Harms {
		counts := wording.Map(t.locks, func(lock string) int { return wording.TallyOf(t.Results, lock).Harms[h] })
		if slices.Max(append(counts, 0)) == 0 {
			continue
		}
		c.Text(0, y+16, fmt.Sprintf("%s in how many of %d scenarios", text.Capital(h.String()), len(t.Scenarios)), nameStyle)
		for i, n := range counts {
			c.Text(x(i)+column/2, y+12, strconv.Itoa(n), canvas.Bold(22, canvas.Ink).Centered())
			c.Rect(x(i), y+27, column-3, 6, canvas.Soft)
			c.Rect(x(i), y+27, (column-3)*float64(n)/float64(len(t.Scenarios)), 6, harmLooks[h].fill)
		}
		return y + 38
	}
	return y
}

// sometimes reports whether a lock broke in only some runs of one of the scenarios.
func (t table) sometimes(scenarios []string, lock string) bool {
	among := map[string]bool{}
	for _, name := range scenarios {
		among[name] = true
	}
	return slices.ContainsFunc(t.Scenarios, func(sc results.Scenario) bool {
		s := wording.FindStrategy(sc, lock)
		return s != nil && among[sc.Name] && s.BrokenRuns > 0 && s.BrokenRuns < s.Runs
	})
}

func drawReview(c *canvas.Canvas, width float64, v wording.Review) (y float64) {
	const left = column + 10
	heading := func(title string) { y = c.Paragraph(0, y, width, title, canvas.Bold(16, canvas.Ink)) + 5 }
	row := func(h check.Harm, texts ...string) {
		texts = slices.DeleteFunc(texts, func(s string) bool { return s == "" })
		wide, bottom := (width-left)/float64(len(texts)), y
		c.Line(left, y-1.5, width, y-1.5, 1, canvas.Soft)
		for i, what := range texts {
			bottom = max(bottom, c.Paragraph(left+wide*float64(i), y+4, wide-16, what, labelStyle)+4)
		}
		drawHarm(c, 0, y, bottom-y, h, "")
		y = bottom + 3
	}
	if len(v.Open) > 0 {
		heading("Defects, and their fixes")
		for _, d := range slices.Concat(v.Serious(), v.Minor(), v.Flaws()) {
			row(check.Harm(d.Harm), wording.DefectTitle(d), cmp.Or(d.Advice.Summary, wording.CauseText(d)))
		}
		y += 14
	}
	for _, g := range v.Groups() {
		heading(g.Heading)
		for _, r := range g.Rows {
			row(r.Harm, r.Statement(), cmp.Or(r.Help, text.Some(r.Scenarios)))
		}
		y += 14
	}
	return y - 14
}
