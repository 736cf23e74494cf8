package reports

import (
	"bytes"
	"fmt"
	"io"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/dev/reporttest"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/reports/results"
)

// ownLock is a user's lock with one result of each kind, from a version that named no causes.
func ownLock() (r results.Results) {
	broken := func(property string, verdict results.Verdict, cure, inherent string) results.Strategy {
		s := results.Strategy{
			Guarantee: results.Broken, Harm: property, Verdict: verdict, AvoidableBy: cure, Inherent: inherent,
			Violations: map[string]results.Breach{property: {Count: 1, Runs: 1}},
			FirstViolation: &results.FirstViolation{
				Seed: 2, Property: property, Violation: check.Violation{Text: "what happened"}, Replay: "go run . -seed 2",
			},
		}
		if inherent == results.InherentInLeases {
			s.InherentCode = results.FencingHelps
		}
		if verdict == results.Fail {
			s.Expectation = results.Changed
		}
		return s
	}
	for i, s := range []results.Strategy{
		broken("orphan", results.Fail, "watchdog", ""),
		broken("lost-update", results.Fail, "guarded", ""),
		broken("stale-write", results.Pass, "fenced", ""),
		broken("overlap", results.Pass, "", results.InherentInLeases),
		{Guarantee: results.Broken, Harm: "panic", Verdict: results.Fail, Expectation: results.Changed,
			Findings: []results.Finding{{Class: "panic", Count: 1, Seed: 3, Detail: "bad\x1b[2J state", Replay: "go run . -seed 3"}}},
		{Guarantee: results.Holds, Verdict: results.Pass, Findings: []results.Finding{{Class: check.NotDeterministic, Count: 1}}},
		{Guarantee: results.Unclear, UnknownReason: "the lease never ended"},
		{Guarantee: results.NotApplicable, Verdict: results.Pass, NotApplicable: "the lock never renews"},
	} {
		s.Name, s.Runs = "ours", 3
		r.Scenarios = append(r.Scenarios, results.Scenario{Name: fmt.Sprint("case-", i+1), Strategies: []results.Strategy{s}})
	}
	r.Verdict = results.Fail
	return r
}

func TestTerminal(t *testing.T) {
	dir := t.TempDir()
	recorded := reporttest.Results(t, dir, "expiry")
	for _, tc := range []struct {
		name string
		res  results.Results
		o    TerminalOptions
	}{
		{"one", recorded, TerminalOptions{Dir: dir, Exit: true}},
		{"details", recorded, TerminalOptions{Dir: dir, Details: true}},
		{"no-causes", ownLock(), TerminalOptions{Width: 80, Exit: true}},
		{"narrow", reporttest.Results(t, t.TempDir(), "gc-pause"), TerminalOptions{Width: 60}},
		{"colour", reporttest.Results(t, t.TempDir(), "gc-pause"), TerminalOptions{Colour: true}},
		{"misfits", reporttest.WithMisfits(t, t.TempDir(), "expiry"), TerminalOptions{Dir: "out"}},
		{"alone", reporttest.Alone(reporttest.WithMisfits(t, t.TempDir(), "expiry"), 2), TerminalOptions{}},
		{"many", reporttest.Results(t, t.TempDir(), "expiry", "gc-pause"), TerminalOptions{Width: 80}},
		{"many-misfits", reporttest.WithMisfits(t, t.TempDir(), "expiry", "gc-pause"), TerminalOptions{}},
		{"nothing", results.Results{Interrupted: true}, TerminalOptions{}},
		{"not-judged", reporttest.BySections(t, t.TempDir()), TerminalOptions{}},
		{"not-run", reporttest.EndedEarly(t, t.TempDir()), TerminalOptions{Width: 80}},
	} {
		t.Run(tc.name, func(t *testing.T) {
			var out bytes.Buffer
			if err := Terminal(&out, tc.res, tc.o); err != nil {
				t.Fatal(err)
			}
			reporttest.Golden(t, "terminal-"+tc.name+".txt", bytes.ReplaceAll(out.Bytes(), []byte(dir), []byte("results")))
			for _, tc.o.Width = range []int{60, 80} {
				out.Reset()
				if err := Terminal(&out, tc.res, tc.o); err != nil {
					t.Fatal(err)
				}
				for line := range strings.SplitSeq(out.String(), "\n") {
					if text.Width(line) > tc.o.Width && !strings.Contains(line, dir) {
						t.Errorf("wider than %d columns: %s", tc.o.Width, line)
					}
				}
			}
		})
	}
}

func TestAgreementTable(t *testing.T) {
	var out bytes.Buffer
	if err := TerminalAgreement(&out, "results/x", reporttest.TwoWorlds()); err != nil {
		t.Fatal(err)
	}
	reporttest.Golden(t, "agreement.txt", out.Bytes())
}

func TestTerminalForAPipeSetsNoLimit(t *testing.T) {
	if got := TerminalFor(io.Discard); got != (TerminalOptions{}) {
		t.Errorf("TerminalFor(io.Discard) = %+v, want no width and no colours", got)
	}
}
