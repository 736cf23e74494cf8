package wording

import (
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/history/cause"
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
		{plain, "cap paused-holder", "set the cap above your longest work"},
		{protected, "cap paused-holder", "set the cap above your longest work"},
		{plain, "paused-holder", "use fencing tokens, or a lease that outlasts your longest pause; compare the clock before each write"},
		{fenced, "paused-holder", "choose a lease that outlasts your longest pause"},
		{protected, "paused-holder", "its fencing token protects the data"},
		{fenced, "lost-key lost-counter", "get the tokens from the store that checks them"},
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
