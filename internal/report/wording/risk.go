package wording

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/reports/results"
)

// RiskHeadline names the pause that lets a second client in most often.
func RiskHeadline(r results.Risk) string {
	var worst results.RiskCell
	var most float64
	var pause, lease int
	for j, row := range r.Cells {
		for i, c := range row {
			if rate, _, _ := c.PerYear(); c.Unknown == "" && rate > most {
				worst, most, pause, lease = c, rate, j, i
			}
		}
	}
	if most == 0 {
		if slices.ContainsFunc(slices.Concat(r.Cells...), func(c results.RiskCell) bool { return c.Unknown != "" }) {
			return "Some rates are unknown"
		}
		return "None of the sampled pauses let a second client in, but a rare one still may"
	}
	what := "every pause of " + r.Pauses[pause].Length + " lets"
	if worst.Overlaps < worst.Runs {
		what = fmt.Sprintf("%s pauses of %s let", OutOf(worst.Overlaps, worst.Runs), r.Pauses[pause].Length)
	}
	l := r.Leases[lease]
	with := "a lease of " + l.Length // the default columns are only examples
	if l.NotRenewed {
		with += " that is not renewed"
	}
	if l.Given {
		with = cmp.Or(l.Lock, l.Name) + " and " + with
	}
	headline := fmt.Sprintf("With %s, %s a second client in: about %s times a year", with, what, twoDigits(most, math.Round))
	if r.Pauses[pause].Given {
		headline += ", at the assumed rate of pauses"
	}
	return headline
}

// RiskText says how often a year two clients are inside. It rounds the interval outwards.
func RiskText(c results.RiskCell) string {
	rate, low, high := c.PerYear()
	switch {
	case c.Unknown != "":
		return "unknown"
	case c.Overlaps == 0:
		return "not seen"
	case c.Overlaps == c.Runs:
		return twoDigits(rate, math.Round) + " (every pause)"
	}
	return fmt.Sprintf("%s (%s to %s)", twoDigits(rate, math.Round), twoDigits(low, math.Floor), twoDigits(high, math.Ceil))
}

// PerMillionText says in how many of a million sections two clients are inside.
func PerMillionText(c results.RiskCell) string {
	if c.Unknown != "" || c.Overlaps == 0 {
		return RiskText(c)
	}
	return significant(c.Paused*float64(c.Overlaps)/float64(c.Runs), 3, math.Round)
}

// RiskBasis says what the figures assume, and how exact they are.
func RiskBasis(r results.Risk) string {
	_, unseen := results.Wilson(0, r.Runs)
	return fmt.Sprintf("The figures are for a process that always holds the lock, in sections of %s, while another waits. "+
		"Each has %s with one pause. Ranges are 95 %% intervals; \"not seen\" means that at most %s %% of such pauses let a second client in.",
		text.Duration(r.Work), text.Count(r.Runs, "run"), twoDigits(100*unseen, math.Ceil))
}

func twoDigits(v float64, round func(float64) float64) string { return significant(v, 2, round) }

// significant formats a positive number with so many significant digits.
func significant(v float64, digits int, round func(float64) float64) string {
	exponent := int(math.Floor(math.Log10(v))) + 1 - digits
	unit := math.Pow10(exponent)
	return strconv.FormatFloat(round(v/unit)*unit, 'f', max(-exponent, 0), 64)
}
