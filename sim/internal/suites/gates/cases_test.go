//go:build ci

package gates

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/scenarios"
)

const (
	three = " -strategy naive,watchdog,capped"
	whole = "all -sweep 0 -strategy "
)

// testCase is a command and its verdict. The fields after code are optional.
type testCase struct {
	name     string
	baseline string // the arguments of the test that records it, if any
	args     string
	code     int

	longerLease string // a lock whose lease doubles after the baseline

	kind      string // of a check that causes the exit code
	blames    string // the only lock with failed checks
	leftOut   string // a name in left_out
	mentions  string // a pattern for a word of the output
	oneLock   bool   // no other lock runs
	unchanged bool   // SARIF has an unchanged finding
	report    bool   // also run the command report
	onPush    bool   // although it searches limits
}

var expectCases = []testCase{
	{name: "invariant holds", args: "invariant.yaml", code: exitPass, kind: "expectation"},
	{name: "invariant breaks", args: "short-lease.yaml -strategy watchdog", code: exitFail, kind: "expectation"},
	{name: "flag with the file's value", args: "short-lease.yaml -strategy watchdog -lease 10s", code: exitFail, kind: "expectation"},
	{name: "flag breaks the invariant", args: "invariant.yaml -strategy watchdog -lease 10s", code: exitFail, kind: "expectation"},
	{name: "flag without effect", args: "short-lease.yaml -strategy watchdog -cap 6", code: exitFail, kind: "expectation"},
	{name: "flag causes rollbacks", args: "must-finish.yaml -strategy capped -cap 2", code: exitFail, kind: "expectation"},
	{name: "flag adds no lock", args: "invariant.yaml -lease 10s", code: exitFail, blames: "watchdog", oneLock: true},
	{name: "one of two locks fails", args: "outage.yaml", code: exitFail, blames: "watchdog"},
	{name: "each named lock runs", args: "left-out.yaml", code: exitFail, blames: "redlock"},
	{name: "no named lock is chosen", args: "short-lease.yaml -strategy renewed.yaml", code: exitUnknown, kind: "expectation", leftOut: "watchdog", report: true},
	{name: "one of the named locks is chosen", args: "outage.yaml -strategy guarded", code: exitPass, leftOut: "watchdog"},
	{name: "misspelt lock", args: "misspelt.yaml -strategy watchdog", code: exitUsage, mentions: `"watchdog"`},
	{name: "path in expect", args: "own-lock.yaml -strategy ./renewed.yaml", code: exitFail, kind: "expectation"},
	{name: "property is not judged", args: "no-owner.yaml -strategy opaque.yaml", code: exitUnknown, kind: "expectation", report: true},
	{name: "scenario does not apply", args: "reentry.yaml invariant.yaml -strategy renewed.yaml", code: exitUnknown, kind: "expectation"},
	{name: "expect lets defects pass", args: "unrelated.yaml -strategy plain.yaml", code: exitPass, mentions: `\bexpect\b`},
	{name: "empty entry lets defects pass", args: "empty-entry.yaml -strategy plain.yaml", code: exitPass, mentions: `\bexpect\b`},
	{name: "fault misses the lock", args: "idle-pause.yaml", code: exitUnknown, kind: "expectation"},
	{name: "fault meets only a waiter", args: "late-pause.yaml", code: exitPass, mentions: "after: any"},
	{name: "fault comes before the first key", args: "early-pause.yaml", code: exitUnknown, kind: "expectation", mentions: "required event"},
	{name: "lasting effect meets the lock", args: "wrong-clock.yaml", code: exitPass, kind: "expectation"},
	{name: "only the work is declared", args: "own-numbers.yaml -strategy only-work.yaml", code: exitFail, kind: "expectation"},
	{name: "no evidence at the lock's numbers", args: "no-renewal-hit.yaml -strategy renewed.yaml -max-work 2s", code: exitUnknown, kind: "expectation"},
	{name: "shorter lease keeps the bound", args: "patient.yaml -strategy renewed.yaml -lease 10s", code: exitPass, kind: "expectation"},
	{name: "no lock follows -lease", args: "own-numbers.yaml -strategy fixed.yaml -lease 10s", code: exitUsage, mentions: "-lease"},
	{name: "one lock follows -lease", args: "two.yaml -strategy fixed.yaml,renewed.yaml -lease 20s", code: exitPass, mentions: "warning"},
	{name: "failed expectation is named", args: "short-lease.yaml", code: exitFail, mentions: `^.*"overlap: none"`},
}

