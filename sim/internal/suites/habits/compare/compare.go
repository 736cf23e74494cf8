// Package compare finds out whether a lock gets the same verdict, names and lines with a habit as without it.
//
// A habit shifts the random latencies, so one seed may show a race on one side only. Whatever one report says and no
// run of the other side shows is therefore tried again with more seeds, in the scenarios that have shown it.
package compare

import (
	"fmt"
	"path"
	"slices"

	"github.com/lockchaos/simrun/internal/lockinfo"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/reports/results"
)

// Side is the test of a lock, with or without the habit.
type Side struct {
	Results results.Results
	// Again runs one scenario with more seeds.
	Again func(scenario string) (results.Results, error)
}

// Difference is what simrun says of only one side.
type Difference struct {
	Gained   bool   // that side has the habit
	Name     string // of a defect, or of a scenario's outcome
	Detail   string // if both sides have the defect: its line, or "severe"
	Scenario string // shows it
}

const severe = "severe"

// IsOfLine reports whether both sides have the defect, and only its line differs.
func (d Difference) IsOfLine() bool { return d.Detail != "" && d.Detail != severe }

func (d Difference) String() string {
	what := "loses " + d.Name
	if d.Gained {
		what = "gains " + d.Name
	}
	if d.Detail != "" {
		what += " (" + d.Detail + ")"
	}
	return fmt.Sprintf("%s in %s", what, d.Scenario)
}

// Differences lists what the habit adds, and then what it removes.
func Differences(bare, withHabit Side) ([]Difference, error) {
	gained, err := onlyIn(withHabit, bare)
	if err != nil {
		return nil, err
	}
	for i := range gained {
		gained[i].Gained = true
	}
	lost, err := onlyIn(bare, withHabit)
	return append(gained, lost...), err
}

func onlyIn(one, other Side) (all []Difference, err error) {
	for _, d := range one.Results.Defects {
		for _, detail := range details(d.Cause) {
			scenarios := showing(one.Results, d.Cause, detail)
			found, err := other.canShow(d.Cause, detail, scenarios)
			if err != nil {
				return nil, err
			}
			if !found {
				all = append(all, Difference{Name: d.Name, Detail: detail, Scenario: scenarios[0]})
				break
			}
		}
	}
	listed := map[string]int{}
	for _, sc := range one.Results.Scenarios {
		outcome := outcomeOf(one.Results, sc.Name)
		if listed[outcome] == maxListed {
			continue
		}
		differs, err := outcomeDiffers(one, other, sc.Name)
		if err != nil {
			return nil, err
		}
		if differs {
			listed[outcome]++
			all = append(all, Difference{Name: outcome, Scenario: sc.Name})
		}
	}
	return all, nil
}

// details lists what must be equal of a defect. The first, "", stands for its name.
func details(c results.Cause) []string {
	line := "no line"
	if c.OwnLine() != "" {
		line = path.Base(c.OwnLine())
	}
	if c.Severe && lockinfo.IsMinor(c.Name) {
		return []string{"", severe, line}
	}
	return []string{"", line}
}

// showing lists the scenarios in which a run has a defect with this detail.
func showing(r results.Results, defect results.Cause, detail string) (names []string) {
	isSame := func(c results.Cause) bool {
		failsAlike := c.Fails || !defect.Fails // the other direction finds a defect that fails only here
		return c.Name == defect.Name && failsAlike && slices.Contains(details(c), detail)
	}
	for _, sc := range r.Scenarios {
		if slices.ContainsFunc(sc.Strategies[0].Explained, func(x results.Explanation) bool { return slices.ContainsFunc(x.Causes, isSame) }) {
			names = append(names, sc.Name)
		}
	}
	return names
}

const (
	maxRetried = 3 // scenarios that get more seeds for one defect
	maxLucky   = 8 // what more scenarios show is no luck
	maxListed  = 3 // scenarios with the same wrong outcome; they usually have one reason
)

// canShow reports whether the side has a defect, at least with more seeds in these scenarios.
func (s Side) canShow(defect results.Cause, detail string, scenarios []string) (bool, error) {
	if len(showing(s.Results, defect, detail)) > 0 {
		return true, nil
	}
	if len(scenarios) > maxLucky {
		return false, nil
	}
	for _, name := range scenarios[:min(len(scenarios), maxRetried)] {
		r, err := s.Again(name)
		if err != nil || len(showing(r, defect, detail)) > 0 {
			return err == nil, err
		}
	}
	return false, nil
}

// The outcomes that the comparison of defects covers.
const (
	passes    = "pass"
	hasDefect = "defect"
)

// outcomeOf says how a scenario has ended. A sweep leaves out the cases that pass.
func outcomeOf(r results.Results, scenario string) string {
	i := slices.IndexFunc(r.Scenarios, func(sc results.Scenario) bool { return sc.Name == scenario })
	if i < 0 {
		return passes
	}
	switch cell := r.Scenarios[i].Strategies[0]; {
	case cell.Verdict == results.Unknown && cell.UnknownReason != results.NoneApplies: // a trial may run only this scenario
		return "unknown"
	case cell.Verdict == results.Fail && !slices.ContainsFunc(cell.Explained, verdict.Fails):
		return "failure"
	case cell.Verdict == results.Fail:
		return hasDefect
	case cell.NotApplicable != "":
		return "does-not-apply"
	}
	return passes
}

// outcomeDiffers reports whether only the first side has an outcome such as unknown, with few seeds and with more.
func outcomeDiffers(one, other Side, scenario string) (bool, error) {
	outcome := outcomeOf(one.Results, scenario)
	alike := []string{outcome, hasDefect} // a defect hides the other outcomes
	if outcome == passes || outcome == hasDefect || slices.Contains(alike, outcomeOf(other.Results, scenario)) {
		return false, nil
	}
	r, err := one.Again(scenario)
	if err != nil || outcomeOf(r, scenario) != outcome {
		return false, err
	}
	r, err = other.Again(scenario)
	return !slices.Contains(alike, outcomeOf(r, scenario)), err
}

// Cached makes a function for [Side].Again run each scenario only once.
func Cached(run func(scenario string) (results.Results, error)) func(string) (results.Results, error) {
	done := map[string]results.Results{}
	return func(scenario string) (results.Results, error) {
		if r, ok := done[scenario]; ok {
			return r, nil
		}
		r, err := run(scenario)
		if err == nil {
			done[scenario] = r
		}
		return r, err
	}
}
