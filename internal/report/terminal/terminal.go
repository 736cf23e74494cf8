// Package terminal prints results as text, for the command line and for go test.
package terminal

import (
	"fmt"
	"io"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/report/store"
	"github.com/lockchaos/simrun/internal/report/wording"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/reports/results"
)

// Results implements reports.Terminal.
func Results(w io.Writer, r results.Results, o Options) error {
	r = wording.NameWorkers(r)
	t := printer{o: o}
	t.verdict(r)
	if r.Baseline != nil {
		t.changes(r)
	}
	if r.Baseline != nil && !o.Details && !o.Steps {
		t.newFindings(r)
	} else {
		t.results(r)
		t.remarks(r)
	}
	t.footer(r)
	return t.flush(w)
}

// results writes what each lock did.
func (t *printer) results(r results.Results) {
	for _, sc := range r.Scenarios {
		if t.o.Details {
			t.gap()
			t.details(sc)
		}
		if t.o.Details || t.o.Steps {
			t.gap()
			t.allSteps(sc)
		}
	}
	switch s := verdict.SweepAlone(r); {
	case r.Choice != nil:
		t.choice(r)
	case r.Curves != nil:
		t.curves(*r.Curves)
	case s != nil:
		t.sweep(r, *s)
	case len(r.Scenarios) == 1:
		t.scenario(r)
	case len(r.Scenarios) > 1:
		t.overview(r)
	}
}

// remarks says how the results were made, and how to read them.
func (t *printer) remarks(r results.Results) {
	if facts := wording.SetupFacts(r.Setup); len(facts) > 0 {
		t.hang(t.label("live"), text.OneLine(strings.Join(facts, ", ")))
	}
	if t.o.Details {
		t.hang(t.label("ran"), wording.ScopeText(r)+"; "+wording.PaceText(r))
	}
	t.reviewAdvice(r)
	t.repeats(r)
	if isStated := len(r.Guarantees) == len(wording.StrategyNames(r)); !isStated || t.o.Details {
		for _, caveat := range wording.Caveats(r) {
			t.hang(t.label("note"), text.OneLine(caveat))
		}
	}
}

// footer says what is missing, where the report is, and what the verdict means.
func (t *printer) footer(r results.Results) {
	t.leftOut(r)
	t.stop(r.Stopped)
	for _, what := range wording.NotRunTexts(r) {
		t.hang(t.label("missing"), t.paint(warn, text.OneLine(what)))
	}
	if next := wording.NextStep(r); next != "" {
		t.hang(t.label("next"), next)
	}
	if t.o.Dir != "" {
		t.stderr(r)
		t.charts(r)
		t.hang(t.label("report"), filepath.Join(t.o.Dir, store.ReportFile))
		if t.o.Details {
			t.hang(t.label("data"), filepath.Join(t.o.Dir, store.ResultsFile)+" "+filepath.Join(t.o.Dir, store.JUnitFile))
		}
	}
	t.outcome(r.Verdict, wording.Outcome(r))
}

// reviewAdvice writes the remarks on each lock that the run is about, or that was swept.
func (t *printer) reviewAdvice(r results.Results) {
	locks := wording.StrategyNames(r)
	for _, lock := range locks {
		if r.Curves != nil || !slices.Contains(wording.Subjects(r), lock) && verdict.SweepOf(r, lock) == nil {
			continue
		}
		lead := ""
		if len(locks) > 1 {
			lead = lock + ": "
		}
		t.advice(wording.ReviewOf(r, lock), lead)
	}
}

// stderr says where the workers' standard error is, for the results that fail or are unknown.
func (t *printer) stderr(r results.Results) {
	var files []string
	for _, s := range wording.Cells(r) {
		if r.Mode != "live" || s.History == "" || s.Verdict == results.Pass && !t.o.Details {
			continue
		}
		file := filepath.Join(t.o.Dir, filepath.FromSlash(path.Dir(s.History)), store.StderrFile)
		if _, err := os.Stat(file); err == nil {
			files = append(files, file)
		}
	}
	if len(files) > 1 {
		files[0] += fmt.Sprintf(", and %d more in %s", len(files)-1, filepath.Join(t.o.Dir, "*", "*", store.StderrFile))
	}
	if len(files) > 0 {
		t.hang(t.label("stderr"), text.OneLine(files[0]))
	}
}

// outcome writes the last line: a verdict and its reason.
func (t *printer) outcome(v results.Verdict, reason string) {
	label := "verdict"
	if t.o.Exit {
		label = map[results.Verdict]string{results.Pass: "exit 0", results.Fail: "exit 1", results.Unknown: "exit 2"}[v]
	}
	t.hang(t.label(label), t.paint(verdictTones[v], text.OneLine(reason)))
}

// repeats reports the runs that were done twice, if they differed or the user asked for them.
func (t *printer) repeats(r results.Results) {
	asked := t.o.Details || r.Determinism != nil && r.Determinism.Requested
	if locks := wording.Unrepeatable(r); len(locks) > 0 {
		t.hang(t.label("note"), "the same seed gives different runs of "+text.OneLine(text.List(locks))+"; "+results.Repeatable)
	} else if d := r.Determinism; asked && d != nil && d.Runs > 0 && d.Differ == 0 {
		t.hang(t.label("repeat"), text.Count(d.Runs, "run")+" gave the same history twice")
	}
}

// Agreement implements reports.TerminalAgreement.
func Agreement(w io.Writer, dir string, a results.Agreement) error {
	var t printer
	compared := wording.Compared(a)
	rows := [][]string{t.row(plain, "scenario", "strategy", "property", "virtual", "live", "", "why it may differ")}
	for _, c := range compared.Cells {
		sign := "≈"
		switch {
		case !c.Agree:
			sign = "✗"
		case c.Why == "":
			continue
		}
		rows = append(rows, t.row(plain, c.Scenario, c.Strategy, c.Property,
			wording.OutOf(c.Virtual, c.VirtualRuns), wording.OutOf(c.Live, c.LiveRuns), sign, c.Why))
	}
	if len(rows) > 1 {
		t.table(table{rows: rows})
	}
	for _, c := range compared.Cells {
		if !c.Agree && c.History != "" {
			fmt.Fprintf(&t.out, "✗ %s %s %s  → %s check %s\n", c.Scenario, c.Strategy, c.Property, wording.Program(a.Made), path.Join(filepath.ToSlash(dir), c.History))
		}
	}
	for _, v := range compared.Verdicts {
		fmt.Fprintf(&t.out, "✗ %s %s  %s\n", v.Scenario, v.Strategy, wording.VerdictsDiffer(v))
	}
	_, headline := wording.AgreementHeadline(a)
	t.out.WriteString(headline + "\n" + text.Capital(wording.ShareText(a)))
	if a.Interrupted {
		t.out.WriteString(" (interrupted: some cells were not run)")
	}
	if facts := wording.SetupFacts(a.Setup); len(facts) > 0 {
		t.out.WriteString("; live: " + strings.Join(facts, ", "))
	}
	if a.Setup != nil && a.Setup.Worker != "" {
		t.out.WriteString("; " + wording.WorkerNote)
	}
	t.line()
	return t.flush(w)
}