var thresholdCases = []testCase{
	{name: "missed threshold", args: whole + "needs-pause.yaml", code: exitFail, kind: "threshold"},
	{name: "threshold in a partial test", args: "gc-pause -strategy renewed.yaml -thresholds pause=60s", code: exitFail, kind: "threshold"},
	{name: "threshold in a partial test with declared work", args: "gc-pause -strategy declared.yaml -thresholds pause=40s", code: exitFail, kind: "threshold"},
	{name: "declared threshold in a partial test", args: "two.yaml -strategy needs-pause.yaml", code: exitFail, kind: "threshold", report: true, onPush: true},
	{name: "met thresholds in a partial test", args: "two.yaml -strategy declared.yaml -thresholds pause=27s,outage=12s,wait=32s", code: exitPass, kind: "threshold"},
	{name: "pause just above the limit", args: "two.yaml -strategy declared.yaml -thresholds pause=28100ms", code: exitFail, kind: "threshold"},
	{name: "outage just above the limit", args: "two.yaml -strategy declared.yaml -thresholds outage=28100ms", code: exitFail, kind: "threshold"},
	{name: "wait below the lease", args: "two.yaml -strategy declared.yaml -thresholds wait=29s", code: exitFail, kind: "threshold"},
	{name: "threshold at the lease of a flag", args: "two.yaml -strategy declared.yaml -thresholds pause=27s -lease 20s", code: exitFail, kind: "threshold"},
	{name: "threshold at the renewals of a flag", args: "two.yaml -strategy renewed.yaml -thresholds pause=15s -renew 20s", code: exitFail, kind: "threshold"},
	{name: "threshold for a reference lock", args: "gc-pause -strategy watchdog -thresholds pause=5m", code: exitUsage},
}

var baselineCases = []testCase{
	{
		name: "regression", baseline: "invariant.yaml -strategy renewed.yaml",
		args: "invariant.yaml -strategy renewed.yaml -lease 10s", code: exitFail, kind: "baseline", report: true,
	},
	{
		name: "regression with another spelling", baseline: "invariant.yaml -strategy renewed.yaml",
		args: "invariant.yaml -strategy ./renewed.yaml -lease 10s", code: exitFail, kind: "baseline",
	},
	{
		name: "weaker guarantee with another spelling", baseline: whole + "declared.yaml",
		args: whole + "./declared.yaml -max-work 26s", code: exitFail, kind: "baseline",
	},
	{
		name: "moved lock", baseline: "two.yaml -strategy known.yaml",
		args: "two.yaml -strategy sub/known.yaml -lease 5s", code: exitUnknown, kind: "baseline",
	},
	{
		name: "moved lock beside a matched one", baseline: "two.yaml -strategy known.yaml,renewed.yaml",
		args: "two.yaml -strategy sub/known.yaml,renewed.yaml", code: exitUnknown, kind: "baseline",
	},
	{
		name: "nothing in common", baseline: "expiry -strategy watchdog",
		args: "clock-jump -strategy watchdog", code: exitUnknown, kind: "baseline",
	},
	{
		name: "fewer scenarios", baseline: "expiry gc-pause" + three,
		args: "expiry" + three, code: exitPass, leftOut: "gc-pause",
	},
	{
		name: "new invariant fails", baseline: "sub/short-lease.yaml -strategy watchdog",
		args: "short-lease.yaml", code: exitFail, blames: "watchdog",
	},
	{
		name: "new invariant with the name of a sweep's run", baseline: "expiry -strategy token",
		args: "expiry sweep-job.yaml -strategy token", code: exitFail, blames: "token",
	},
	{
		name: "invariant failed before", baseline: "short-lease.yaml",
		args: "short-lease.yaml", code: exitFail, kind: "expectation",
	},
	{
		name: "longer lock-out", baseline: whole + "declared.yaml -max-work 1s", longerLease: "declared.yaml",
		args: whole + "declared.yaml -max-work 1s", code: exitFail, kind: "baseline",
	},
	{
		name: "back to the default lease", baseline: "gc-pause -strategy watchdog -lease 60s",
		args: "gc-pause -strategy watchdog", code: exitFail, kind: "baseline",
	},
	{
		name: "only one lock got worse", baseline: "expiry gc-pause -cap 6" + three,
		args: "expiry gc-pause -cap 1" + three, code: exitFail, blames: "capped",
	},
	{
		name: "unchanged defect", baseline: "long-work.yaml -strategy plain.yaml",
		args: "long-work.yaml -strategy plain.yaml", code: exitPass, unchanged: true, report: true,
	},
}

