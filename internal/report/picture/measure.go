package picture

import (
	"fmt"
	"slices"
	"strings"

	"github.com/lockchaos/simrun/internal/report/canvas"
	"github.com/lockchaos/simrun/internal/report/wording"
	"github.com/lockchaos/simrun/reports/results"
)

// measure is one panel of a chart.
type measure struct {
	title, meaning string
	fill           canvas.Paint
	of             func(results.Strategy) wording.Figure
	kind           quantity
	property       string                                   // that a count is of; may be ""
	savedBy        func(results.Strategy) wording.Safeguard // explains a count of 0; may be nil
	paint          func(results.Strategy) canvas.Paint      // replaces fill; may be nil
}

// quantity decides what a full bar stands for. The largest value alone never does, because it
// may be negligible.
type quantity int

const (
	fraction quantity = iota // a full bar is all
	count                    // a full bar is one for each critical section, or more
	duration                 // a full bar is at least one lease
)

// measures are the harm that a lock allows, then its cost.
var measures = []measure{
	{title: "Two holders", meaning: "pairs of clients in the critical section at once", fill: canvas.TwoInside, of: wording.Overlaps, kind: count, property: results.Overlap},
	{title: "Lost updates", meaning: "writes that destroyed another client's write", fill: canvas.WrongData, of: wording.LostUpdates, kind: count, property: results.LostUpdate, savedBy: wording.SavedBy},
	{title: "Cost: unfinished work", meaning: "sections rolled back, refused or cut short", fill: canvas.Owner, of: wording.Unfinished, kind: fraction},
	{title: "Cost: locked out", meaning: "longest wait while nobody did normal work", fill: canvas.LockedOut, of: wording.LockOut, kind: duration},
}

// savedLabel labels a count of 0 lost updates that may mislead.
func savedLabel(by wording.Safeguard) string { return "0, by " + string(by) }

// figure returns a lock's figure. A scenario that did not run has none.
func (m measure) figure(sc results.Scenario, s results.Strategy) wording.Figure {
	if s.Guarantee == results.NotApplicable && s.Sections == 0 {
		return wording.Figure{Text: wording.Sign(s.Guarantee)}
	}
	if m.kind == duration {
		return wording.ShownLockOut(sc, s)
	}
	return m.of(s)
}

func hasUncountedHarm(s results.Strategy) bool {
	return slices.ContainsFunc(measures, func(m measure) bool { return wording.IsUncounted(s, m.property) })
}

// uncountedNotes explains the mark of such a count, if the results have one.
func uncountedNotes(r results.Results) []string {
	for _, s := range wording.Cells(r) {
		if hasUncountedHarm(s) {
			return []string{wording.WorstMomentNote}
		}
	}
	return nil
}

// length converts a value of a lock to the scale of the panel.
func (m measure) length(s results.Strategy, value float64) float64 {
	if m.kind == count {
		return min(value/float64(max(s.Sections, 1)), 1)
	}
	return value
}

// panel returns an empty chart whose scale fits all the scenarios.
func (m measure) panel(scenarios []results.Scenario) canvas.Bars {
	if m.kind == duration {
		return canvas.Bars{Max: fullLockOut(scenarios), Fill: m.fill}
	}
	return canvas.Bars{Max: 1, Fill: m.fill}
}

// fullLockOut returns the milliseconds that a full bar of lock-out stands for.
func fullLockOut(scenarios []results.Scenario) float64 {
	full := 1.0
	for sc, s := range wording.Cells(results.Results{Scenarios: scenarios}) {
		full = max(full, sc.LeaseMS, wording.LockOut(s).Value)
	}
	return full
}

func isBriefLockOut(sc results.Scenario, s results.Strategy) bool {
	return wording.IsBrief(sc, wording.LockOut(s).Value)
}

// plainBar returns a lock's bar. With short, a share is labelled in per cent.
func (m measure) plainBar(sc results.Scenario, s results.Strategy, y, size float64, short bool) canvas.Bar {
	f := m.figure(sc, s)
	b := canvas.Bar{Y: y, Value: m.length(s, f.Value), Label: figureLabel(f, short), Style: canvas.Sans(size, canvas.Quiet)}
	negligible := f.Value == 0 || m.kind == duration && isBriefLockOut(sc, s)
	if !negligible {
		b.Style.Fill = canvas.Ink
	}
	if wording.IsUncounted(s, m.property) {
		b.Label, b.Style = b.Label+wording.WorstMomentMark, canvas.Bold(size, canvas.Ink)
	}
	if m.paint != nil {
		b.Fill = m.paint(s)
	}
	return b
}

// faultFree returns a lock's figure in the same runs without the faults. A lock-out has none,
// because it leaves out normal work itself.
func (m measure) faultFree(s results.Strategy) (wording.Figure, bool) {
	f, found := wording.FaultFreeCount(s, m.of)
	return f, found && m.kind != duration
}

// bar is [measure.plainBar] with a label that explains the figure. Harm keeps its colour even if
// the faults did not cause it, or the lock that needs no fault to break would look harmless.
func (m measure) bar(sc results.Scenario, s results.Strategy, y, size float64, short bool) canvas.Bar {
	b := m.plainBar(sc, s, y, size, short)
	if calm, found := m.faultFree(s); found {
		part, _, _ := strings.Cut(figureLabel(calm, short), " of ") // a second total would reach the next panel
		b.Label += " (" + part + ")"
	}
	if m.savedBy != nil && m.savedBy(s) != "" && !wording.IsUncounted(s, m.property) {
		b.Label, b.Style.Fill = savedLabel(m.savedBy(s)), canvas.Ink
	}
	return b
}

func figureLabel(f wording.Figure, short bool) string {
	if short && f.Share {
		return percent(f.Value)
	}
	return f.Text
}

// percent formats a share. It rounds neither to none nor to all.
func percent(part float64) string {
	switch {
	case part > 0 && part < 0.01:
		return "< 1 %"
	case part > 0.99 && part < 1:
		return "> 99 %"
	}
	return fmt.Sprintf("%.0f %%", 100*part)
}
