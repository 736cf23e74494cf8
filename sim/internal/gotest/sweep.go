package gotest

import (
	"context"
	"slices"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/guarantee"
	"github.com/lockchaos/simrun/internal/report/wording"
	"github.com/lockchaos/simrun/internal/sweep"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/sim/internal/gotest/testflags"
	"github.com/lockchaos/simrun/sim/internal/pipeline"
)

// sweepName names the subtest of the sweep, and asks for it in a list of scenarios.
const sweepName = "sweep"

// sweeps reports whether a test of these scenarios includes the sweep.
func sweeps(names []string) bool {
	return testflags.Sweep > 0 && (len(names) == 0 || slices.Contains(names, sweepName))
}

// selectedCase returns the run of a sweep or a guarantee that -run selects, as a replay does, or "". names are the
// test's scenarios.
func selectedCase(t *testing.T, names []string) string {
	patterns, depth := strings.Split(testFlag("run"), "/"), strings.Count(t.Name(), "/")+1
	if depth >= len(patterns) {
		return ""
	}
	name := strings.Trim(patterns[depth], "^$")
	_, ofSweep := sweep.Parse(name)
	_, ofGuarantee := guarantee.Parse(name)
	if ofSweep && sweeps(names) || ofGuarantee && len(names) == 0 {
		return name
	}
	return ""
}

// showSweep is the subtest that tries each fault at each message.
func (s *session) showSweep(t *testing.T, step pipeline.Step, run pipeline.RunFunc) {
	t.Helper()
	r, err := run(s.View(step))
	if err == nil && s.fallBack(t, step, r) {
		r, err = run(s.View(step))
	}
	s.at.fatalIf(t, err)
	switch {
	case r.Interrupted:
		t.Errorf("%v during the sweep; %s, or -simrun.sweep=0 to leave the sweep out", context.Cause(s.ctx), s.progress.timeoutAdvice())
	case s.test.Baseline != nil: // only all results together show what is new
	case r.Verdict != results.Pass:
		t.Fail() // conclude lists the defects
	case len(r.Sweeps[0].Defects) > 0:
		t.Skip("fails as an earlier scenario did: " + strings.Join(r.Sweeps[0].Defects, ", "))
	default:
		t.Log(wording.SweepBound(r.Sweeps[0]))
	}
}
