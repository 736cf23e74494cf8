package picture

import (
	"math"
	"slices"

	"github.com/lockchaos/simrun/internal/report/canvas"
	"github.com/lockchaos/simrun/internal/report/wording"
	"github.com/lockchaos/simrun/reports/results"
)

// Choice draws for each lock the leases that meet the requirements, and what fails on each side.
func Choice(r results.Results) *Picture {
	c := *r.Choice
	return &Picture{
		Title: wording.ChoiceHeadline(c), Subtitle: wording.ChoiceRequirements(c), Command: command(r.Made), draw: choiceView{c}.draw,
		Notes: []string{wording.ChoiceMethod(c) + " The scale is logarithmic."},
	}
}

type choiceView struct{ results.Choice }

var (
	missedLook  = look{fill: canvas.HarmSoft, text: canvas.Harm}
	fittingLook = look{fill: canvas.Held, text: canvas.White}
)

// span returns the shortest and the longest lease of the picture, in milliseconds.
func (v choiceView) span() (from, to float64) {
	var all []float64
	for _, l := range v.Locks {
		if l.Fits() {
			all = append(all, l.LeastMS, max(l.MostMS, l.LeastMS))
		} else if l.TooShort != nil {
			all = append(all, l.TooShort.LeaseMS)
		}
	}
	if l := v.Proposed(); l != nil {
		all = append(all, l.LeaseMS)
	}
	if all = slices.DeleteFunc(all, func(ms float64) bool { return ms <= 0 }); len(all) == 0 {
		return 1000, 100_000
	}
	return slices.Min(all) / 3, slices.Max(all) * 3
}

func (v choiceView) draw(c *canvas.Canvas, width float64) (y float64) {
	const high = 28
	left := 160.0
	isNarrow := width < 600
	if isNarrow {
		left = 0
	}
	from, to := v.span()
	x := scale{math.Log(from), math.Log(to), left, width}
	at := func(ms float64) float64 { return x.at(math.Log(ms)) }
	for _, l := range v.Locks {
		room := left - 12
		if isNarrow {
			room = width
		}
		beside := c.Paragraph(0, c.Paragraph(0, y, room, l.Name, nameStyle), room, wording.LeasesSetup(l), noteStyle)
		if isNarrow {
			y = beside + 3
		}
		below := labelRows{left: x.left, right: x.right}
		for _, p := range v.parts(l, from, to) {
			start, wide := at(p.from), max(at(p.to)-at(p.from), 3)
			switch proposed := v.Proposed(); {
			case p.look == fittingLook && proposed != nil && proposed.Name == l.Name:
				p.bar(c, start, y, wide-2, high)
				c.Circle(at(proposed.LeaseMS), y+high/2, 5, canvas.White, canvas.White)
				below.add(at(proposed.LeaseMS), p.label+"; "+v.mark(), canvas.Bold(13, canvas.Ink))
			case p.bar(c, start, y, wide-2, high, p.label):
			case p.look == fittingLook:
				below.add(start+wide/2, p.label, canvas.Bold(13, canvas.Ink))
			default:
				below.add(start+wide/2, p.label, canvas.Sans(12, p.text))
			}
		}
		y += high + 2
		y = max(below.draw(c, y), beside) + 12
	}
	c.Line(x.left, y, x.right, y, 1, canvas.Quiet)
	labels := labelRows{left: x.left, right: x.right}
	for _, ms := range leaseTicks(from, to, (x.right-x.left)/60) {
		c.Line(at(ms), y, at(ms), y+5, 1, canvas.Quiet)
		labels.add(at(ms), wording.ExactMillis(ms), noteStyle)
	}
	return c.Paragraph((x.left+x.right)/2, labels.draw(c, y+5), width, "lease", labelStyle.Centered())
}

// mark labels the proposed lease.
func (v choiceView) mark() string {
	if v.Chosen == nil {
		return "candidate " + wording.ExactMillis(v.Candidate.LeaseMS)
	}
	return "use " + wording.ExactMillis(v.Chosen.LeaseMS)
}

// leasePart is a range of leases with one outcome.
type leasePart struct {
	look
	from, to float64
	label    string
}

// parts divides the leases of a lock. The gap between two that were tried goes to the miss, so no lock is flattered.
func (v choiceView) parts(l results.LockLeases, from, to float64) (all []leasePart) {
	if l.Unknown != "" {
		return []leasePart{{harmLooks[wording.Unknown], from, to, "unknown"}}
	}
	least, most := l.LeastMS, l.MostMS
	switch {
	case l.Fits() && l.TooLong == nil:
		most = to
	case !l.Fits() && l.TooLong == nil:
		least, most = to, to
	case !l.Fits() && l.TooShort == nil:
		least, most = from, from
	case !l.Fits():
		least, most = l.TooShort.LeaseMS, l.TooShort.LeaseMS
	}
	if l.TooShort != nil {
		all = append(all, leasePart{missedLook, from, least, wording.MissText(v.Choice, *l.TooShort)})
	} else if l.Fits() {
		all = append(all, leasePart{look{fill: canvas.Soft, text: canvas.Quiet}, from, least, "not advised"})
	}
	if l.Fits() {
		all = append(all, leasePart{fittingLook, least, most, wording.LeasesText(l)})
	}
	if l.TooLong != nil {
		all = append(all, leasePart{missedLook, most, to, wording.MissText(v.Choice, *l.TooLong)})
	}
	return all
}

// leaseTicks returns about n round times for a logarithmic scale, in milliseconds.
func leaseTicks(from, to, n float64) (all []float64) {
	const s, minute, hour = 1000, 60_000, 3_600_000
	for _, ms := range []float64{100, 200, 500, s, 2 * s, 5 * s, 10 * s, 20 * s, minute, 2 * minute, 5 * minute, 10 * minute, 20 * minute, hour, 3 * hour, 10 * hour, 24 * hour} {
		isClear := len(all) == 0 || math.Log(ms/all[len(all)-1]) >= math.Log(to/from)/n
		if from <= ms && ms <= to && isClear {
			all = append(all, ms)
		}
	}
	return all
}
