package wording

import (
	"slices"
	"strings"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/reports/results"
)

// ending is a way in which a scenario can end for a lock. Its words follow a number.
type ending struct {
	one, many string
	matches   func(verdict.Item) bool
}

// endings sorts each scenario into the first one that matches. The last matches all.
func (v Review) endings() []ending {
	among := func(scenarios []string) func(verdict.Item) bool {
		return func(i verdict.Item) bool { return slices.Contains(scenarios, i.Scenario) }
	}
	return []ending{
		{"fails", "fail", func(i verdict.Item) bool { return i.Cell.Verdict == results.Fail }},
		{"is unknown", "are unknown", func(i verdict.Item) bool {
			return i.Cell.Verdict == results.Unknown || i.Cell.Guarantee == results.Unclear
		}},
		{"passes", "pass", among(v.Holds)},
		{"shows only known risks or a caller's mistakes", "show only known risks or a caller's mistakes", among(v.Limited)},
		{"does not apply", "do not apply", among(v.Skipped)},
		{"shows accepted defects", "show accepted defects", func(verdict.Item) bool { return true }},
	}
}

// Headline gives the verdict, and counts the findings: "fails: 2 findings".
func (v Review) Headline() string {
	said := verdictVerbs[v.sign()] + ": " + v.defectsText()
	switch {
	case v.Guarantee != nil:
		return v.Guarantee.Headline
	case v.Interrupted && v.Passes():
		return verdictVerbs[results.Unclear] + ": " + v.defectsText() + ", but the test is incomplete"
	case v.Interrupted:
		return said + "; the test is incomplete"
	case v.Passes():
		return said + v.remains()
	}
	return said
}

// ScenarioCounts accounts for each scenario: "40 scenarios: 9 fail, 31 pass". The runs of a sweep that
// prove a defect are no scenarios. It returns "" if there is no other.
func (v Review) ScenarioCounts() string {
	left := slices.DeleteFunc(slices.Clone(v.Items), v.IsProofOfSweep)
	all := len(left)
	var parts []string
	for _, e := range v.endings() {
		before := len(left)
		left = slices.DeleteFunc(left, e.matches)
		n, verb := before-len(left), e.many
		if n == 1 {
			verb = e.one
		}
		if n == all && n > 0 {
			return text.Count(n, "scenario") + " " + verb
		} else if n > 0 {
			parts = append(parts, text.Number(n)+" "+verb)
		}
	}
	if all == 0 {
		return ""
	}
	return text.Count(all, "scenario") + ": " + strings.Join(parts, ", ")
}

func (v Review) defectsText() string {
	var missed string
	if n := len(withStatus(v.Thresholds, results.ThresholdMissed)); n > 0 {
		missed = "it misses " + text.Count(n, "threshold")
	}
	ofFiles := slices.DeleteFunc(slices.Clone(v.Items), func(i verdict.Item) bool { return i.Origin != results.FromFile })
	missed = text.JoinSome("; ", missedExpectation(ofFiles), missed)
	switch {
	case len(v.Open) > 0:
		return text.JoinSome("; ", missed, v.DefectCount())
	case missed != "":
		return missed
	case v.Passes() && !slices.ContainsFunc(v.Items, func(i verdict.Item) bool { return !i.Cell.IsNamed() }):
		return "it does what is expected"
	case len(v.acceptedRows()) > 0:
		return "no new defect"
	}
	return "no defect found"
}
