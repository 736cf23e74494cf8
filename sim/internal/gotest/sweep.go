package gotest

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/lockchaos/simrun/internal/guarantee"
	"github.com/lockchaos/simrun/internal/report/wording"
	"github.com/lockchaos/simrun/internal/sweep"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/sim/internal/gotest/testflags"
	"github.com/lockchaos/simrun/sim/internal/runner"
	"github.com/lockchaos/simrun/sim/internal/search/explore"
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

// sweep is the subtest that tries each fault at each message.
func (s *session) sweep(ctx context.Context, t *testing.T) {
	t.Helper()
	if ctx.Err() != nil && len(s.judged) < len(s.done) {
		t.Skipf("not swept: %v", context.Cause(ctx)) // conclude fails the test
	}
	o := explore.Sweep{
		Strategy: s.strategy.Info(), First: testflags.Seed, Pairs: testflags.Sweep > 1, Beside: results.Results{Scenarios: s.judged},
		ByKind:  !isGiven("simrun.sweep") && explore.ByKindByDefault(s.strategy.Info()),
		Options: s.caseOptions(),
	}
	o.Options.Found = s.found
	if end, bounded := ctx.Deadline(); bounded {
		o.For = max(time.Until(end)/2, 1) // other tests need time too
	}
	r, err := o.Run(ctx)
	s.at.fatalIf(t, err)
	if s.fallBack(ctx, t, r) {
		s.sweep(ctx, t)
		return
	}
	s.swept = &r
	switch {
	case r.Interrupted:
		t.Errorf("%v during the sweep; raise -timeout, or pass -simrun.sweep=0", context.Cause(ctx))
	case r.Verdict != results.Pass:
		t.Fail() // conclude lists the defects
	case len(r.Sweeps[0].Defects) > 0:
		t.Skip("fails as an earlier scenario did: " + strings.Join(r.Sweeps[0].Defects, ", "))
	default:
		t.Log(wording.SweepBound(r.Sweeps[0]))
	}
}

// caseOptions says how to run the cases of a sweep or a guarantee. Each is replayed as a subtest of its own.
func (s *session) caseOptions() runner.Options {
	replay := func(in runner.Input, lock, flag string, n uint64) string {
		return s.at.replayer(s.at.test+"/"+in.Scenario.Name)(in, lock, flag, n)
	}
	return runner.Options{Dir: s.dir, Pool: s.children, Replay: replay, KeepRestsFlag: keepRestsFlag}
}
