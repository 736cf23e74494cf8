package results

import (
	"fmt"
	"math"
	"strconv"
	"time"
)

// Risk says how often pauses let a second client in.
type Risk struct {
	Work   time.Duration // of one section
	Leases []RiskLabel
	Pauses []RiskLabel
	Cells  [][]RiskCell // by pause, then by lease
}

// RiskLabel names a lease or a pause, and gives its values in words.
type RiskLabel struct{ Name, Detail string }

// RiskCell counts the runs of one lease under one kind of pause. Each run has one pause.
type RiskCell struct {
	Runs, Overlaps int
	Paused         float64 // pauses per million sections
	Unknown        string  // why the cell has no rate
	Replay         string  // of a violation, if a run has an overlap
}

// PerMillion returns the overlaps per million sections, and their 95 % interval.
func (c RiskCell) PerMillion() (rate, low, high float64) {
	low, high = Wilson(c.Overlaps, c.Runs)
	return c.Paused * float64(c.Overlaps) / float64(c.Runs), c.Paused * low, c.Paused * high
}

// String formats [RiskCell.PerMillion] with three digits. It rounds the interval outwards.
func (c RiskCell) String() string {
	if c.Unknown != "" {
		return "unknown"
	}
	decimals := max(2-int(math.Floor(math.Log10(c.Paused))), 0)
	format := func(v float64, round func(float64) float64) string {
		units := math.Round(v*math.Pow10(decimals+6)) / 1e6 // removes floating-point error
		return strconv.FormatFloat(round(units)/math.Pow10(decimals), 'f', -1, 64)
	}
	rate, low, high := c.PerMillion()
	return fmt.Sprintf("%s (%s-%s)", format(rate, math.Round), format(low, math.Floor), format(high, math.Ceil))
}
