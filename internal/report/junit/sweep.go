package junit

import (
	"github.com/lockchaos/simrun/internal/report/wording"
	"github.com/lockchaos/simrun/reports/results"
)

// sweepSuite names the suite that has a case for each swept lock.
const sweepSuite = "sweep"

// sweepCase states the bound of a sweep. The cases of the scenarios have the proofs of its defects.
func sweepCase(r results.Results, s results.Sweep) testCase {
	c := testCase{Name: s.Strategy, Class: sweepSuite, Time: wallTime(0), Out: wording.SweepText(s) + "\n"}
	switch g, _ := wording.SweepHeadline(r, s); {
	case g == results.Broken && r.Baseline != nil: // the cases of the proofs say whether they are new
	case g == results.Broken:
		c.Failures = []problem{{Message: wording.SweepBound(s), Type: "defect"}}
	case g == results.Unclear && r.Verdict == results.Pass:
		c.Skipped = &skip{wording.SweepText(s)}
	case g == results.Unclear:
		c.Errors = []problem{{Message: wording.SweepText(s), Type: "unknown"}}
	}
	return c
}
