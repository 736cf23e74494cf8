package junit

import (
	"github.com/lockchaos/simrun/internal/report/wording"
	"github.com/lockchaos/simrun/reports/results"
)

// thresholdSuite names the suite that has a case for each threshold of each lock.
const thresholdSuite = "thresholds"

func thresholdCase(r results.Results, t results.Threshold) testCase {
	c := testCase{Name: t.Strategy, Class: thresholdSuite + "." + t.Name, Time: wallTime(0)}
	switch t.Status {
	case results.ThresholdMet:
		c.Out = "met: " + wording.ThresholdName(t) + "\n"
	case results.ThresholdNotChecked:
		c.Skipped = &skip{wording.ThresholdText(t)}
	case results.ThresholdMissed:
		c.Failures = []problem{{Message: wording.ThresholdText(t), Type: "threshold", Text: wording.ThresholdLines(t) + "\n"}}
	default:
		c.Errors = []problem{{Message: wording.ThresholdText(t), Type: "unknown", Text: wording.ThresholdLines(t) + "\n"}}
	}
	for _, check := range r.Checks {
		if check.Kind == results.CheckThreshold && check.Strategy == t.Strategy && check.Name == t.Name {
			c.follow(check)
		}
	}
	return c
}
