package wording

import (
	"cmp"
	"slices"
	"strings"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/reports/results"
)

// CurveMeasure is one of the counts that the curves show.
type CurveMeasure struct {
	Name  string
	Count func(results.CurvePoint) int
	Runs  func(results.CurvePoint) int
	Seen  func(results.CurvePoint) bool // in any run, even one at a worst moment
}

// CurveMeasures lists the counts of the curves, in the order of the chart of counts.
var CurveMeasures = []CurveMeasure{
	{"two holders", func(p results.CurvePoint) int { return p.Overlaps }, func(p results.CurvePoint) int { return p.OverlapRuns }, results.CurvePoint.HasTwoHolders},
	{"lost updates", func(p results.CurvePoint) int { return p.LostUpdates }, func(p results.CurvePoint) int { return p.LostUpdateRuns }, results.CurvePoint.HasLostUpdate},
	{"unfinished work", func(p results.CurvePoint) int { return p.Unfinished }, func(p results.CurvePoint) int { return p.UnfinishedRuns }, results.CurvePoint.HasUnfinishedWork},
}

// At returns the count at a point. Without enough evidence, none is not 0.
func (m CurveMeasure) At(p results.CurvePoint) Figure {
	switch {
	case m.Count(p) > 0:
	case m.Seen(p):
		return Figure{Text: "0" + WorstMomentMark}
	case p.Unknown:
		return unknownFigure
	}
	return countFigure(m.Count(p))
}

// WorstMomentMark follows a count of 0 if a run at a worst moment had the harm.
const WorstMomentMark = "*"

// WorstMomentNote explains that mark.
const WorstMomentNote = "0" + WorstMomentMark + " means that this harm did occur, but only with the fault at one of the worst moments. No count includes those runs."

// CurvesTitle is the title of the curves.
const CurvesTitle = "What each lock does as the work grows"

// CurvesSetup gives the numbers that the curves were measured with.
func CurvesSetup(c results.Curves) string {
	faults := "No faults"
	if len(c.Faults) > 0 {
		faults = "In " + c.Scenario + ", a fault " + strings.Join(c.Faults, "; another ")
	}
	numbers := cmp.Or(NumbersText(c.Numbers), "lease "+ExactMillis(c.LeaseMS)+", renewed every "+ExactMillis(c.RenewMS))
	if slices.ContainsFunc(c.Locks, func(l results.Curve) bool { return TakesCap(l.Name) }) {
		numbers += "; " + capText(c.Cap, c.RenewMS)
	}
	runs := text.Count(c.Runs, "run")
	if sections := MostSections(c); sections > 0 {
		runs += " with " + text.Count(sections, "section") + " in all"
	}
	return faults + "; " + numbers + ". At each length of work, " + runs + ", in virtual time."
}

// MostSections returns the number of sections at one point. Faults may leave some points fewer.
func MostSections(c results.Curves) (most int) {
	for _, l := range c.Locks {
		for _, p := range l.Points {
			most = max(most, p.Sections)
		}
	}
	return most
}

// CurveLesson says from which length of work each of a lock's counts is above 0.
func CurveLesson(l results.Curve) string {
	var starts, names []string // names[i] is first seen at starts[i]
	for _, m := range CurveMeasures {
		if i := slices.IndexFunc(l.Points, m.Seen); i >= 0 {
			start := "from " + ExactMillis(l.Points[i].WorkMS)
			if i == 0 {
				start = "already at " + ExactMillis(l.Points[i].WorkMS)
			}
			if same := slices.Index(starts, start); same >= 0 {
				names[same] += " and " + m.Name
			} else {
				starts, names = append(starts, start), append(names, m.Name)
			}
		}
	}
	for i := range names {
		names[i] += " " + starts[i] + " of work"
	}
	harmed := slices.IndexFunc(l.Points, func(p results.CurvePoint) bool { return p.Harm != "" })
	isUnsafe := slices.ContainsFunc(l.Points, func(p results.CurvePoint) bool { return p.HasTwoHolders() || p.HasLostUpdate() })
	isUnknown := len(l.Points) == 0 || slices.ContainsFunc(l.Points, func(p results.CurvePoint) bool { return p.Unknown })
	switch {
	case isUnsafe:
	case harmed >= 0:
		names = append(names, l.Points[harmed].Harm+" at "+ExactMillis(l.Points[harmed].WorkMS)+" of work")
	case isUnknown:
		names = append(names, "too little evidence at some lengths of work")
	case len(names) == 0:
		return "no violation, and all work finishes, up to " + ExactMillis(l.Points[len(l.Points)-1].WorkMS) + " of work"
	default:
		return "no violation, but " + strings.Join(names, "; ")
	}
	return strings.Join(names, "; ")
}

// CurvesNote says what the curves do not show, or returns "".
func CurvesNote(c results.Curves) string {
	if len(c.Faults) == 0 {
		return "These runs have no faults. To vary each fault too, run simrun curves core."
	}
	for _, row := range CurveRows(c) {
		if slices.Contains(row, "0"+WorstMomentMark) {
			return WorstMomentNote
		}
	}
	return ""
}

// CurveRows returns a row for each length of work: that length, and then each lock's counts.
func CurveRows(c results.Curves) (rows [][]string) {
	for _, l := range c.Locks {
		for i, p := range l.Points {
			if i == len(rows) {
				rows = append(rows, []string{ExactMillis(p.WorkMS)})
			}
			rows[i] = append(rows[i], Map(CurveMeasures, func(m CurveMeasure) string { return m.At(p).Text })...)
		}
	}
	return rows
}
