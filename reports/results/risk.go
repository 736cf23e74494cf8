package results

import (
	"time"
)

// Risk says how often pauses let a second client in.
type Risk struct {
	Work   time.Duration // of one section
	Runs   int           // planned for each cell
	Leases []RiskLabel
	Pauses []RiskLabel
	Cells  [][]RiskCell // by pause, then by lease
}

// RiskLabel names a lease or a pause, and gives its values in words.
type RiskLabel struct {
	Name, Length, Detail string
	Given                bool   // the user chose the lock or lease, or gave the rate of the pause
	NotRenewed           bool   // the lease is that of a library that does not renew it
	Lock                 string // the lock that ran with the lease, unless Name says whose settings it had
}

// RiskCell counts the runs of one lease under one kind of pause. Each run has one pause.
type RiskCell struct {
	Runs, Overlaps int
	Pauses         float64 // in a year
	Paused         float64 // pauses per million sections
	Unknown        string  // why the cell has no rate
	Replay         string  // of a violation, if a run has an overlap
}

// PerYear returns how often a year two clients are inside, and the 95 % interval. It assumes a
// process that always holds the lock.
func (c RiskCell) PerYear() (rate, low, high float64) {
	low, high = Wilson(c.Overlaps, c.Runs)
	return c.Pauses * float64(c.Overlaps) / float64(max(c.Runs, 1)), c.Pauses * low, c.Pauses * high
}
