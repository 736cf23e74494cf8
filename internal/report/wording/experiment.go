package wording

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/guarantee"
	"github.com/lockchaos/simrun/reports/results"
)

// The headings of an experiment.
const (
	ExperimentTitle = "What each lock does as a fault grows"
	LimitsTitle     = "The longest fault through which each lock keeps one holder, and the data right"
)

// ExperimentNote is the footnote of the experiment's picture.
const ExperimentNote = "A ring shows the limit of a lock. It can lie before the rise of the line, because few runs meet the worst moment."

// LimitsCaveat gives the conditions of an experiment's limits.
func LimitsCaveat(c results.Curves) string {
	if len(c.Numbers) == 0 { // before version 12
		return "The limits are for a fault during the work, and for a partition that holds messages. If requests fail at once, a lock can break sooner."
	}
	return "The limits are for one fault at any moment from the acquire to the release, for any work up to that length, and for rivals that ask as soon as the key is gone. " +
		"That of an outage is the least for " + text.List(Map(guarantee.Outages, guarantee.Kind.Noun)) + ". " +
		"By default, cancelled work stops within 20 ms, and a request times out after 5 s."
}

// NumbersText says which numbers each lock had, or returns "".
func NumbersText(all []results.LockNumbers) string {
	own := func(n results.LockNumbers) string {
		var has []string
		for i, ms := range []float64{n.LeaseMS, n.RenewMS, n.WorkMS} {
			if ms > 0 {
				has = append(has, []string{"a lease of ", "a renewal every ", "work of up to "}[i]+ExactMillis(ms))
			}
		}
		return text.List(has)
	}
	groups := GroupBy(slices.DeleteFunc(slices.Clone(all), func(n results.LockNumbers) bool { return own(n) == "" }), own)
	return strings.Join(Map(groups, func(same []results.LockNumbers) string {
		return Subject(Map(same, func(n results.LockNumbers) string { return n.Lock }), "has ", "have ") + own(same[0])
	}), "; ")
}

// ExperimentSetup gives the numbers of an experiment.
func ExperimentSetup(c results.Curves) string {
	x := c.Experiment
	waiters := "one waiter"
	if x.Clients != 2 {
		waiters = text.Count(x.Clients-1, "waiter")
	}
	return fmt.Sprintf("%s. Each run has one holder, %s and one fault, which comes at any moment of the holder's work. %s at each length, in virtual time.",
		numbersOfExperiment(c), waiters, text.Count(c.Runs, "run"))
}

func numbersOfExperiment(c results.Curves) string {
	said := cmp.Or(NumbersText(c.Numbers), "All locks get a lease of "+ExactMillis(c.LeaseMS)+". Renewals come every "+ExactMillis(c.RenewMS))
	if slices.ContainsFunc(c.Locks, func(l results.Curve) bool { return TakesCap(l.Name) }) {
		said += ". The cap is " + strings.TrimPrefix(capText(c.Cap, c.RenewMS), "cap ")
	}
	if changes := c.Experiment.Changes; len(changes) > 0 {
		said += "; " + text.List(changes)
	}
	return said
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
	"outage":     "Redis is out of reach; the lines are for lost packets",
	"clock jump": "Redis's clock jumps forward",
	"hang":       "the work stops, renewals go on",
}

// ExperimentGroups arranges the curves of an experiment.
func ExperimentGroups(c results.Curves) []ExperimentGroup {
	all := []ExperimentGroup{{"No fault", []ExperimentRow{{"work", "one critical section", c.Locks}}}}
	for _, faults := range GroupBy(c.Experiment.Faults, workText) {
		title := "Work of " + workText(faults[0])
		leases := Map(faults[0].Locks, func(l results.Curve) float64 { return LeaseOf(c, l.Name) })
		if !slices.ContainsFunc(leases, func(ms float64) bool { return ms <= faults[0].LongestWorkMS }) {
			title += ", shorter than the lease"
		} else if !slices.ContainsFunc(leases, func(ms float64) bool { return ms >= faults[0].ShortestWorkMS }) {
			title += ", longer than the lease"
		}
		all = append(all, ExperimentGroup{title, Map(faults, func(f results.FaultCurves) ExperimentRow {
			return ExperimentRow{faultNoun(f), faultMeanings[faultNoun(f)], f.Locks}
		})})
	}
	return all
}

// LeaseOf returns the lease that a lock had in some curves.
func LeaseOf(c results.Curves, lock string) float64 {
	if i := slices.IndexFunc(c.Numbers, func(n results.LockNumbers) bool { return n.Lock == lock }); i >= 0 {
		return c.Numbers[i].LeaseMS
	}
	return c.LeaseMS
}

func faultNoun(f results.FaultCurves) string {
	if len(f.Kinds) > 0 {
		return "outage"
	}
	return strings.ReplaceAll(f.Fault, "-", " ")
}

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
		return ExactMillis(l.UpToMS) + kindText(l)
	case l.Harm == results.HarmNotSeen:
		return ExactMillis(l.UpToMS) + " or more"
	case l.UpToMS > 0:
		return ExactMillis(l.UpToMS) + ", then unknown"
	}
	return "unknown"
}

func kindText(l results.CurveLimit) string {
	if l.Kind == "" {
		return ""
	}
	return " (" + l.Kind.Noun() + ")"
}

// RowLimit is one of the limits that each lock has in a row.
type RowLimit struct {
	Name string
	Of   func(results.Curve) results.CurveLimit
}

// Limits returns those that are shown. Older results have none for the data.
func (r ExperimentRow) Limits() []RowLimit {
	all := []RowLimit{
		{"one holder", func(l results.Curve) results.CurveLimit { return l.OneHolder }},
		{"right data", func(l results.Curve) results.CurveLimit { return l.RightData }},
	}
	return slices.DeleteFunc(all, func(limit RowLimit) bool {
		return !slices.ContainsFunc(r.Locks, func(l results.Curve) bool { return limit.Of(l).Harm != "" })
	})
}

// LimitTables returns a table for each group. Its first row has the group's title and the locks.
func LimitTables(c results.Curves) (tables [][][]string) {
	for _, g := range ExperimentGroups(c) {
		rows := [][]string{append([]string{g.Title}, Map(g.Rows[0].Locks, func(l results.Curve) string { return l.Name })...)}
		for _, row := range g.Rows {
			for _, limit := range row.Limits() {
				cells := Map(row.Locks, func(l results.Curve) string { return CurveLimitText(limit.Of(l)) })
				rows = append(rows, append([]string{row.Name + ", " + limit.Name}, cells...))
			}
		}
		tables = append(tables, rows)
	}
	return tables
}

// LimitReplay is the command that shows the harm beyond a limit.
type LimitReplay struct{ Limit, Command string }

// LimitReplays lists those of an experiment.
func LimitReplays(c results.Curves) (all []LimitReplay) {
	for _, g := range ExperimentGroups(c) {
		for _, row := range g.Rows {
			for _, limit := range row.Limits() {
				for _, l := range row.Locks {
					if one := limit.Of(l); one.Replay != "" && one.Harm != results.HarmNotSeen {
						all = append(all, LimitReplay{g.Title + "; " + row.Name + ", " + limit.Name + "; " + l.Name, one.Replay})
					}
				}
			}
		}
	}
	return all
}
