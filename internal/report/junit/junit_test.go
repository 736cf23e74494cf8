package junit

import (
	"bytes"
	"cmp"
	"encoding/xml"
	"slices"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/reporttest"
	"github.com/lockchaos/simrun/internal/report/evidence"
	"github.com/lockchaos/simrun/reports/results"
)

func TestJUnit(t *testing.T) {
	dir := t.TempDir()
	for name, r := range map[string]results.Results{
		"pass":    reporttest.Results(t, dir, "expiry", "gc-pause"),
		"misfits": reporttest.WithMisfits(t, dir, "expiry"),
		"not-run": reporttest.EndedEarly(t, dir),
	} {
		t.Run(name, func(t *testing.T) {
			all, err := evidence.Load(dir, r)
			if err != nil {
				t.Fatal(err)
			}
			var out bytes.Buffer
			if err := Write(&out, "results", r, all); err != nil {
				t.Fatal(err)
			}
			var back testSuites
			if err := xml.Unmarshal(out.Bytes(), &back); err != nil {
				t.Fatalf("not XML: %v", err)
			}
			reporttest.Golden(t, "junit-"+name+".xml", out.Bytes())
		})
	}
}

// Only a pass looks like a pass, even if the results lack details.
func TestJUnitNeverPassesWhatDidNot(t *testing.T) {
	for _, v := range []results.Verdict{results.Unknown, results.Fail} {
		c := cellCase(nil, results.Scenario{Name: "x"}, results.Strategy{Name: "y", Verdict: v}, nil)
		if len(c.Failures)+len(c.Errors) == 0 {
			t.Errorf("verdict %v reads as a pass", v)
		}
	}
}

// A case is red exactly if its verdict is not a pass.
func TestCasesFollowTheVerdict(t *testing.T) {
	varies := []results.Finding{{Class: "not-deterministic", Count: 1}}
	for _, s := range []results.Strategy{
		{Verdict: results.Pass, Guarantee: results.Holds, Findings: varies},
		{Verdict: results.Pass, Guarantee: results.Broken, Findings: []results.Finding{{Class: "leak", Count: 1}}},
		{Verdict: results.Pass, Guarantee: results.NotApplicable},
		{Verdict: results.Unknown, Guarantee: results.Unclear, Missing: "the lease never ended"},
		{Verdict: results.Fail, Guarantee: results.Holds, Findings: varies},
		{Verdict: results.Fail, Guarantee: results.Broken},
	} {
		c := cellCase(nil, results.Scenario{}, s, nil)
		red := len(c.Failures)+len(c.Errors) > 0
		if red == (s.Verdict == results.Pass) || (c.Skipped != nil) != (s.Guarantee == results.NotApplicable) {
			t.Errorf("%s, %s: %+v", s.Verdict, s.Guarantee, c)
		}
	}
}

// The root may have only these attributes in the schema of Jenkins's xUnit plugin.
func TestTheRootCountsNoSkippedCases(t *testing.T) {
	skipped := results.Strategy{Name: "y", Verdict: results.Pass, Guarantee: results.NotApplicable}
	var root struct {
		Attributes []xml.Attr  `xml:",any,attr"`
		Suites     []testSuite `xml:"testsuite"`
	}
	writeAndRead(t, "", results.Results{Scenarios: []results.Scenario{{Name: "x", Strategies: []results.Strategy{skipped}}}}, &root)
	for _, a := range root.Attributes {
		if !slices.Contains([]string{"name", "time", "tests", "failures", "errors"}, a.Name.Local) {
			t.Errorf("the root has the attribute %s", a.Name.Local)
		}
	}
	if root.Suites[0].Skipped != 1 {
		t.Errorf("the suite counts %d skipped cases", root.Suites[0].Skipped)
	}
}

func TestTheFirstFailureOfARegressionHasTheReasonAndTheSteps(t *testing.T) {
	dir := t.TempDir()
	r := reporttest.Results(t, dir, "expiry")
	r.Checks = []results.Check{{Kind: results.CheckBaseline, Status: results.Failed, Scenario: "expiry", Strategy: "naive", Replay: "simrun expiry"}}
	var back testSuites
	writeAndRead(t, dir, r, &back)
	first := back.Suites[0].Cases[0].Failures[0]
	for _, want := range []string{first.Message, "replay: simrun expiry", "enters before"} {
		if !strings.Contains(first.Text, want) {
			t.Errorf("the text lacks %q:\n%s", want, first.Text)
		}
	}
}

func writeAndRead(t *testing.T, dir string, r results.Results, into any) {
	t.Helper()
	runs, err := evidence.Load(dir, r)
	var out bytes.Buffer
	if err := cmp.Or(err, Write(&out, "results", r, runs), xml.Unmarshal(out.Bytes(), into)); err != nil {
		t.Fatal(err)
	}
}

func TestACaseHasOneFailureWithAllReasons(t *testing.T) {
	misses := []results.Mismatch{{Text: "first reason"}, {Text: "second reason"}}
	failed := results.Strategy{Name: "y", Verdict: results.Fail, Mismatches: misses}
	var back testSuites
	writeAndRead(t, "", results.Results{Scenarios: []results.Scenario{{Name: "x", Strategies: []results.Strategy{failed}}}}, &back)
	got := back.Suites[0].Cases[0].Failures
	if len(got) != 1 || !strings.Contains(got[0].Text, "first reason") || !strings.Contains(got[0].Text, "second reason") {
		t.Errorf("got %+v", got)
	}
}
