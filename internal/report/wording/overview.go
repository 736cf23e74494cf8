package wording

import (
	"slices"
	"strings"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/lockinfo"
	"github.com/lockchaos/simrun/reports/results"
)

// This file sums up an experiment, at its longest work. Those limits hold for any shorter work too.

// OverviewTitle is the heading of that summary.
const OverviewTitle = "The longest fault that each lock survives, and what it costs"

// OverviewNote says how to read its bars.
const OverviewNote = "A plus means that the longest time that was tried did no harm. Each column has its own scale."

// Overview has a column for each fault, and then one for each cost.
type Overview struct {
	Setup   string
	Columns []OverviewColumn
}

// OverviewColumn compares the locks in one respect.
type OverviewColumn struct {
	Title, Meaning string
	BarNames       []string // if a lock has several
	Bars           [][]Bar  // for each lock
}

// Bar is one time of a lock.
type Bar struct {
	MS    float64
	Label string
}

// barOf takes the label for a limit that no run has reached.
func barOf(l results.CurveLimit, endless string) Bar {
	switch l.Harm {
	case results.HarmNotSeen:
		return Bar{l.UpToMS, endless}
	case results.HarmBeyond, results.HarmAtAny:
		return Bar{l.UpToMS, ExactMillis(l.UpToMS)}
	}
	return Bar{Label: "unknown"}
}

func barOfLimit(l results.CurveLimit) Bar { return barOf(l, ExactMillis(l.UpToMS)+"+") }

// atLongestWork returns a lock's curve with a fault, and the work that it has. The curve is zero if there is none.
func atLongestWork(c results.Curves, fault, lock string) (curve results.Curve, workMS float64) {
	for _, f := range c.Experiment.Faults {
		i := slices.IndexFunc(f.Locks, func(l results.Curve) bool { return l.Name == lock })
		if f.Fault == fault && i >= 0 && f.LongestWorkMS >= workMS {
			curve, workMS = f.Locks[i], f.LongestWorkMS
		}
	}
	return curve, workMS
}

// longestWork returns the limit for work that finishes with one holder, without a fault.
func longestWork(l results.Curve) results.CurveLimit {
	if l.Finishes.UpToMS < l.OneHolder.UpToMS || l.Finishes.UpToMS == l.OneHolder.UpToMS && l.OneHolder.Harm == results.HarmNotSeen {
		return l.Finishes
	}
	return l.OneHolder
}

// OverviewOf returns that of an experiment.
func OverviewOf(c results.Curves) (o Overview) {
	column := func(title, meaning string, bars func(results.Curve) []Bar, names ...string) {
		o.Columns = append(o.Columns, OverviewColumn{title, meaning, names, Map(c.Locks, bars)})
	}
	var works []float64
	for _, same := range GroupBy(c.Experiment.Faults, faultNoun) {
		noun := faultNoun(same[0])
		meaning, _, _ := strings.Cut(faultMeanings[noun], ";")
		column(text.Capital(noun), meaning, func(l results.Curve) []Bar {
			curve, workMS := atLongestWork(c, same[0].Fault, l.Name)
			works = append(works, workMS)
			return []Bar{barOfLimit(curve.OneHolder), barOfLimit(curve.RightData)}
		}, "one holder", "right data")
	}
	column("Longest work", "that finishes with one holder", func(l results.Curve) []Bar { return []Bar{barOfLimit(longestWork(l))} })
	column("Lock-out", "by a hung holder; shorter is better", func(l results.Curve) []Bar { return []Bar{barOf(l.HungLockOut, "no end")} })
	slices.Sort(works)
	o.Setup = numbersOfExperiment(c) + ". The work takes up to " + strings.Join(Map(slices.Compact(works), ExactMillis), " or ")
	if len(works) > 0 && !slices.ContainsFunc(c.Locks, func(l results.Curve) bool { return LeaseOf(c, l.Name) >= works[0] }) {
		o.Setup += ", which outlasts the lease"
	}
	o.Setup += ". Up to the upper bar, a fault at any moment leaves one holder; up to the lower one, it loses no update."
	return o
}

// CapSentence says what the cap gains and costs, or returns "" if the experiment has no lock with one.
func CapSentence(c results.Curves) string {
	for _, l := range c.Locks {
		if !TakesCap(l.Name) || l.HungLockOut.Harm != results.HarmBeyond {
			continue
		}
		said := "In " + l.Name + ", the cap ends a hung holder's lock-out after " + ExactMillis(l.HungLockOut.UpToMS) +
			", but work above " + ExactMillis(CapMillis(c.Cap, c.RenewMS)) + " never finishes"
		if hang, workMS := atLongestWork(c, "hang", l.Name); hang.OneHolder.Harm == results.HarmBeyond {
			said += ", and with work of " + ExactMillis(workMS) + " a hang above " + ExactMillis(hang.OneHolder.UpToMS) + " can give two holders"
		}
		return said + "."
	}
	return ""
}

// FencingSentence says what fencing adds in a pause, or returns "" if the experiment does not show that.
func FencingSentence(c results.Curves) string {
	for _, l := range c.Locks {
		pause, workMS := atLongestWork(c, "pause", l.Name)
		if lockinfo.DesignOf(l.Name).Fences && pause.OneHolder.Harm == results.HarmBeyond && pause.RightData.Harm == results.HarmNotSeen {
			return "Fencing does not prevent two holders, but keeps the data right: with work of up to " + ExactMillis(workMS) + ", " + l.Name +
				" has one holder through a pause of " + ExactMillis(pause.OneHolder.UpToMS) + ", and lost no update in a pause of " + ExactMillis(pause.RightData.UpToMS) + "."
		}
	}
	return ""
}

// ChoosePointer introduces [ChooseCommand].
const ChoosePointer = "to get a lock and its numbers for your service, put your own times into"

// ChooseCommand returns an example of the command that picks a lock.
func ChooseCommand(made *results.Made) string {
	return programOf(made, "curves") + " choose -work 20ms..4s -thresholds pause=3s,wait=15s"
}
