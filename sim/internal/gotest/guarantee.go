package gotest

import (
	"context"
	"slices"
	"testing"

	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/sim/internal/search/measure"
)

// declaredWork is the subtest with the lock's own lease and its declared work, if it declares any.
func (s *session) declaredWork(ctx context.Context) {
	s.t.Helper()
	if len(s.judged) == 0 {
		return
	}
	for _, in := range measure.DeclaredWork(s.strategy.Info(), s.judged[0].Strategies[0].Probed) {
		s.t.Run(in.Scenario.Name, func(t *testing.T) {
			t.Helper()
			s.subtest(ctx, t, &job{Input: in})
		})
	}
}

// measure finds the guarantee of a lock that has passed all its subtests, and checks its thresholds. Only the report
// shows the comparison with the reference locks, so that runs only if the results are kept.
func (s *session) measure(ctx context.Context, kept bool) {
	s.t.Helper()
	all := s.results()
	before := len(all.Scenarios)
	g := measure.Guarantee{Lock: s.strategy.Info(), Options: s.caseOptions()}
	if !s.t.Failed() && len(s.judged) == len(s.done) { // conclude fails a test with skipped scenarios
		s.at.fatalIf(s.t, g.AddTo(ctx, &all))
		if kept {
			s.at.fatalIf(s.t, g.Compare(ctx, &all))
		}
		if all.Interrupted {
			s.t.Errorf("%v while the guarantee was measured; raise -timeout", context.Cause(ctx))
		}
	}
	measure.Conclude(&all, g.Lock)
	s.measured = &results.Results{
		Scenarios: all.Scenarios[before:], Interrupted: all.Interrupted, Guarantees: all.Guarantees, NoGuarantee: all.NoGuarantee, Thresholds: all.Thresholds,
	}
}

// results returns the scenarios that have been judged, and the sweep.
func (s *session) results() results.Results {
	all := results.Results{Verdict: results.Pass, Scenarios: slices.Clone(s.judged), Interrupted: len(s.judged) < len(s.done)}
	if s.swept != nil {
		all.Add(*s.swept)
	}
	return all
}
