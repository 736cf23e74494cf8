//go:build ci

package gates

import (
	"encoding/json"
	"encoding/xml"
	"regexp"
	"slices"
	"strings"
)

const (
	pass    = "pass"
	fail    = "fail"
	unknown = "unknown"

	passed     = "passed"
	failed     = "failed"
	notChecked = "not-checked"

	// out is the result folder whose files are checked.
	out = "out"
)

var (
	verdictOfCode  = map[int]string{exitPass: pass, exitFail: fail, exitUnknown: unknown}
	headingVerdict = regexp.MustCompile(`<h1\b[^>]*\bdata-verdict="(\w+)"`)
)

// results is what a script reads of results.json. It does not use simrun's types, so a renamed key fails.
type results struct {
	Verdict   string
	Checks    []check
	LeftOut   []string `json:"left_out"`
	Scenarios []struct{ Strategies []json.RawMessage }
}

type check struct{ Kind, Strategy, Scenario, Name, Status, Reason string }

// has reports whether a check of this kind has this status. An empty kind matches all.
func (r results) has(kind, status string) bool {
	return slices.ContainsFunc(r.Checks, func(c check) bool { return c.Status == status && (kind == "" || c.Kind == kind) })
}

type finding struct{ Level, BaselineState string }

func (sh *shell) results() (r results) {
	must(sh.t, json.Unmarshal(sh.read(out+"/results.json"), &r))
	return r
}

type invocation struct{ ExecutionSuccessful bool }

type sarifRun struct {
	Results     []finding
	Invocations []invocation
}

func (sh *shell) sarifRun() sarifRun {
	var sarif struct{ Runs []sarifRun }
	must(sh.t, json.Unmarshal(sh.read(out+"/findings.sarif"), &sarif))
	if len(sarif.Runs) != 1 {
		sh.t.Fatalf("findings.sarif has %d runs, want 1", len(sarif.Runs))
	}
	return sarif.Runs[0]
}

func (sh *shell) sarifVerdict() string {
	run := sh.sarifRun()
	hasError := slices.ContainsFunc(run.Results, func(f finding) bool { return f.Level == "error" })
	return verdictOf(hasError, slices.Contains(run.Invocations, invocation{ExecutionSuccessful: false}))
}

func (sh *shell) junitVerdict() string {
	var junit struct {
		Failures []struct{} `xml:"testsuite>testcase>failure"`
		Errors   []struct{} `xml:"testsuite>testcase>error"`
	}
	must(sh.t, xml.Unmarshal(sh.read(out+"/junit.xml"), &junit))
	return verdictOf(len(junit.Failures) > 0, len(junit.Errors) > 0)
}

func (sh *shell) pageVerdict() string {
	if m := headingVerdict.FindSubmatch(sh.read(out + "/report.html")); m != nil {
		return string(m[1])
	}
	return "nothing"
}

func verdictOf(fails, isUnknown bool) string {
	switch {
	case fails:
		return fail
	case isUnknown:
		return unknown
	}
	return pass
}

// wantAgreement checks that stdout and each result file show the verdict of an exit code.
func (sh *shell) wantAgreement(code int, stdout string) {
	sh.t.Helper()
	want, r := verdictOfCode[code], sh.results()
	for _, output := range []struct{ name, verdict string }{
		{"results.json", r.Verdict},
		{"checks", verdictOf(r.has("", failed), r.has("", notChecked))},
		{"junit.xml", sh.junitVerdict()},
		{"findings.sarif", sh.sarifVerdict()},
		{"report.html", sh.pageVerdict()},
		{"first line", verdictOf(strings.HasPrefix(stdout, "✗"), strings.HasPrefix(stdout, "?"))},
	} {
		if output.verdict != want {
			sh.t.Errorf("%s: says %s, but the test exited with %d", output.name, output.verdict, code)
		}
	}
	for _, c := range r.Checks {
		if c.Status != passed && c.Reason == "" {
			sh.t.Errorf("checks: %+v has no reason", c)
		}
	}
}

// wantSameReport checks that the command report keeps the verdict of an exit code.
func (sh *shell) wantSameReport(code int) {
	sh.t.Helper()
	sh.wantAgreement(code, sh.mustPass("report", out).stdout)
}
