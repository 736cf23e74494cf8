package wording

import (
	"fmt"
	"slices"
	"strings"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/reports/results"
)

// The headings of an experiment.
const (
	ExperimentTitle = "What each lock does as a fault grows"
	LimitsTitle     = "The longest fault through which each lock keeps one holder"
	ChoiceTitle     = "When to choose which lock"
)

// ExperimentNote is the footnote of the experiment's picture.
const ExperimentNote = "Each fault was also tried at its worst moments: at entry, just before a renewal, and just before the work ends. " +
	"Those runs count for the limits, but in no share. A ring shows where such a run first had a harm that the lock's line lacks."

// LimitsCaveat gives the conditions of the experiment's limits.
const LimitsCaveat = "The limits are for a fault during the work. By default, cancelled work stops within 20 ms, and in a partition each request times out after 5 s. " +
	"With another timeout, or if requests fail at once, a lock that renews can break sooner, by the time between two tries to renew."

// ExperimentSetup gives the numbers of an experiment.
func ExperimentSetup(c results.Curves) string {
	x := c.Experiment
	said := "All locks get a lease of " + ExactMillis(c.LeaseMS) + ". Renewals come every " + ExactMillis(c.RenewMS)
	if slices.ContainsFunc(c.Locks, func(l results.Curve) bool { return TakesCap(l.Name) }) {
		said += "; capped has a " + strings.Replace(capText(c.Cap, c.RenewMS), "cap ", "cap of ", 1)
	}
	if len(x.Changes) > 0 {
		said += "; " + text.List(x.Changes)
	}
	waiters := "one waiter"
	if x.Clients != 2 {
		waiters = text.Count(x.Clients-1, "waiter")
	}
	return fmt.Sprintf("%s. Each run has one holder, %s and one fault, which comes at any moment of the holder's work. %s at each length, in virtual time.",
		said, waiters, text.Count(c.Runs, "run"))
}

// ExperimentRow is the curves of all locks as one length grows.
type ExperimentRow struct {
	Name    string // of what grows
	Meaning string
	Locks   []results.Curve
}

// ExperimentGroup is the rows with the same work, or the row without a fault.
type ExperimentGroup struct {
	Title string
	Rows  []ExperimentRow
}

var faultMeanings = map[string]string{
	"pause":      "the holder's whole process stops",
	"partition":  "the holder cannot reach Redis",
	"clock-jump": "Redis's clock jumps forward",
	"hang":       "the work stops, renewals go on",
}

// ExperimentGroups arranges the curves of an experiment.
func ExperimentGroups(c results.Curves) []ExperimentGroup {
	all := []ExperimentGroup{{"No fault", []ExperimentRow{{"work", "one critical section", c.Locks}}}}
	for _, faults := range GroupBy(c.Experiment.Faults, workText) {
		title := "Work of " + workText(faults[0])
		if faults[0].LongestWorkMS < c.LeaseMS {
			title += ", shorter than the lease"
		} else if faults[0].ShortestWorkMS > c.LeaseMS {
			title += ", longer than the lease"
		}
		all = append(all, ExperimentGroup{title, Map(faults, func(f results.FaultCurves) ExperimentRow {
			return ExperimentRow{faultNoun(f.Fault), faultMeanings[f.Fault], f.Locks}
		})})
	}
	return all
}

func faultNoun(name string) string { return strings.ReplaceAll(name, "-", " ") }

func workText(f results.FaultCurves) string {
	if f.ShortestWorkMS < f.LongestWorkMS {
		return ExactMillis(f.ShortestWorkMS) + " to " + ExactMillis(f.LongestWorkMS)
	}
	return ExactMillis(f.LongestWorkMS)
}

// CurveLimitText gives the longest length without a harm.
func CurveLimitText(l results.CurveLimit) string {
	switch {
	case l.Harm == results.HarmBeyond, l.Harm == results.HarmAtAny:
		return ExactMillis(l.UpToMS)
	case l.Harm == results.HarmNotSeen:
		return ExactMillis(l.UpToMS) + " or more"
	case l.UpToMS > 0:
		return ExactMillis(l.UpToMS) + ", then unknown"
	}
	return "unknown"
}

// LimitTables returns a table for each group. Its first row has the group's title and the locks.
func LimitTables(c results.Curves) (tables [][][]string) {
	names := Map(c.Locks, func(l results.Curve) string { return l.Name })
	for _, g := range ExperimentGroups(c) {
		rows := [][]string{append([]string{g.Title}, names...)}
		for _, row := range g.Rows {
			rows = append(rows, append([]string{row.Name}, Map(row.Locks, func(l results.Curve) string { return CurveLimitText(l.OneHolder) })...))
		}
		tables = append(tables, rows)
	}
	return tables
}
