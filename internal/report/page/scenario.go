package page

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/report/canvas"
	"github.com/lockchaos/simrun/internal/report/evidence"
	"github.com/lockchaos/simrun/internal/report/picture"
	"github.com/lockchaos/simrun/internal/report/timeline"
	"github.com/lockchaos/simrun/internal/report/wording"
	"github.com/lockchaos/simrun/reports/results"
)

// scenarioView is what scenario.tmpl shows.
type scenarioView struct {
	results.Scenario
	Headline   string
	Guarantee  results.Guarantee
	Mark       results.Guarantee
	Facts      []string
	Links      []link // to its pictures
	Properties []string
	SoldOut    bool             // some lock has an expectation for sold-out
	Timelines  *picture.Picture // nil unless it compares locks
	Charts     []*picture.Picture
	Cells      []*cellView
	First      *cellView // the cell that starts unfolded; nil if all hold
}

func newScenarioView(sc results.Scenario, runs evidence.Runs, files folder, many, drawn bool) scenarioView {
	v := scenarioView{Scenario: sc, Properties: wording.Properties(sc.Strategies...)}
	v.Guarantee, v.Headline = wording.Headline(results.Results{Scenarios: []results.Scenario{sc}})
	v.Mark = wording.Mark(v.Guarantee, sc.Verdict)
	if sc.Clients > 0 {
		v.Facts = append(v.Facts, text.Count(sc.Clients, "client"), wording.Settings(sc))
	}
	if sc.Client != "" {
		v.Facts = append(v.Facts, "each client "+sc.Client)
	}
	if sc.File != "" {
		v.Facts = append(v.Facts, "from "+sc.File)
	}
	if drawn {
		dir := "."
		if many {
			dir = ChartFolder(sc)
		}
		v.Links = files.in(dir, ".png", ".svg")
		if !many {
			for _, l := range files.in(ChartFolder(sc), ".png") {
				v.Links = append(v.Links, link{ChartFolder(sc) + "/" + l.Text, l.Href})
			}
		}
		v.Charts = slices.DeleteFunc([]*picture.Picture{picture.LostTime(sc, nil), picture.Waits(sc, nil)}, func(p *picture.Picture) bool { return p == nil })
	}
	first := firstLock(sc)
	for _, s := range sc.Strategies {
		v.SoldOut = v.SoldOut || s.Expected["sold-out"] != ""
		c := newCellView(sc, s, runs.Of(sc, s), many)
		c.Links = files.ofCell(s)
		if s.Name == first {
			v.First, c.Open = c, true
		}
		v.Cells = append(v.Cells, c)
	}
	return v
}

// firstLock names the lock that a scenario opens with. A lock that fails without a
// violation, by a panic for example, comes before an expected violation.
func firstLock(sc results.Scenario) string {
	featured, found := picture.Featured(sc)
	if found && wording.Fails(featured) {
		return featured.Name
	}
	i := slices.IndexFunc(sc.Strategies, wording.Fails)
	if i < 0 && !found {
		i = slices.IndexFunc(sc.Strategies, func(s results.Strategy) bool { return s.Guarantee != results.Holds })
	}
	if i < 0 {
		return featured.Name
	}
	return sc.Strategies[i].Name
}

// Broken says what a violation of the property means.
func (v scenarioView) Broken(property string) string {
	return wording.BrokenText(property)
}

// Spelling returns the word for a property by which some lock has missed an expectation, or else the property.
func (v scenarioView) Spelling(property string) string {
	for _, s := range v.Strategies {
		if word := s.Spelling(property); word != property {
			return word
		}
	}
	return property
}

// Changed reports whether any lock did not do what was expected.
func (v scenarioView) Changed() bool {
	return slices.ContainsFunc(v.Strategies, func(s results.Strategy) bool { return s.Expectation == results.Changed })
}

// cellView is one lock in one scenario.
type cellView struct {
	results.Strategy
	Scenario  results.Scenario
	Open      bool
	Links     []link        // to its history, trace and diagram
	Run       *evidence.Run // nil without a history
	Damage    *picture.Picture
	SpaceTime *canvas.Canvas
	Timeline  *picture.TimelineData
	Cut       string // why the timeline does not show the whole run
}

// Marks that a timeline keeps. They bound the size of the page.
const (
	marksAlone  = 900
	marksOfMany = 300
)

func newCellView(sc results.Scenario, s results.Strategy, e *evidence.Run, many bool) *cellView {
	c := &cellView{Strategy: s, Scenario: sc, Run: e}
	if e == nil || many && e.Violation == nil {
		return c
	}
	c.Damage, c.SpaceTime = picture.Damage(sc, s, e), picture.SpaceTimeChart(e)
	limit := marksAlone
	if many {
		limit = marksOfMany
	}
	lanes, cut := e.Lanes.Clip(e.Proof, limit)
	if cut {
		c.Cut = fmt.Sprintf("This shows %s to %s. The whole run is in %s.", timeline.Clock(lanes.Start), timeline.Clock(lanes.End), s.History)
	}
	c.Timeline = picture.Timeline(lanes, e)
	return c
}

// Asked says whether the scenario expects the first violation.
func (c cellView) Asked() string {
	switch c.Expected[c.FirstViolation.Property] {
	case "some", "every":
		return "expected"
	case "none":
		return "not expected"
	default:
		return noExpectation
	}
}

const noExpectation = "no expectation"

// countView is a number in the table with what was expected of it.
type countView struct {
	N           int
	NotJudged   bool     // the property cannot be checked for this lock
	Unknown     bool     // N is 0, but there is too little evidence
	Holds       bool     // only a lock that holds has its 0 marked as safe
	Property    string   // "" if N does not count violations
	Notes       []string // the number of runs and the worst case
	Expectation string
	Mismatch    bool
}

// countObservation compares a count, such as that of aborted sections, with its expectation.
func countObservation(s results.Strategy, name string, n int) countView {
	c := countView{N: n, Unknown: n == 0 && s.Guarantee == results.Unclear, Holds: s.Guarantee == results.Holds}
	want := s.Expected[name]
	switch {
	case want != "" && n > 0:
		c.Expectation = "expected"
	case want != "" && !c.Unknown:
		c.Expectation = "as expected"
	}
	for _, m := range s.Mismatches {
		if m.Property == name {
			c.Mismatch, c.Expectation = true, "expected "+wording.WantText(m.Want)
		}
	}
	return c
}

// quantity formats a measured duration, or returns "?" if nothing was measured.
func quantity(s results.Strategy, ms float64) string {
	if ms == 0 && s.Guarantee == results.Unclear {
		return "?"
	}
	return wording.Millis(ms)
}

func countViolation(s results.Strategy, property string) countView {
	b := s.Violations[property]
	c := countObservation(s, property, b.Count)
	c.Property = property
	if slices.Contains(s.NotJudged, property) {
		return countView{NotJudged: true}
	}
	if b.Count > 0 {
		c.Expectation = cmp.Or(c.Expectation, noExpectation)
		c.Notes = append(c.Notes, text.Number(b.Runs)+" of "+text.Count(s.Runs, "run"))
	} else if s.Violates(property) {
		c.Notes = append(c.Notes, "but "+wording.ViolationCount(s, property))
	}
	switch {
	case b.WorstMS > 0:
		c.Notes = append(c.Notes, "worst "+wording.Millis(b.WorstMS))
	case b.Worst > 0:
		c.Notes = append(c.Notes, "worst "+text.Number(int(b.Worst)))
	}
	return c
}
