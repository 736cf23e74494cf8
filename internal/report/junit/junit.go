// Package junit writes results as JUnit XML.
package junit

import (
	"cmp"
	"encoding/xml"
	"fmt"
	"io"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/report/evidence"
	"github.com/lockchaos/simrun/internal/report/store"
	"github.com/lockchaos/simrun/internal/report/wording"
	"github.com/lockchaos/simrun/reports/results"
)

// testSuites is the root element. The schema of Jenkins's xUnit plugin allows no count of skipped cases there.
type testSuites struct {
	XMLName xml.Name `xml:"testsuites"`
	summary
	Suites []testSuite `xml:"testsuite"`
}

type testSuite struct {
	summary
	Skipped int        `xml:"skipped,attr,omitempty"`
	Cases   []testCase `xml:"testcase"`
}

type summary struct {
	Name     string `xml:"name,attr"`
	Tests    int    `xml:"tests,attr"`
	Failures int    `xml:"failures,attr"`
	Errors   int    `xml:"errors,attr"`
	Time     string `xml:"time,attr"` // real seconds; runs of one suite may overlap
}

func (s *testSuite) count(c testCase) {
	s.Tests++
	switch {
	case len(c.Failures) > 0:
		s.Failures++
	case len(c.Errors) > 0:
		s.Errors++
	case c.Skipped != nil:
		s.Skipped++
	}
}

type testCase struct {
	Name     string    `xml:"name,attr"`
	Class    string    `xml:"classname,attr"`
	Time     string    `xml:"time,attr"` // real seconds that its runs took
	Failures []problem `xml:"failure"`
	Errors   []problem `xml:"error"`
	Skipped  *skip     `xml:"skipped"`
	Out      string    `xml:"system-out,omitempty"`

	steps string // of its first violation
}

// joinProblems leaves at most one failure and one error, because Jenkins and GitLab expect no more. Jenkins prefers
// the error, so the text of both has each problem's message and text.
func (c *testCase) joinProblems() {
	var parts []string
	for _, p := range slices.Concat(c.Failures, c.Errors) {
		parts = append(parts, strings.TrimSpace(p.withReason()))
	}
	all := strings.Join(parts, "\n\n") + "\n"
	if !strings.Contains(all, strings.TrimSpace(c.steps)) {
		all += c.steps
	}
	for _, problems := range [][]problem{c.Failures, c.Errors} {
		if len(problems) > 0 {
			problems[0].Text = all
		}
	}
	c.Failures, c.Errors = c.Failures[:min(1, len(c.Failures))], c.Errors[:min(1, len(c.Errors))]
}

type skip struct {
	Message string `xml:"message,attr"`
}

type problem struct {
	Message string `xml:"message,attr"`
	Type    string `xml:"type,attr"`
	Text    string `xml:",chardata"`
}

// withReason returns the text after the message, unless it says that already. The text may have been wrapped.
func (p problem) withReason() string {
	if strings.Contains(strings.Join(strings.Fields(p.Text), " "), p.Message) {
		return p.Text
	}
	return p.Message + "\n" + p.Text
}

// Write writes r as JUnit XML, with the steps of the violations in runs.
// The paths of attachments begin with dir, the result folder.
func Write(w io.Writer, dir string, r results.Results, runs evidence.Runs) error {
	all := testSuites{summary: summary{Name: "simrun", Time: wallTime(r.WallSeconds)}}
	add := func(name string, seconds float64, cases []testCase) {
		suite := testSuite{summary: summary{Name: name, Time: wallTime(seconds)}, Cases: cases}
		for i, c := range cases {
			suite.count(c)
			cases[i].joinProblems()
		}
		all.Tests, all.Failures, all.Errors = all.Tests+suite.Tests, all.Failures+suite.Failures, all.Errors+suite.Errors
		all.Suites = append(all.Suites, suite)
	}
	compared := comparedCells(r)
	incomplete := map[store.Cell]string{}
	for _, n := range r.NotRun {
		incomplete[store.Cell{Scenario: n.Scenario, Strategy: n.Strategy}] = "only " + wording.OutOf(n.Runs, n.PlannedRuns) + " runs were done\n"
	}
	for _, sc := range r.Scenarios {
		var cases []testCase
		seconds := 0.0
		for _, s := range sc.Strategies {
			lock := wording.LockName(r, s.Name)
			run := runs[store.Cell{Scenario: sc.Name, Strategy: lock}]
			if r.Setup != nil {
				s.Worker = r.Setup.Worker
			}
			c := cellCase(r.Made, sc, s, run)
			if check, isCompared := compared[store.Cell{Scenario: sc.Name, Strategy: s.Name}]; isCompared {
				c.follow(check)
			}
			if lock != s.Name { // the case keeps its name, by which CI tracks it
				c.Out = lock + ": " + r.Setup.Worker + "\n" + c.Out
			}
			c.Out += attachment(dir, s, run) + incomplete[store.Cell{Scenario: sc.Name, Strategy: s.Name}]
			cases = append(cases, c)
			seconds += s.WallSeconds
		}
		add(sc.Name, seconds, cases)
	}
	for _, cells := range wording.GroupBy(r.NotRun, func(n results.NotRun) string { return n.Scenario }) {
		if name := cells[0].Scenario; !wording.HasScenario(r, name) {
			add(name, 0, wording.Map(cells, notRunCase))
		}
	}
	if len(r.Sweeps) > 0 {
		add(sweepSuite, 0, wording.Map(r.Sweeps, func(s results.Sweep) testCase { return sweepCase(r, s) }))
	}
	if len(r.Thresholds) > 0 {
		add(thresholdSuite, 0, wording.Map(r.Thresholds, func(t results.Threshold) testCase { return thresholdCase(r, t) }))
	}
	if cases := otherChecks(r); len(cases) > 0 {
		add(checkSuite, 0, cases)
	}
	b, err := xml.MarshalIndent(all, "", "  ")
	if err != nil {
		return err
	}
	_, err = fmt.Fprintf(w, "%s%s\n", xml.Header, b)
	return err
}

