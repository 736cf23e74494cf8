package cause_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/recorded"
	"github.com/lockchaos/simrun/internal/judge/cause"
	"github.com/lockchaos/simrun/internal/judge/check"
)

// These cases differ from others of their name only in the sentence, which a diagnosis does not show.
func TestTheEvidenceSaysWhatRedisDid(t *testing.T) {
	for name, want := range map[string]string{
		"lookalikes/a_counter_that_a_failover_sets_back": "sets back a counter",
		"lookalikes/a_yes_for_a_missing_key":             "the reply was nil",
		"lookalikes/a_blind_waiter_and_a_wrong_clock":    "read that the key was free",
	} {
		c, _ := caseWhere(func(c recorded.Case) bool { return c.Name == name })
		h, events, err := recorded.Read(c.File())
		if err != nil {
			t.Fatal(err)
		}
		says := func(why check.Attribution) bool { return strings.Contains(why.Observed+why.Evidence, want) }
		if !slices.ContainsFunc(cause.Of(h, events).Violations, func(v check.Violation) bool { return slices.ContainsFunc(v.Causes, says) }) {
			t.Errorf("%s: no cause says %q", name, want)
		}
	}
}
