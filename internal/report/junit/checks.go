package junit

import (
	"cmp"
	"strings"

	"github.com/lockchaos/simrun/internal/report/store"
	"github.com/lockchaos/simrun/internal/report/wording"
	"github.com/lockchaos/simrun/reports/results"
)

// checkSuite names the suite of the checks that belong to no scenario and no threshold.
const checkSuite = "checks"

// comparedCells returns the checks of the results that the baseline has too.
func comparedCells(r results.Results) map[store.Cell]results.Check {
	compared := map[store.Cell]results.Check{}
	for _, c := range r.Checks {
		if c.Kind == results.CheckBaseline {
			compared[store.Cell{Scenario: c.Scenario, Strategy: c.Strategy}] = c
		}
	}
	return compared
}

// follow gives a case the status of its check. A problem that the check excuses becomes output.
func (c *testCase) follow(check results.Check) {
	excuse := func(problems *[]problem) {
		for _, p := range *problems {
			c.Out += "no worse than in the baseline: " + p.Message + "\n"
		}
		*problems = nil
	}
	own := problem{Message: wording.CheckText(check), Type: string(check.Kind)}
	if check.Replay != "" {
		own.Text = "replay: " + check.Replay + "\n"
	}
	switch check.Verdict() {
	case results.Pass:
		excuse(&c.Failures)
		excuse(&c.Errors)
	case results.Unknown:
		excuse(&c.Failures)
		if own.Type = "unknown"; len(c.Errors) == 0 {
			c.Errors, c.Skipped = []problem{own}, nil
		}
	case results.Fail:
		if check.Kind == results.CheckBaseline {
			c.Failures, c.Skipped = append([]problem{own}, c.Failures...), nil
		}
	}
}

func otherChecks(r results.Results) (cases []testCase) {
	for _, check := range r.Checks {
		if check.Scenario != "" || check.Kind == results.CheckThreshold || check.Status == results.Passed {
			continue
		}
		c := testCase{Name: cmp.Or(check.Strategy, "all locks"), Class: strings.TrimSuffix(string(check.Kind)+"."+check.Name, "."), Time: wallTime(0)}
		c.follow(check)
		cases = append(cases, c)
	}
	return cases
}