func TestCases(t *testing.T) {
	t.Parallel()
	for _, c := range slices.Concat(expectCases, thresholdCases, baselineCases) {
		t.Run(c.name, func(t *testing.T) {
			if c.searchesLimits() && !c.onPush {
				testneeds.OnlyAtNight(t)
			}
			t.Parallel()
			sh := newShell(t, newFolder(t))
			got := c.run(sh)
			printed := got.stdout + got.stderr
			if got.code != c.code {
				t.Fatalf("exit code: %d, want %d\n%s", got.code, c.code, printed)
			}
			if !regexp.MustCompile(c.mentions).MatchString(printed) {
				t.Errorf("output: lacks %s\n%s", c.mentions, printed)
			}
			if c.code == exitUsage {
				return
			}
			sh.wantAgreement(got.code, got.stdout)
			c.checkFiles(sh)
			if c.report {
				sh.wantSameReport(got.code)
			}
		})
	}
}

// searchesLimits reports whether the case has a guarantee or a threshold, which takes many seconds.
func (c testCase) searchesLimits() bool {
	return strings.HasPrefix(c.args, whole) || c.kind == "threshold"
}

func (c testCase) run(sh *shell) outcome {
	flags := " -q -no-png -seeds 3"
	if strings.HasPrefix(c.args, whole) {
		testneeds.InCI(sh.t)
		flags = " -q -no-png -seeds 1"
	}
	if c.baseline != "" {
		sh.run(strings.Fields(c.baseline + flags + " -out old")...)
		flags += " -baseline old"
	}
	if c.longerLease != "" {
		sh.write(c.longerLease, strings.Replace(string(sh.read(c.longerLease)), "lease: 30s", "lease: 60s", 1))
	}
	return sh.run(strings.Fields(c.args + flags + " -out " + out)...)
}

func (c testCase) checkFiles(sh *shell) {
	t, r := sh.t, sh.results()
	status := map[int]string{exitPass: passed, exitFail: failed, exitUnknown: notChecked}[c.code]
	if c.kind != "" && !r.has(c.kind, status) {
		t.Errorf("checks: none of the kind %s is %s: %+v", c.kind, status, r.Checks)
	}
	blamesAnother := func(got check) bool { return got.Status == failed && got.Strategy != c.blames }
	if c.blames != "" && slices.ContainsFunc(r.Checks, blamesAnother) {
		t.Errorf("checks: only %s should fail: %+v", c.blames, r.Checks)
	}
	if !strings.Contains(strings.Join(r.LeftOut, "\n"), c.leftOut) {
		t.Errorf("left_out: %q does not name %s", r.LeftOut, c.leftOut)
	}
	if c.oneLock && len(r.Scenarios[0].Strategies) != 1 {
		t.Errorf("results.json: %d locks ran, want 1", len(r.Scenarios[0].Strategies))
	}
	isUnchanged := func(f finding) bool { return f.BaselineState == "unchanged" }
	if c.unchanged && !slices.ContainsFunc(sh.sarifRun().Results, isUnchanged) {
		t.Errorf("findings.sarif: no finding is unchanged: %+v", sh.sarifRun().Results)
	}
}

func TestThresholdRulesAreExplained(t *testing.T) {
	sh := newShell(t, t.TempDir())
	for _, rule := range []string{"threshold-pause", "threshold-outage", "threshold-wait"} {
		sh.mustPass("explain", rule)
	}
}

// A copy of a built-in scenario is a file of the user's, so its faults must meet the lock.
func TestNoCopyOfABuiltinScenarioIsUnknown(t *testing.T) {
	testneeds.OnlyAtNight(t)
	t.Parallel()
	sh := newShell(t, t.TempDir())
	var copies []string
	for _, name := range testneeds.AllAtNight(t, 3, scenarios.Names()) {
		must(t, os.WriteFile(filepath.Join(sh.dir, name+".yaml"), scenarios.Text(name), 0o600))
		copies = append(copies, name+".yaml")
	}
	sh.run(append(copies, "-seed", "1", "-q", "-no-png", "-out", out)...)
	checks := sh.results().Checks
	for _, c := range checks {
		if strings.Contains(c.Reason, "no fault met") {
			t.Errorf("%+v", c)
		}
	}
	if len(checks) < len(copies) {
		t.Errorf("%d checks for %d scenarios", len(checks), len(copies))
	}
}
