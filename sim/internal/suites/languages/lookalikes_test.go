//go:build ci

package languages

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/reports/results"
)

// Each of these locks looks as if it had a defect that it does not have.
func TestALookalikeGetsOnlyItsOwnDefects(t *testing.T) {
	testneeds.OnlyAtNight(t)
	t.Parallel()
	cases := []struct{ file, scenario, defects, line string }{
		{"binary_key.py", "failover", "unchecked-release", ":11: unchecked-release"},
		{"cached_grant.cjs", "sweep-keys", "enters-without-grant", ""},
		{"cached_grant.cjs", "sweep-brisk-set4-failover", "enters-without-grant", ""},
		{"cool_down.py", "clients: 2\nsections: 1\nwork: 2s", "release-leaves-key", "declare the lock a claim"},
		{"counts_between.py", "late-release", "reused-token", ""},
		{"failed_clean_up.py", "clients: 1\nsections: 2\nwork: 1s", "release-leaves-key", "at failed_clean_up.py:30 came first"},
		{"forgets_return.cjs", "crash", "enters-without-grant", "C enters (forgets_return.cjs:23)"},
		{"no_timeout.py", "sweep-brisk-a-set1-drop", "sticky-error", "give each request a timeout"},
		{"one_counter.cjs", "declared-work2s-lease30s", "", ""},
		{"one_subscription.cjs", "clients: 1\nsections: 1\nwork: 20ms\nwait: 5m\nfaults: [redis-restart: {data: kept, for: 60s, at: 0s}]", "", ""},
		{"ping_first.py", "refused-release", "fails-open", ":13: fails-open"},
		{"resumes_own_key.cjs", "refused-release", "", ""},
		{"sweeps_slots.cjs", "expiry", "", "no renewal kept its key alive"},
		{"ticking_cap.py", "clients: 1\nsections: 6\nthink: 2s\nwork: 10s..24s", "", ""},
		{"timeout_error.py", "clients: 2\nsections: 1\nwork: 8s", "", ""},
		{"token_by_key.cjs", "shared-eviction", "borrowed-token", `accept: ["minor", "library", "borrowed-token"]`},
		{"two_calls.cjs", "sweep-threads-a-eval1-fail-call3", "", "allow the lock's user all commands"},
	}
	for _, c := range cases {
		t.Run(c.file, func(t *testing.T) {
			t.Parallel()
			need(t, c.file)
			source, err := os.ReadFile(filepath.Join(testdata, "lookalikes", c.file))
			if err != nil {
				t.Fatal(err)
			}
			if strings.Contains(c.scenario, "\n") {
				c.scenario = writeFile(t, "case.yaml", "name: case\nsummary: A case.\n"+c.scenario)
			}
			o := simrun(t, writeFile(t, c.file, string(source)), []string{c.scenario}, "-seed", "1")
			isRight := slices.Equal(o.failing(), strings.Fields(c.defects)) && (o.Verdict == results.Pass) == (c.defects == "")
			if !isRight || !strings.Contains(strings.Join(strings.Fields(o.printed), " "), c.line) {
				t.Errorf("the defects are %v, want %q and %q:\n%s", o.failing(), c.defects, c.line, o.printed)
			}
		})
	}
}
