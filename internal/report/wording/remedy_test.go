package wording

import (
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/judge/cause"
	"github.com/lockchaos/simrun/reports/results"
)

func TestLimitAdviceFitsTheLock(t *testing.T) {
	plain := results.Strategy{Sections: 1, NoFencing: true, InherentCode: results.FencingHelps}
	fenced := results.Strategy{Sections: 1, InherentCode: results.NothingHelps}
	protected := results.Strategy{Sections: 1, InherentCode: results.FencingHelped}
	for _, c := range []struct {
		lock         results.Strategy
		causes, want string
	}{
		{plain, "cap paused-holder", "the cap frees a hung holder's lock; fence the writes, as fenced-capped does"},
		{protected, "cap paused-holder", "the cap frees a hung holder's lock; fence the writes, as fenced-capped does"},
		{plain, "paused-holder", "use fencing tokens, or a lease that outlasts your longest pause plus the time between renewals; compare the clock before each write"},
		{fenced, "paused-holder", "choose a lease that outlasts your longest pause plus the time between renewals"},
		{protected, "paused-holder", "its fencing token protects the data"},
		{fenced, "lost-key lost-counter", "the store then refuses rightful holders; in package lock, pass WithClockFences, or else get the tokens from the store that checks them"},
		{plain, "cut-off slow-rollback", "make the lock's margin longer than your rollback; in package lock, WithDrift sets it"},
		{plain, "no-cap", "cap the renewals above your longest work, if two holders do less harm than a blocked lock"},
		{results.Strategy{Name: "capped"}, "no-cap", "its cap ends the wait; if that is too late, bring the cap nearer to your longest work, but keep it above"},
	} {
		var causes []results.Cause
		for name := range strings.FieldsSeq(c.causes) {
			causes = append(causes, results.Cause{Name: name})
		}
		if got := limitAdvice(c.lock, causes); got != c.want {
			t.Errorf("%s: got %q, want %q", c.causes, got, c.want)
		}
	}
	for _, name := range cause.Names(cause.Limit) {
		if advice := RepairText(fenced, name); strings.Contains(advice, "use fencing tokens") {
			t.Errorf("%s tells a lock with fencing tokens: %s", name, advice)
		}
	}
}

func TestRemediesBeginWithTheFailingLock(t *testing.T) {
	got := Remedies(results.Scenario{Strategies: []results.Strategy{
		{Name: "naive", Verdict: results.Pass, AvoidableBy: "token"},
		{Name: "capped", Verdict: results.Pass, Tuning: []results.Tuning{{Against: results.AgainstUnfinishedWork, Text: "-cap 4"}}},
		{Name: "watchdog", Verdict: results.Fail, AvoidableBy: "guarded"},
	}})
	const want = "guarded avoids this, token avoids this, -cap 4"
	if texts := strings.Join(Map(got, func(r Remark) string { return r.Text }), ", "); texts != want {
		t.Errorf("got %q, want %q", texts, want)
	}
}
