package wording

import (
	"cmp"
	"slices"
	"strings"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/guarantee"
	"github.com/lockchaos/simrun/internal/judge/cause"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/internal/judge/required"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/reports/results"
)

// Group is a titled part of a [Review].
type Group struct {
	Heading string
	Rows    []Row
	Fails   bool // its rows keep the lock from passing
	Detail  bool // a terminal shows it only with -v
}

// Row is one statement about some scenarios.
type Row struct {
	Harm      check.Harm
	Name      string // of a defect or a limit, if the row is about one
	Text      string
	Help      string // what helps against a limit
	Scenarios []string
}

// Groups returns what follows the open defects in a report. It leaves out empty groups.
func (v Review) Groups() []Group {
	if v.Alone {
		v.Risks, v.Holds = nil, nil
	}
	accepted := "Accepted defects"
	if slices.ContainsFunc(v.Items, func(i verdict.Item) bool { return i.Cell.IsNamed() }) {
		accepted = "Expected or accepted defects"
	}
	among := func(scenarios []string) []verdict.Item {
		return slices.DeleteFunc(slices.Clone(v.Items), func(i verdict.Item) bool { return !slices.Contains(scenarios, i.Scenario) })
	}
	unknown := func(s results.Strategy) check.Harm { return Unknown }
	unknowns := rows(v.Unknown, unknown, v.whyUnknown)
	// A defect that spoils many scenarios is the news, and the list of them would bury it.
	spoilt := len(v.Open) > 0 && len(unknowns) > 3
	all := slices.Concat([]Group{
		{Heading: "Fails", Rows: rows(v.Others, HarmOf, whyFailed), Fails: true},
		{Heading: "Unknown, which does not pass", Rows: unknowns, Fails: true, Detail: spoilt},
		{Heading: accepted, Rows: v.acceptedRows()},
		{Heading: "Broken, but passes", Rows: rows(v.Uncaused, HarmOf, RemedyText)},
	}, v.riskGroups(), []Group{
		{Heading: "Passes", Rows: rows(among(v.Holds), shownHarm, func(results.Strategy) string { return "" }), Detail: true},
		{Heading: "Does not apply", Rows: rows(among(v.Skipped), HarmOf, func(s results.Strategy) string { return s.NotApplicable }), Detail: true},
	})
	return slices.DeleteFunc(all, func(g Group) bool { return len(g.Rows) == 0 })
}

func (v Review) acceptedRows() (all []Row) {
	var swept map[string]results.AcceptedHarm
	if v.Sweep != nil {
		swept = v.Sweep.Harms
	}
	add := func(name, what string, worst results.AcceptedHarm, scenarios []string) {
		worst = worst.With(swept[name])
		if what += wrongDataRemark(worst.Harm); worst.LockOutMS > 0 && worst.Harm != check.OtherFlaw {
			what += "; clients were locked out for up to " + text.Measured(guarantee.FromMS(worst.LockOutMS))
		}
		all = append(all, Row{Harm: worst.Harm, Name: name, Text: what, Scenarios: scenarios})
	}
	for _, d := range v.Accepted {
		entry, _ := cause.Lookup(d.Name)
		if d.FlawOf != "" {
			entry.Harm = "in " + d.FlawOf + ", " + Mistake(d)
		}
		add(d.Name, cmp.Or(d.Observed, entry.Harm), results.AcceptedHarm{Harm: check.Harm(d.Harm), LockOutMS: d.LockOutMS}, d.Scenarios)
	}
	for _, accepted := range v.AcceptedInSweep() {
		name, _, _ := strings.Cut(accepted, ":")
		entry, _ := cause.Lookup(name)
		add(accepted, entry.Harm, results.AcceptedHarm{Harm: check.OtherFlaw}, []string{"sweep"})
	}
	return all
}

// Statement returns the row's name and text.
func (r Row) Statement() string {
	if r.Name == "" {
		return r.Text
	}
	return r.Name + ": " + r.Text
}

// whyUnknown adds advice to a cell's reason. A defect can keep a run from getting as far as its fault.
func (v Review) whyUnknown(s results.Strategy) string {
	why := cmp.Or(s.UnknownReason, "too little evidence")
	if s.Missed() == required.LongLease && v.hasLongLease() {
		return "the key lives for far longer than the lease; fix long-lease first"
	}
	hasOwnAdvice := s.Missed() == required.LongLease ||
		slices.ContainsFunc(s.Findings, func(f results.Finding) bool { return check.OfSurroundings(f.Class) })
	if hasOwnAdvice || s.UnknownAfter == "" {
		return why
	}
	return why + "; " + v.findingOf(s.UnknownAfter) + " may be the reason, so fix it first"
}

// findingOf returns the name under which the report lists a defect.
func (v Review) findingOf(defect string) string {
	if i := slices.IndexFunc(v.Open, func(d results.Defect) bool { return d.Name == defect }); i >= 0 && v.Open[i].IsConsequence() {
		return v.Open[i].ConsequenceOf
	}
	return defect
}

// whyFailed explains a failure that no defect explains.
func whyFailed(s results.Strategy) string {
	if len(s.Mismatches) > 0 && !(verdict.Item{Cell: s}).LacksCauses() {
		return MismatchText(s.Mismatches[0])
	}
	return cmp.Or(RemedyText(s), Wrongs(s))
}

// rows joins the items that have the same harm and text, the worst first.
func rows(items []verdict.Item, harm func(results.Strategy) check.Harm, about func(results.Strategy) string) []Row {
	alike := GroupBy(items, func(i verdict.Item) string { return string(harm(i.Cell)) + ": " + about(i.Cell) })
	all := Map(alike, func(items []verdict.Item) Row {
		return Row{Harm: harm(items[0].Cell), Text: about(items[0].Cell), Scenarios: ScenariosOf(items)}
	})
	slices.SortStableFunc(all, func(a, b Row) int { return Rank(a.Harm) - Rank(b.Harm) })
	return all
}