func notRunCase(n results.NotRun) testCase {
	why := problem{Message: "not run: the run ended before any of " + text.Count(n.PlannedRuns, "planned run"), Type: "not-run"}
	return testCase{Name: n.Strategy, Class: n.Scenario, Time: wallTime(0), Errors: []problem{why}}
}

func wallTime(s float64) string { return fmt.Sprintf("%.3f", s) }

// stepsText lists the steps and the damage of a cell's first violation.
func stepsText(s results.Strategy, e *evidence.Run) string {
	if e == nil || len(e.Steps) == 0 {
		return ""
	}
	f := s.FirstViolation
	return fmt.Sprintf("\nseed %d: %s: %s\n%s\n", f.Seed, s.Spelling(f.Property), f.Violation.Text, e.Text())
}

// attachment links to the diagram, in the syntax of GitLab and Jenkins's junit-attachments.
func attachment(dir string, s results.Strategy, e *evidence.Run) string {
	if e == nil || !e.HasDiagram() {
		return ""
	}
	return fmt.Sprintf("[[ATTACHMENT|%s]]\n", path.Join(filepath.ToSlash(dir), path.Dir(s.History), store.SpaceTimeFile))
}

func cellCase(made *results.Made, sc results.Scenario, s results.Strategy, e *evidence.Run) testCase {
	steps := stepsText(s, e)
	c := testCase{Name: s.Name, Class: sc.Name, Time: wallTime(s.WallSeconds), Out: measurements(s), steps: steps}
	if s.Verdict == results.Pass { // even with a finding, such as a leak that the scenario expects
		for _, f := range s.Findings {
			c.Out += wording.FindingText(f) + "\n"
		}
		if c.Out += steps; s.Guarantee == results.NotApplicable {
			c.Skipped = &skip{wording.Result(s)}
		}
		return c
	}
	if wording.FailsByDefects(s) {
		c.Failures, c.Out = defects(made, sc, s), c.Out+steps
		s.Mismatches = nil // they follow from the defects
	}
	for _, m := range s.Mismatches {
		c.Failures = append(c.Failures, problem{
			Message: cmp.Or(m.Text, wording.MismatchText(m)), Type: m.Property,
			Text: "replay: " + m.Replay + "\n" + steps,
		})
	}
	for _, f := range s.Findings {
		c.Errors = append(c.Errors, problem{
			Message: wording.FindingText(f), Type: f.Class,
			Text: fmt.Sprintf("seed %d\nreplay: %s\n%s\n", f.Seed, f.Replay, f.Stack),
		})
	}
	if s.Verdict == results.Unknown {
		c.Errors = append(c.Errors, problem{Message: wording.UnknownText(s), Type: "unknown", Text: wording.WithheldText(s)})
	}
	if s.Verdict == results.Fail && len(c.Failures) == 0 {
		c.Failures = append(c.Failures, problem{
			Message: cmp.Or(wording.Wrongs(s), "the lock is broken"), Type: "guarantee", Text: wording.RemedyText(s) + steps,
		})
	}
	return c
}

// defects returns a failure for each defect that fails a cell. A finding is an error instead.
func defects(made *results.Made, sc results.Scenario, s results.Strategy) (all []problem) {
	sc.Strategies = []results.Strategy{s}
	v := wording.ReviewOf(results.Results{Made: made, Scenarios: []results.Scenario{sc}}, s.Name)
	where, line := v.AcceptLine()
	for _, d := range v.Open {
		if slices.ContainsFunc(s.Findings, func(f results.Finding) bool { return f.Class == d.Proof.Property }) {
			continue
		}
		all = append(all, problem{
			Message: wording.DefectTitle(d), Type: d.Proof.Property,
			Text: strings.Join(v.DefectLines(d), "\n") + "\n" + where + ":\n" + line + "\n",
		})
	}
	return all
}

// measurements lists what a cell measured. A case that passes has this output too.
func measurements(s results.Strategy) string {
	var b strings.Builder
	fmt.Fprintf(&b, "guarantee %s; as expected: %s\n", s.Guarantee, wording.ExpectationText(s))
	fmt.Fprintln(&b, wording.Result(s))
	if remedy := wording.RemedyText(s); remedy != "" {
		fmt.Fprintln(&b, remedy)
	}
	fmt.Fprintf(&b, "runs %d, sections %d, aborted %d, rejected writes %d, commands %d\n",
		s.Runs, s.Sections, s.Aborted, s.RejectedWrites, s.Commands)
	for _, p := range wording.Violated(s) {
		v := s.Violations[p]
		if v.Count == 0 {
			fmt.Fprintf(&b, "%s %s, with seed %d\n", p, wording.ViolationCount(s, p), v.FirstSeed)
			continue
		}
		fmt.Fprintf(&b, "%s %d in %d runs, first with seed %d\n", p, v.Count, v.Runs, v.FirstSeed)
	}
	return b.String()
}
