package wording

import (
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/guarantee/statement"
	"github.com/lockchaos/simrun/reports/results"
)

func TestUnknownRunsGiveNoAnswerAboutRenewals(t *testing.T) {
	calm := results.Scenario{Name: "limit-work2s-lease30s", RenewMS: 10_000, Strategies: []results.Strategy{
		{Name: "lock.py", Runs: 2, UnknownRuns: 1, Guarantee: results.Unclear}, {Name: "naive", Runs: 2}, {Name: "watchdog", Runs: 2},
	}}
	g := results.LockGuarantee{Strategy: "lock.py", Comparison: &results.LockComparison{WorkMS: 2000, Cases: []results.Scenario{calm}}}
	if got := (statement.Test{}).State(g).Comparison.Answer; !strings.Contains(got, "too little evidence") {
		t.Errorf("the answer is %q", got)
	}
	if got, want := ComparedLesson(calm), "naive and watchdog keep one holder"; got != want {
		t.Errorf("the lesson is %q, want %q", got, want)
	}
}
