package picture

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/judge/explain"
	"github.com/lockchaos/simrun/internal/report/canvas"
	"github.com/lockchaos/simrun/internal/report/wording"
	"github.com/lockchaos/simrun/reports/results"
)

// heading writes a row's locks and its text, in one line if they fit, and returns the lower edge.
func heading(c *canvas.Canvas, r wording.Remark, y, width float64) float64 {
	names := strings.Join(r.Names, ", ")
	x, bottom := nameStyle.Width(names)+10, c.Paragraph(0, y, width, names, nameStyle)
	if x+labelStyle.Width(r.Text) > width {
		x, y = 0, bottom
	}
	return c.Paragraph(x, y+1, width-x, r.Text, labelStyle)
}

// doesItsJob reports whether a lock has no violation, and lets work finish.
func doesItsJob(s results.Strategy) bool { return s.Guarantee == results.Holds && !wording.Idle(s) }

func ifIdle(s results.Strategy) string {
	if wording.Idle(s) {
		return " (no section finished)"
	}
	return ""
}

// LostTime draws the share of the time in the critical section during which clients lacked the lock. It returns nil
// if no client lost the lock.
func LostTime(sc results.Scenario, made *results.Made) *Picture {
	rows := wording.Remarks(sc, func(s results.Strategy) string {
		if s.InsideMS > 0 && wording.KnowsLostTime(s) {
			return wording.LostText(s) + " without the lock" + ifIdle(s)
		}
		return "" // not measured
	})
	share := func(r wording.Remark) float64 { return min(max(r.First.LostMS/r.First.InsideMS, 0), 1) }
	if !slices.ContainsFunc(rows, func(r wording.Remark) bool { return share(r) > 0 }) {
		return nil
	}
	worst := slices.MaxFunc(rows, func(a, b wording.Remark) int { return cmp.Compare(share(a), share(b)) })
	return &Picture{
		Title:    fmt.Sprintf("With %s, clients work without the lock %s of the time", text.List(worst.Names), wording.LostText(worst.First)),
		Subtitle: "Time in the critical section in " + sc.Name + ", over all clients and runs.",
		Command:  command(made),
		draw: func(c *canvas.Canvas, width float64) (y float64) {
			for _, r := range rows {
				y = heading(c, r, y, width) + 2
				states[explain.Inside].bar(c, 0, y, width, 18)
				if share(r) > 0 {
					states[explain.Lost].bar(c, 0, y, max(width*share(r), 1.5), 18)
				}
				y += 28
			}
			return legend(c, 0, y-6, width, []key{states[explain.Lost], states[explain.Inside]})
		},
	}
}

// Waits draws the median and the 99th percentile of the time that clients waited for
// each lock. It returns nil if no client waited.
func Waits(sc results.Scenario, made *results.Made) *Picture {
	rows := wording.Remarks(sc, func(s results.Strategy) string {
		if !(s.Wait.P99 > 0) {
			return ""
		}
		label := "median " + wording.Millis(s.Wait.P50) + ", p99 " + wording.Millis(s.Wait.P99)
		if s.Guarantee != results.Holds {
			label += " (" + wording.HarmOf(s).String() + ")"
		}
		return label + ifIdle(s)
	})
	if len(rows) == 0 {
		return nil
	}
	p := &Picture{Title: waitsTitle(rows), Subtitle: "Waiting time in " + sc.Name + ", from the median (filled) to the 99th percentile (open).", Command: command(made)}
	longest := sc.LongestWorkMS // a wait is short if it is much shorter than the work
	for _, r := range rows {
		longest = max(longest, r.First.Wait.P99)
		if r.First.Guarantee == results.Broken || wording.Idle(r.First) {
			p.Notes = []string{"A short wait is no gain if clients get in too early, or if no work finishes."}
		}
	}
	p.draw = func(c *canvas.Canvas, width float64) (y float64) {
		x := scale{0, longest, 20, width - 20}
		for _, r := range rows {
			y = heading(c, r, y, width) + 9
			paint := canvas.Quiet
			if doesItsJob(r.First) {
				paint = canvas.Held
			}
			c.Line(x.left, y, x.right, y, 1, canvas.Rule)
			c.Line(x.at(r.First.Wait.P50), y, x.at(r.First.Wait.P99), y, 3, paint)
			c.Circle(x.at(r.First.Wait.P99), y, 5, canvas.Paper, paint)
			c.Circle(x.at(r.First.Wait.P50), y, 4, paint, paint)
			y += 14
		}
		return x.axis(c, y, unit{1000, " s"})
	}
	return p
}

// waitsTitle gives the median wait for the locks that hold, or for all if none does.
func waitsTitle(rows []wording.Remark) string {
	which := " for a lock that passes"
	sound := slices.DeleteFunc(slices.Clone(rows), func(r wording.Remark) bool { return !doesItsJob(r.First) })
	if len(sound) == 0 {
		sound, which = slices.Clone(rows), ""
	}
	slices.SortFunc(sound, func(a, b wording.Remark) int { return cmp.Compare(a.First.Wait.P50, b.First.Wait.P50) })
	ends := []string{wording.Millis(sound[0].First.Wait.P50), wording.Millis(sound[len(sound)-1].First.Wait.P50)}
	return "The median wait" + which + " is " + strings.Join(slices.Compact(ends), " to ")
}
